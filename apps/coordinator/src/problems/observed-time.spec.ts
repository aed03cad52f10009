import { ObservedTime } from './observed-time.js';

/** Each tick is its time and the start of the condition, in seconds. */
function measureSeconds(ticks: [at: number, since: number | null][]): number[] {
  const time = new ObservedTime(1000);
  return ticks.map(([at, since]) => time.measureMs(since === null ? null : 1000 * since, 1000 * at) / 1000);
}

test('a running process counts from the start of the condition, even if it learns of it later', () => {
  expect(
    measureSeconds([
      [1, null],
      [2, null],
      [3, 1],
      [4, 1],
    ]),
  ).toEqual([0, 0, 2, 3]);
});

test('a pause counts as one tick', () => {
  expect(
    measureSeconds([
      [1, null],
      [21, 1],
      [22, 1],
      [40, 1],
    ]),
  ).toEqual([0, 1, 2, 3]);
});

test('a condition that began during a pause counts from the end of that pause', () => {
  expect(
    measureSeconds([
      [1, null],
      [31, 29],
      [32, 29],
    ]),
  ).toEqual([0, 0, 1]);
});

test('a pause does not count against a later condition', () => {
  expect(
    measureSeconds([
      [1, null],
      [21, 1],
      [22, null],
      [23, null],
      [24, 22],
    ]),
  ).toEqual([0, 1, 0, 0, 2]);
});

test('a pause does not count against a condition that began again before the next tick', () => {
  expect(
    measureSeconds([
      [1, null],
      [21, 1],
      [22, 21.5],
      [23, 21.5],
    ]),
  ).toEqual([0, 1, 0.5, 1.5]);
});
