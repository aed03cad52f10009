import type { Problem } from '@muster/contracts';
import { Reports } from '@muster/reports';
import { createSums } from './cells.js';
import { PerformanceHistory } from './history.js';
import { performanceOfProblem } from './of-problems.js';
import { TimeSeries } from './time-series.js';

const [OPENED, NOW] = [600_000, 720_000];

/** `GET /flaky` always fails a fifth of its requests. From the opening on, `GET /b` fails so many of ten. */
function chartedRow(failedLater: number, facts: Partial<Problem>): string {
  const series = new TimeSeries({
    compress: (text) => new TextEncoder().encode(text),
    decompress: (bytes) => new TextDecoder().decode(bytes),
  });
  for (let untilUnixMs = 15_000; untilUnixMs <= NOW; untilUnixMs += 15_000) {
    const failures = { 'GET /flaky': 2, 'GET /a': 0, 'GET /b': untilUnixMs > OPENED ? failedLater : 0 };
    for (const [name, failed] of Object.entries(failures))
      series.add('service/shop', {
        ...createSums(),
        name,
        version: '',
        fromUnixMs: untilUnixMs - 1000,
        untilUnixMs,
        count: 10,
        failed,
      });
  }
  const problem = { key: 'service/shop', openedAtUnixMs: OPENED, closedAtUnixMs: NOW, ...facts } as Problem;
  const query = performanceOfProblem(problem, {
    history: new PerformanceHistory(series),
    members: [],
    reports: new Reports().view(0),
    nowUnixMs: NOW,
  });
  for (;;) {
    const { done, value } = query.next();
    if (done) return value.total.name;
  }
}

test.each([
  ['a crash', 0, { downCount: 1 }, 'shop'],
  ['a failure that no route shows', 0, {}, 'shop'],
  ['a route that fails less than the usual errors of another', 1, {}, 'GET /b'],
])('%s does not chart the route that has always had errors', (_, failedLater, facts, name) =>
  expect(chartedRow(failedLater, facts)).toBe(name),
);
