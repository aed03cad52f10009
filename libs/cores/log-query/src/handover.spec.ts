import { copiesFor, type Holding, releasable } from './handover.js';
import { ALL_PARTS, partsOf } from './placement.js';

const databases = ['a', 'b', 'c', 'd'];
const full = (database: string): Holding => ({ database, databases, complete: ALL_PARTS, filling: [] });
const empty = (database: string): Holding => ({ database, databases, complete: [], filling: [1, 2] });

test('each part is copied from the first database that has it complete', () => {
  expect(copiesFor(empty('d'), [empty('a'), { ...full('b'), complete: [2] }, full('c')])).toEqual([
    { parts: [1], sources: ['c'] },
    { parts: [2], sources: ['b'] },
  ]);
});

test('a part that nobody has complete is copied from all others, once all of them answer', () => {
  expect(copiesFor(empty('d'), ['a', 'b'].map(empty))).toEqual([]);
  expect(copiesFor(empty('d'), databases.map(empty))).toEqual([{ parts: [1, 2], sources: ['a', 'b', 'c'] }]);
});

test('a database gives up exactly the parts that others took over', () => {
  const kept = partsOf('a', databases);
  expect(releasable(full('a'), databases.map(full))).toEqual(ALL_PARTS.filter((part) => !kept.includes(part)));
});

test.each([
  ['is still filling', [empty('d')]],
  ['does not answer', []],
  ['has another list', [{ ...full('d'), databases: [...databases, 'e'] }]],
])('nothing is given up while a new holder %s', (_, last) => {
  expect(releasable(full('a'), [full('b'), full('c'), ...last])).toEqual([]);
});
