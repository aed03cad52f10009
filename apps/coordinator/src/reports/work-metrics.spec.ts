import { WorkCounters } from '@muster/charts';
import type { MemberRecord } from '@muster/contracts';
import { Baselines, noTotals, Reports, type Totals } from '@muster/reports';
import { Registry } from 'prom-client';
import { observeWork } from './work-metrics.js';

const pod = (at: number) => ({ service: 'billing', incarnation: 1, httpUrl: `http://10.0.0.${at}:80`, tags: {} });
const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);
/** One up to 1 ms, and one just above. */
const TWO: Totals = { ...noTotals(), n: 2, ms: 2, counts: [0, 0, 0, 0, 1, 1] };

function coordinator() {
  const [registry, baselines] = [new Registry(), new Baselines()];
  const members = [pod(1), pod(2)] as MemberRecord[];
  const counters = new WorkCounters(() => ({ members, reports: new Reports().view(0) }));
  observeWork(registry, counters, baselines);
  const lines = async (name: string) => (await registry.getSingleMetricAsString(name)).split('\n').slice(2);
  return {
    baselines,
    lines,
    values: async (name: string, part = '') =>
      (await lines(name)).filter((line) => line.includes(part)).map((line) => Number(line.split(' ').at(-1))),
    take: (name: string, { service = 'web', nowMs = 0, totals = TWO } = {}) =>
      counters.take(
        { name, isTarget: name.includes('://'), totals, failed: 1, unknown: 0, redirected: 0, refused: 0, untimed: 1 },
        service,
        nowMs,
      ),
  };
}

test('work that is not timed is counted, but is in no bucket', async () => {
  const { take, values } = coordinator();
  take('GET /');
  take('GET /');
  expect(await values('cluster_work_total')).toEqual([6]);
  expect(await values('cluster_work_failures_total')).toEqual([2]);
  const parts = ['le="0.001"', 'le="0.004"', 'le="+Inf"', '_count', '_sum'];
  const found = await Promise.all(parts.map((part) => values('cluster_work_duration_seconds', part)));
  expect(found.flat()).toEqual([2, 4, 4, 4, 0.004]);
});

test('the usual duration is that of the baseline', async () => {
  const { take, values, baselines } = coordinator();
  take('GET /');
  expect(await values('cluster_work_usual_seconds')).toEqual([]);
  baselines.restore({ service: 'web', learnedMs: 0, load: TWO, series: [{ name: 'GET /', idleMs: 0, usual: TWO }] }, 0);
  expect(await values('cluster_work_usual_seconds', 'percentile="50"')).toEqual([0.001]);
});

test.each([
  [4000, [3, 1, 1, 3]],
  [16_000, [6, 2, 0, 0]],
])('with waits of %d ms, the parts add up to the duration', async (waitMs, parts) => {
  const { take, values } = coordinator();
  const uses = [{ to: 'postgres://db:5432', n: 9, ms: 30_000, poolMs: 10_000, waitMs }];
  take('GET /', { totals: { ...TWO, ms: 8000, busyMs: 1000, uses } });
  expect(await values('cluster_work_spent_seconds_total')).toEqual(parts);
  expect(await values('cluster_work_wait_seconds_total', 'dependency/db:5432')).toEqual([sum(parts.slice(0, 2))]);
});

test('no pod has a label of its own, whether it is a member or not', async () => {
  const { take, lines } = coordinator();
  for (const host of ['10.0.0.1', '10.0.0.2', '10.0.0.3', '[fd00::4]']) take(`http://${host}:80`);
  take('postgres://10.0.0.9:5432');
  expect(await lines('cluster_calls_total')).toEqual([
    'cluster_calls_total{member_service="web",target="service/billing"} 6',
    'cluster_calls_total{member_service="web",target="dependency/*:80"} 6',
    'cluster_calls_total{member_service="web",target="dependency/10.0.0.9:5432"} 3',
  ]);
});

test('a route stays text, and makes no series twice', async () => {
  const { take, lines } = coordinator();
  for (const route of ['a\\"} 1\nup 0', '\ud800', '\ud801']) take(route);
  expect(await lines('cluster_work_total')).toEqual([
    String.raw`cluster_work_total{member_service="web",route="a\\\"} 1\nup 0"} 3`,
    'cluster_work_total{member_service="web",route="\ufffd"} 6',
  ]);
});

test('sums stay right beyond the limits, and idle routes make room', async () => {
  const { take, values } = coordinator();
  take('other routes');
  for (let at = 0; at < 300; at++) take(`GET /${at}`);
  expect(await values('cluster_work_total', 'other routes')).toEqual([3 * 101]);
  for (let at = 0; at < 2000; at++) take('GET /', { service: `s${at}` });
  const all = await values('cluster_work_total');
  expect([all.length, sum(all)]).toEqual([800 + 200 + 1, 3 * 2301]);
  take('GET /0', { nowMs: 3_000_000 });
  take('GET /new', { nowMs: 4_000_000 });
  expect(await values('cluster_work_total', 'GET')).toEqual([6, 3]);
});
