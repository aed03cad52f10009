import type { Logger } from '@muster/contracts';
import { LostRecords } from './lost-records.js';

const AT = { topic: 't', partition: 0 };

function lostOf(from: 'earliest' | 'latest', notes: readonly (readonly [number, number, number])[]): number[] {
  const counts: number[] = [];
  const silent: Logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  const lost = new LostRecords({ group: 'g', from }, { lost: (_, __, count) => counts.push(count) }, silent);
  for (const [position, low, next] of notes)
    lost.note(AT, { position: BigInt(position), low: BigInt(low), next: BigInt(next) });
  return counts;
}

test.each([
  { name: 'what was deleted unread is counted', notes: [[10, 50, 50]] as const, expected: [40] },
  { name: 'a gap in what is still there is none', notes: [[10, 0, 12]] as const, expected: [] },
  {
    name: 'an assignment that comes again adds nothing',
    notes: [
      [10, 50, 50],
      [10, 50, 50],
    ] as const,
    expected: [40],
  },
  {
    name: 'a later loss is counted from where the last one ended',
    notes: [
      [10, 50, 50],
      [10, 70, 70],
    ] as const,
    expected: [40, 20],
  },
  {
    name: 'a loss after reading on is counted whole',
    notes: [
      [10, 50, 50],
      [60, 90, 90],
    ] as const,
    expected: [40, 30],
  },
])('$name', ({ notes, expected }) => {
  expect(lostOf('earliest', notes)).toEqual(expected);
});

test('who wants the newest only loses nothing', () => {
  expect(lostOf('latest', [[10, 50, 50]])).toEqual([]);
});
