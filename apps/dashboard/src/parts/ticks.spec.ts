import { timeTicksOf, valueTicksOf } from './ticks.js';

test.each([
  [0.05, false, [0, 0.03, 0.06]],
  [0.62, false, [0, 0.4, 0.8]],
  [1, false, [0, 0.5, 1]],
  [101, false, [0, 100, 200]],
  [520, true, [1, 10, 100, 1000]],
  [9500, true, [1, 100, 10_000]],
  [19_000, true, [10, 1000, 100_000]],
])('a scale for %d (logarithmic: %s) has round labels', (highest, isLog, ticks) =>
  expect(valueTicksOf(highest, isLog)).toEqual(ticks),
);

test.each([
  ['02:19:45', 2, 0, ['02:20:00', '02:20:30', '02:21:00', '02:21:30']],
  ['02:19:45', 15, 0, ['02:20:00', '02:25:00', '02:30:00']],
  ['02:19:00', 1440, 0, ['06:00:00', '12:00:00', '18:00:00', '00:00:00']],
  ['02:19:00', 240, 330, ['02:30:00', '03:30:00', '04:30:00', '05:30:00']],
])('from %s, %d minutes are labelled at round local times', (from, minutes, offsetMinutes, expected) => {
  const fromUnixMs = Date.parse(`2027-01-04T${from}Z`);
  const ticks = timeTicksOf(fromUnixMs, fromUnixMs + minutes * 60_000, offsetMinutes * 60_000);
  expect(ticks.map((unixMs) => new Date(unixMs).toISOString().slice(11, 19))).toEqual(expected);
});
