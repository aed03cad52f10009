import { expectedOf } from '@muster/testing';
import fc from 'fast-check';
import { readCookie } from './cookies.js';
import { isTouchDue, ttlOf } from './lifetime.js';
import { Recent } from './recent.js';
import { changed, decoded, encoded, type Json, type SessionRecord } from './record.js';

const record = (data: Record<string, Json>): SessionRecord => ({
  user: 'ada',
  claims: {},
  data,
  startedUnixMs: 1,
  endsUnixMs: 2,
});

test('changes of different keys give the same session in either order', () => {
  const data = fc.dictionary(fc.string(), fc.jsonValue() as fc.Arbitrary<Json>);
  fc.assert(
    fc.property(data, data, data, (before, one, other) => {
      const apart = Object.fromEntries(Object.entries(other).filter(([key]) => !Object.hasOwn(one, key)));
      expect(changed(changed(record(before), one), apart).data).toEqual(
        changed(changed(record(before), apart), one).data,
      );
    }),
  );
});

test('a record is read as it was written, and whatever else is there is none', () => {
  const one = record({ a: [1, { b: null }] });
  expect(decoded(encoded(one))).toEqual(one);
  for (const text of ['', 'x', 'null', '[]', '{}', '{"v":2}', encoded(one).replace('"v":1', '"v":9')])
    expect(decoded(text)).toBeNull();
  fc.assert(fc.property(fc.string(), (text) => decoded(text) === null));
});

test.each(['28d27d14', '41f285a8', 'd11fb2c7', '6da033b6', '6ed1d30e', 'a5598281', '97d81d15'])(
  'a session that commit %s stored is what it was',
  (commit) => {
    const { stored, read } = expectedOf<{ stored: string; read: object }>(commit, 'session');
    expect(decoded(stored)).toMatchObject(read);
  },
);

test('a use is written down once in a tenth of the idle time, and never past the end', () => {
  const lifetimes = { idleMs: 1000, absoluteMs: 5000 };
  expect(ttlOf(lifetimes, 5000, 0)).toBe(1000);
  expect(ttlOf(lifetimes, 5000, 4400)).toBe(600);
  expect(ttlOf(lifetimes, 5000, 5000)).toBeNull();
  expect([901, 900, 0].map((left) => isTouchDue(lifetimes, 1000, left))).toEqual([false, true, true]);
});

test('the memory forgets what is old, and the oldest when it is full', () => {
  const recent = new Recent<number>({ ageMsMax: 100, entriesMax: 2 });
  recent.note('a', 1, 0);
  recent.note('b', 2, 10);
  recent.note('a', 3, 20);
  recent.note('c', 4, 30);
  expect(['a', 'b', 'c'].map((key) => recent.get(key, 30))).toEqual([3, undefined, 4]);
  expect(recent.get('a', 121)).toBeUndefined();
});

test.each([
  [undefined, false, undefined],
  ['a=1; s=x; b=2', false, 'x'],
  ['s=x', true, undefined],
  ['s=x; __Host-s=y', true, 'y'],
  ['s=x; __Host-s=y', false, 'y'],
  ['xs=1;s = x ;', false, 'x'],
  ['s', false, 's'],
  ['s=a=b', false, 'a=b'],
])('of %j the cookie (HTTPS: %p) is %j', (header, isHttps, value) => {
  expect(readCookie(header, 's', isHttps)).toBe(value);
});
