import { periodOf, rangeOf } from './range.js';

const HOUR_MS = 3_600_000;
const NOW = 1000 * HOUR_MS;

test.each([
  ['', 0.1, [0.25, 0, '15 min']],
  ['', 2, [24, 0, '24 h']],
  ['', 900, [900, 0, undefined]],
  ['from=1h', 0, [1, 0, '1 h']],
  ['from=yesterday', 0, [0.25, 0, '15 min']],
  [
    `from=${new Date(NOW - 5 * HOUR_MS).toISOString()}&to=${new Date(NOW - HOUR_MS).toISOString()}`,
    2,
    [5, 1, undefined],
  ],
])('with ?%s and a record that is %d h old, the histogram covers %j', (query, hours, expected) => {
  const times = { aroundUnixMs: null, oldestUnixMs: NOW - hours * HOUR_MS, nowUnixMs: NOW };
  const { fromUnixMs, toUnixMs, name } = periodOf(rangeOf(new URLSearchParams(query)), times);
  expect([(NOW - fromUnixMs) / HOUR_MS, (NOW - toUnixMs) / HOUR_MS, name]).toEqual(expected);
});
