/** Who counts. The simulation checks the same rule on whole groups, in `simulate-voters.spec.ts`. */
import fc from 'fast-check';
import { type Attendance, findHindrances } from './hindrances.js';

const IDS = ['a', 'b', 'c', 'd', 'e'];
const well = (id: string, ...unheard: string[]): Attendance => ({
  id,
  voter: true,
  isAnswering: true,
  lag: 0,
  report: { isDiskSlow: false, unheard },
});

test('those that count all hear each other', () => {
  const unheard = fc.subarray(IDS, { maxLength: 2 });
  fc.assert(
    fc.property(fc.tuple(unheard, unheard, unheard, unheard), (lists) => {
      const followers = IDS.slice(1).map((id, at) => well(id, ...(lists[at] ?? []).filter((other) => other !== id)));
      const hindrances = findHindrances('a', [well('a'), ...followers]);
      const counts = (id: string): boolean => !Object.hasOwn(hindrances, id);
      const missed = followers.filter(({ id }) => counts(id)).flatMap(({ report }) => report?.unheard ?? []);
      expect(missed.filter(counts)).toEqual([]);
    }),
  );
});

test('a follower that is cut off from all other followers is the only one that does not count', () => {
  const members = [well('a'), well('b', 'c', 'd', 'e'), well('c'), well('d'), well('e')];
  expect(findHindrances('a', members)).toEqual({ b: { kind: 'cut-off', from: 'c' } });
});

test('a coordinator that answers the leader counts, although no roll call has come from it', () => {
  expect(findHindrances('a', [well('a'), well('b', 'c'), { ...well('c'), report: null }])).toEqual({});
});

test.each<[string, Partial<Attendance>]>([
  ['silent', { isAnswering: false }],
  ['slow-disk', { report: { isDiskSlow: true, unheard: [] } }],
  ['behind', { lag: 101 }],
])('a follower that is %s does not count, and is not held against the one that misses it', (kind, change) => {
  expect(findHindrances('a', [well('a'), { ...well('b'), ...change }, well('c', 'b')])).toEqual({ b: { kind } });
});
