import type { Performance, Problem } from '@muster/contracts';
import { heightOf } from '../trend-plots.js';
import { coveredMinutesOf, leadPlotsOf, performanceMarksOf, performancePlotsOf } from './plots.js';

test.each([
  [
    240_000,
    [
      { step: 1, lastStep: 4, text: 'slow' },
      { step: 4, lastStep: 9, text: 'crashes', state: 'down' },
    ],
  ],
  [65_000, [{ step: 1, lastStep: 9, text: 'crashes', state: 'down' }]],
])('a problem that changes at %d ms is marked with what was true at each time', (atUnixMs, marks) => {
  const chart = { fromUnixMs: 0, untilUnixMs: 600_000, stepMs: 60_000, rollouts: [] } as unknown as Performance;
  const timeline = [
    { atUnixMs: 60_000, kind: 'opened', text: 'slow' },
    { atUnixMs, kind: 'changed', text: 'crashes' },
  ];
  const problem = { title: 'crashes', severity: 'critical', openedAtUnixMs: 60_000, timeline } as Problem;
  expect(performanceMarksOf(chart, [problem])).toMatchObject(marks);
});

test.each([
  [10_000, 0.5],
  [300, 0.01],
])('with a peak of %d ms, 100 ms is drawn at %d of 10 s in both plots', (peakMs, height) => {
  const plots = performancePlotsOf({
    key: 'service/orders',
    lines: { p50Ms: [10, 200], p95Ms: [20, peakMs, 100], perSecond: [], failedShare: [] },
    total: { count: 9, failed: 0, perSecond: 1, parts: [], usual: { p50Ms: 10, p95Ms: 20 } },
  } as unknown as Performance);
  expect(plots.map((plot) => heightOf(plot, 100, 10_000))).toEqual([expect.closeTo(height), expect.closeTo(height)]);
});

test.each([
  ['dependency/db', 'unavailable', { waiting: [0, 0, 0, 70] }, ['waiting', 'rate']],
  ['dependency/db', 'unavailable', { waiting: [0, 0, 0, 70], meanMs: [9, 9, 9, 400] }, ['waiting', 'mean']],
  ['dependency/db', 'unavailable', { waiting: [3, 0, 0, 0], failedShare: [0, 0, 0, 1] }, ['failed', 'rate']],
  ['dependency/db', 'slow-target', {}, ['mean', 'rate']],
  ['service/web', 'pool', { waiting: [0, 0, 0, 7], meanMs: [9, 9, 9, 9000] }, ['waiting', 'parts']],
  ['service/web', 'no-traffic', { failedShare: [0, 0, 0, 1] }, ['rate']],
  ['service/web', 'rejected', { refusedShare: [0.5, 0.5, 0.5, 1] }, ['statuses', 'rate']],
  ['service/web', '', { refusedShare: [0.1, 0.1, 0.1, 0.9] }, ['statuses', 'rate']],
  ['service/web', '', { refusedShare: [0.1, 0.1, 0.1, 0.1] }, ['rate']],
])('a problem of %s (%s) with %j leads with %j', (key, fault, more, kinds) => {
  const level = [9, 9, 9, 9];
  const lines = { p50Ms: level, p95Ms: level, meanMs: level, perSecond: level, failedShare: [0, 0, 0, 0], ...more };
  const total = { count: 9, failed: 0, perSecond: 1, parts: [{}] };
  const answer = { key, fromUnixMs: 0, stepMs: 15_000, lines, total } as unknown as Performance;
  expect(leadPlotsOf(answer, { fault, openedAtUnixMs: 50_000 }).map(({ kind }) => kind)).toEqual(kinds);
});

test.each([
  ['begins at a whole step', 15, 910_000, 15],
  ['has only the last hour of a day', 1440, 3_610_000, 60],
  ['is still that of the range before', 2, 910_000, 15],
])('the heading names the period of an answer that %s', (_, requested, untilUnixMs, minutes) =>
  expect(coveredMinutesOf({ fromUnixMs: 0, untilUnixMs, stepMs: 15_000 } as Performance, requested)).toBe(minutes),
);

test('no average lies above the highest value, although the totals have steps that the lines lack', () => {
  const plots = performancePlotsOf({
    key: 'service/orders',
    lines: { p50Ms: [], p95Ms: [], perSecond: [2, 4, null], failedShare: [0, 0.1, null] },
    total: { count: 100, failed: 30, perSecond: 9, parts: [] },
  } as unknown as Performance);
  expect(plots.map(({ kind, level }) => [kind, level?.value])).toEqual([
    ['rate', 3],
    ['failed', undefined],
  ]);
});
