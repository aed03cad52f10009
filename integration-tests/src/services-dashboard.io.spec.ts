/** The dashboard's own queries, on three coordinators that count the same work and fail in turn. */
import { dashboardQueries, promtool, withPrometheus } from '../testing/prometheus.js';

/** A sample a minute. `a` restarts at minute 8, and `b` comes back at minute 17 under the address `d`. */
const counted = (metric: string, labels: string, perSecond: number) => {
  const run = (minutes: number): string => `0+${60 * perSecond}x${minutes}`;
  return Object.entries({
    a: `${run(6)} stale ${run(17)}`,
    b: `${run(15)} stale`,
    c: run(25),
    d: `_x17 ${run(8)}`,
  }).map(([instance, values]) => ({
    series: `${metric}{instance="${instance}",member_service="web",route="${instance === 'a' ? 'other routes' : 'GET /'}",${labels}}`,
    values,
  }));
};
const input = [
  ...counted('cluster_work_total', '', 8),
  ...counted('cluster_work_failures_total', '', 2),
  ...counted('cluster_work_duration_seconds_bucket', 'le="1"', 2),
  ...counted('cluster_work_duration_seconds_bucket', 'le="2"', 6),
  ...counted('cluster_work_duration_seconds_bucket', 'le="+Inf"', 6),
  ...counted('cluster_calls_total', 'target="db"', 16),
  ...counted('cluster_call_failures_total', 'target="db"', 4),
  ...counted('cluster_calls_total', 'target="cache"', 2),
  ...counted('cluster_call_failures_total', 'target="cache"', 0.1),
  // The scrapes of the old and the new leader overlap.
  { series: 'cluster_problem_affected{instance="a",problem="db"}', values: '2x6 stale' },
  { series: 'cluster_problem_affected{instance="c",problem="db"}', values: '_x6 2x19' },
];

withPrometheus('across restarts and a change of leader', () => {
  test.each([
    ['Rate by service', 8, '{member_service="web"}'],
    ['Failures by service', 0.25, '{member_service="web"}'],
    ['Median duration', 1.25, '{member_service="web"}'],
    ['Extent of problems', 3, '{problem="db"}'],
  ])('"%s" stays at %d', (title, value, labels) => {
    expectSteady(title, [{ labels, value }]);
  });

  test('calls are shown by target, and the arrow is red only where a tenth of them fail', () => {
    const series = (target: string, more = ''): string => `{member_service="web",target="${target}"${more}}`;
    const edge = (target: string, rate: number, color: string) => ({
      labels: series(
        target,
        `,id="web/${target}",kind="service",source="service/web",mainstat="${rate}",color="${color}"`,
      ),
      value: 1,
    });
    expectSteady('Rate by target', [
      { labels: series('db'), value: 16 },
      { labels: series('cache'), value: 2 },
    ]);
    expectSteady('Who calls whom', [edge('db', 16, 'red'), edge('cache', 2, 'gray')]);
  });
});

function expectSteady(title: string, samples: readonly { labels: string; value: number }[]): void {
  const query = dashboardQueries().find(({ place }) => place === `muster-services.json: ${title}`);
  const cases = Array.from({ length: 20 }, (_, at) => ({
    expr: `round(${query?.expr}, 1 / 1024)`,
    eval_time: `${5 + at}m`,
    exp_samples: samples,
  }));
  const tests = [{ interval: '1m', input_series: input, promql_expr_test: cases }];
  expect(promtool('test', { tests })).toContain('SUCCESS');
}
