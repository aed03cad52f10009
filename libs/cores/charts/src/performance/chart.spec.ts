import { createSums } from './cells.js';
import { Chart } from './chart.js';

/** Two whole steps and one that is 2 s old, each with ten requests of which so many have failed. */
function failedShares(failedCounts: readonly number[]): unknown {
  const chart = new Chart({ fromUnixMs: 0, untilUnixMs: 32_000 }, 15_000);
  for (const [step, failed] of failedCounts.entries()) {
    const times = { fromUnixMs: 15_000 * step, untilUnixMs: 15_000 * step + 1000 };
    chart.add({ ...createSums(), name: 'GET /a', version: '', ...times, count: 10, failed }, times.fromUnixMs);
  }
  return chart.buildLines(32_000, false).failedShare;
}

test('a step for which only a healthy route has reported does not look like a recovery', () =>
  expect(failedShares([5, 5, 0])).toEqual([0.5, 0.5, null]));

test('the first failures are shown at once', () => expect(failedShares([0, 0, 5])).toEqual([0, 0, 0.5]));

test('a restart during an outage leaves a gap, although a healthy route has reported for it', () => {
  const chart = new Chart({ fromUnixMs: 0, untilUnixMs: 75_000 }, 15_000);
  for (const [step, failed] of [10, null, 0, 10, 0].entries()) {
    const cell = {
      ...createSums(),
      name: '',
      version: '',
      fromUnixMs: 15_000 * step,
      untilUnixMs: 15_000 * step + 1000,
    };
    if (failed !== null) chart.add({ ...cell, count: 10, failed }, cell.fromUnixMs);
    if (step !== 1 && step !== 2) chart.addUptime({ ...cell, count: 15_000 }, cell.fromUnixMs);
  }
  expect(chart.buildLines(200_000, false).failedShare).toEqual([1, null, null, 1, 0]);
});
