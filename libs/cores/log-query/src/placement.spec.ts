import fc from 'fast-check';
import { ALL_PARTS, holdersOf, partOf, partsOf } from './placement.js';

const names = fc.uniqueArray(fc.stringMatching(/^[a-z0-9]{1,6}$/), { minLength: 2, maxLength: 9 });

test('a part has three holders, or all if there are fewer, in any order of the list', () => {
  fc.assert(
    fc.property(names, fc.nat(63), (all, part) => {
      expect(new Set(holdersOf(part, all)).size).toBe(Math.min(3, all.length));
      expect(holdersOf(part, all.toReversed())).toEqual(holdersOf(part, all));
    }),
  );
});

test('an added database is the only one that gains parts', () => {
  fc.assert(
    fc.property(names, fc.nat(63), (all, part) => {
      expect([all[0], ...holdersOf(part, all.slice(1))]).toEqual(expect.arrayContaining(holdersOf(part, all)));
    }),
  );
});

test('the placement is the same in every release', () => {
  const all = ['db1', 'db2', 'db3', 'db4', 'db5', 'db6'];
  expect(all.map((name) => partsOf(name, all).length)).toEqual([31, 36, 25, 38, 28, 34]);
  expect(partsOf('b', ['a', 'b', 'c'])).toEqual(ALL_PARTS);
  expect(['00', '3f', '40', 'FE'].map((end) => partOf(`0198c0de-0000-7000-8000-0000000000${end}`))).toEqual([
    0, 63, 0, 62,
  ]);
});
