import fc from 'fast-check';
import { findLongestPauseMs } from './cron-pauses.js';

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const range = (length: number, from = 0): number[] => Array.from({ length }, (_, at) => from + at);
const toFields = (lists: Record<string, number[]>) =>
  Object.fromEntries(
    Object.entries({
      second: [0],
      minute: range(60),
      hour: range(24),
      dayOfWeek: range(7),
      dayOfMonth: range(31, 1),
      month: range(12, 1),
      ...lists,
    }).map(([field, values]) => [field, Object.fromEntries(values.map((value) => [value, true]))]),
  );

test.each<[string, Record<string, number[]>, number | undefined]>([
  ['*/30 * * * *', { minute: [0, 30] }, 30 * MINUTE],
  ['* * * * * *', { second: range(60) }, 1000],
  ['30 2 * * *', { minute: [30], hour: [2] }, DAY + HOUR],
  ['0 9-17 * * 1-5', { minute: [0], hour: range(9, 9), dayOfWeek: range(5, 1) }, 2 * DAY + 17 * HOUR],
  ['0 0 1 * *', { minute: [0], hour: [0], dayOfMonth: [1] }, undefined],
])('the longest pause of %s is known', (_, lists, ms) => {
  expect(findLongestPauseMs(toFields(lists))).toBe(ms);
});

test('fields of another form give no limit', () => {
  expect(findLongestPauseMs({})).toBeUndefined();
});

test('the limit is the longest pause of two weeks of runs, with at most an hour for the clocks', () => {
  const some = (length: number) => fc.subarray(range(length), { minLength: 1 });
  fc.assert(
    fc.property(some(60), some(24), some(7), (minute, hour, dayOfWeek) => {
      const days = [...dayOfWeek, ...dayOfWeek.map((day) => day + 7)];
      const runs = days.flatMap((day) => hour.flatMap((h) => minute.map((m) => day * DAY + h * HOUR + m * MINUTE)));
      const longestMs = Math.max(...runs.slice(1).map((run, at) => run - runs[at]!));
      expect([0, HOUR]).toContain(findLongestPauseMs(toFields({ minute, hour, dayOfWeek }))! - longestMs);
    }),
  );
});
