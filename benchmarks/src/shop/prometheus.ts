/**
 * Prometheus and Alertmanager beside the shop. Each failure gets new ones: Alertmanager would hold back an alert for
 * five minutes if an earlier failure had used its group. No rule has a `for`, which is the fastest that they can be.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@muster/test-cluster';
import { freePort, Inbox, programIn, TestProcess } from '@muster/testing';
import type { LocalDeployment } from '../corpus/deploy/local-deployment.js';

/** Debian's names, of packages and programs alike. */
const PROGRAMS = [
  'prometheus',
  'prometheus-alertmanager',
  'prometheus-postgres-exporter',
  'prometheus-blackbox-exporter',
];
const START_MS_MAX = 90_000;

const rate = (filter: string): string =>
  `sum by (job, method, route, version) (rate(http_request_duration_seconds_count${filter}[1m]))`;
const RULES = {
  InstanceDown: 'up == 0',
  HighErrorRate: `${rate('{status=~"5.."}')} / ${rate('')} > 0.05`,
  HighLatency: 'histogram_quantile(0.95, sum by (job, le) (rate(http_request_duration_seconds_bucket[1m]))) > 1',
  TooManyRestarts: 'changes(process_start_time_seconds[15m]) > 2',
  // prom-client exports no heap limit. This is 70% of that of the instance that leaks.
  HeapNearLimit: 'sum by (job, instance) (nodejs_heap_space_size_used_bytes{space=~"old|large_object"}) > 56 * 2^20',
  PostgresqlDown: 'pg_up == 0',
  PostgresqlLongTransaction: 'max by (job) (pg_stat_activity_max_tx_duration) > 10',
  ProbeFailed: 'probe_success == 0',
};

export interface PeerNotification {
  readonly atUnixMs: number;
  /** Such as `HighErrorRate orders POST /orders 1.1.0`. */
  readonly alerts: readonly string[];
}

export function requirePeer(): void {
  const missing = PROGRAMS.filter((name) => programIn(name, process.env) === null);
  if (missing.length > 0) throw new Error(`not on the PATH: ${missing.join(', ')}. Install them, or pass --no-peer.`);
}

const notificationsIn = (inbox: Inbox): PeerNotification[] =>
  inbox.received.map(({ text, atUnixMs }) => ({
    atUnixMs,
    alerts: (JSON.parse(text) as { alerts: { labels: Record<string, string> }[] }).alerts.map(({ labels }) =>
      ['alertname', 'job', 'method', 'route', 'version', 'instance'].flatMap((name) => labels[name] ?? []).join(' '),
    ),
  }));

const job = (name: string, targets: readonly string[]): object => ({ job_name: name, static_configs: [{ targets }] });

const serviceJobs = ({ instances }: LocalDeployment): object[] =>
  [...Map.groupBy(instances, ({ program }) => program.name)].map(([name, all]) =>
    job(
      name,
      all.map(({ port }) => `127.0.0.1:${port}`),
    ),
  );

/** Calls `use` once every target has been scraped. */
export async function withPeer<T>(
  shop: LocalDeployment,
  use: (sent: () => PeerNotification[]) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-prometheus-'));
  const inbox = await Inbox.open();
  const hostOf = (server: 'database' | 'broker'): string => new URL(shop.part(server).url).host;
  const started: TestProcess[] = [];
  const file = (name: string, content: object): string => (
    writeFileSync(join(folder, name), JSON.stringify(content)),
    join(folder, name)
  );
  const start = async (program: string, ...flags: string[]): Promise<string> => {
    const address = `127.0.0.1:${await freePort()}`;
    const env = {
      PATH: process.env['PATH'],
      DATA_SOURCE_NAME: `postgres://postgres@${hostOf('database')}/postgres?sslmode=disable`,
    };
    started.push(new TestProcess(program, [`--web.listen-address=${address}`, ...flags], { cwd: folder, env }));
    return address;
  };
  try {
    const routes = file('alertmanager.yml', {
      route: { receiver: 'inbox', group_by: ['alertname'] },
      receivers: [{ name: 'inbox', webhook_configs: [{ url: inbox.url, send_resolved: false }] }],
    });
    const alertmanager = await start(
      'prometheus-alertmanager',
      `--config.file=${routes}`,
      '--storage.path=alerts',
      '--cluster.listen-address=',
    );
    const modules = file('blackbox.yml', { modules: { tcp: { prober: 'tcp' } } });
    const blackbox = await start('prometheus-blackbox-exporter', `--config.file=${modules}`);
    const rules = Object.entries(RULES).map(([alert, expr]) => ({ alert, expr }));
    const settings = file('prometheus.yml', {
      global: { scrape_interval: '15s', evaluation_interval: '15s' },
      rule_files: [file('rules.yml', { groups: [{ name: 'shop', rules }] })],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
      scrape_configs: [
        ...serviceJobs(shop),
        job('postgres', [await start('prometheus-postgres-exporter')]),
        {
          ...job('kafka', [blackbox]),
          metrics_path: '/probe',
          params: { module: ['tcp'], target: [hostOf('broker')] },
        },
      ],
    });
    const prometheus = await start('prometheus', `--config.file=${settings}`, '--storage.tsdb.path=series');
    const query = encodeURIComponent(`sum(up) + sum(pg_up) + sum(probe_success) == ${shop.instances.length + 4}`);
    const isScraped = async (): Promise<unknown> => {
      const answer = await fetch(`http://${prometheus}/api/v1/query?query=${query}`);
      return ((await answer.json()) as { data: { result: unknown[] } }).data.result[0];
    };
    const ended = (): TestProcess | undefined => started.find((one) => one.hasEnded);
    await until('Prometheus to scrape every target', START_MS_MAX, async () => ended() ?? isScraped(), 500);
    if (ended()) throw new Error(`a program of the peer has ended: ${ended()?.report()}`);
    return await use(() => notificationsIn(inbox));
  } finally {
    await Promise.all(started.map((one) => one.kill()));
    await inbox.close();
    rmSync(folder, { recursive: true, force: true });
  }
}
