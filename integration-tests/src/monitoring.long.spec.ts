/** A member of a real cluster is killed: the history and the dashboards, on a real Prometheus, have to show it. */
import type { MemberHistory, MembersAt } from '@muster/contracts';
import { eventually, until } from '@muster/testing';
import { GATEWAY_PORT } from '../testing/free-offset.js';
import { dashboardQueries, withPrometheus, type Prometheus, startPrometheus } from '../testing/prometheus.js';
import { StartedCluster } from '../testing/started-cluster.js';
import { metricsOf } from './metrics-in-code.js';

const TEST_MS_MAX = 300_000;
const cluster = new StartedCluster();

function history<T>(...args: string[]): T | null {
  const { code, out } = cluster.muster('history', ...args, '--json');
  return code === 0 ? (JSON.parse(out) as T) : null;
}

test(
  'the history has the crash with its cause, and who was up then',
  async () => {
    expect(cluster.muster('kill', 'producer-2').code).toBe(0);
    const crash = await until('the crash is stored', () =>
      history<MemberHistory>('producer-2')?.changes.find(({ to }) => to === 'DOWN'),
    );
    expect(history<MembersAt>('producer', '--at', new Date(crash.atUnixMs).toISOString())?.members).toMatchObject([
      { nodeId: 'producer-1' },
      { nodeId: 'producer-2', condition: 'down' },
    ]);
    expect(cluster.muster('history', 'producer-2').out).toMatch(/of the known time[^]*its process has ended/);
  },
  TEST_MS_MAX,
);

withPrometheus('with Prometheus', () => {
  test(
    'every query of every dashboard has data with its labels, and every alert can be evaluated',
    async () => {
      const targets = cluster
        .processes()
        .flatMap(({ role, httpUrl }) => (httpUrl === null ? [] : [{ job: role, url: httpUrl }]));
      const prometheus = await startPrometheus(targets);
      try {
        await (await fetch(`http://127.0.0.1:${GATEWAY_PORT + cluster.portOffset}/api/logs`)).arrayBuffer();
        await until('every live process was scraped three times', async () => {
          const scraped = await prometheus.query('sum_over_time(up[5m]) >= 3').catch(() => []);
          return scraped.length === targets.length - 1;
        });
        await eventually(
          'no query has a problem',
          () => problemsOf(prometheus),
          (problems) => problems.length === 0,
        );
        const { groups } = await prometheus.ask<{ groups: { rules: { health: string }[] }[] }>('rules');
        expect(groups.flatMap(({ rules }) => rules).filter(({ health }) => health !== 'ok')).toEqual([]);
      } finally {
        await prometheus.stop();
      }
    },
    TEST_MS_MAX,
  );
});

/** This cluster has no Kafka, and its members call no server. */
const UNUSED_METRICS = /kafka_consumer_lag_|cluster_calls?_|cluster_work_wait_/;

/** A query may be empty only if it reads such a metric that a process declares and that has counted nothing yet. */
async function problemsOf(prometheus: Prometheus): Promise<string[]> {
  const declared = await prometheus.ask<Record<string, unknown>>('metadata');
  const withSeries = new Set(await prometheus.ask<string[]>('label/__name__/values'));
  const isUnused = (metric: string): boolean =>
    UNUSED_METRICS.test(metric) && metric.replace(/_bucket$/, '') in declared && !withSeries.has(metric);
  const problems: string[] = [];
  for (const { place, expr, labels } of dashboardQueries()) {
    const found = await prometheus.query(expr);
    if (found.length === 0 && !metricsOf(expr).some(isUnused)) problems.push(`${place}: no data from ${expr}`);
    for (const label of labels)
      if (found.some(({ metric }) => !(label in metric))) problems.push(`${place}: no label ${label}`);
  }
  return problems;
}
