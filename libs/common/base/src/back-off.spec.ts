import { backOffMs, jitteredBackOffMs } from './back-off.js';

const backOff = { pauseMsMin: 200, pauseMsMax: 5000 };

test('the pause doubles up to its maximum', () => {
  expect([0, 1, 4, 5, 5000].map((retry) => backOffMs(backOff, retry))).toEqual([200, 400, 3200, 5000, 5000]);
});

test('a pause of 0 stays 0 after any number of retries', () => {
  expect(backOffMs({ ...backOff, pauseMsMin: 0 }, 5000)).toBe(0);
});

test('jitter takes off up to half, also at the maximum', () => {
  expect([0, 0.5].map((random) => jitteredBackOffMs(backOff, 0, random))).toEqual([100, 150]);
  expect([0, 0.5].map((random) => jitteredBackOffMs(backOff, 9, random))).toEqual([2500, 3750]);
});
