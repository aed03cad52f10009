/**
 * Prometheus with latency rules, beside a pair. It scrapes the durations of each instance as the load balancer sees
 * them, and the services that have metrics of their own. No rule has a `for`, and no Alertmanager delays an alert.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFolder, until } from '@muster/test-cluster';
import { freePort, Inbox, TestProcess } from '@muster/testing';
import type { Testbed } from './fault.js';

/** The defaults of Prometheus's clients, in seconds. */
const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, Infinity];
const METRIC = 'http_request_duration_seconds_bucket';
const P95 = `histogram_quantile(0.95, sum by (instance, le) (rate(${METRIC}[1m])))`;
const LIMITS_SECONDS = [1, 0.5];
const ANSWER_MS_MAX = 60_000;

/** What one rule did. */
export interface PeerAlert {
  readonly rule: string;
  /** From the fault until it first fired. Negative if it was firing by then, null if it did not. */
  readonly seconds: number | null;
  /** The instances for which it fired during the fault. */
  readonly names: readonly string[];
}

interface Series {
  readonly metric: { readonly instance: string };
  readonly values: readonly (readonly [unixSeconds: number, activeSinceUnixSeconds: string])[];
}

function metricsOf({ application, deployment, traffic }: Testbed): string {
  const lines = deployment.of(application.web).flatMap(({ url, nodeId }) => {
    const own = traffic.samples.filter((one) => one.url === url);
    return BUCKETS.map((le) => {
      const count = own.filter(({ tookMs }) => tookMs <= 1000 * le).length;
      return `${METRIC}{instance="${nodeId}",le="${le === Infinity ? '+Inf' : le}"} ${count}\n`;
    });
  });
  return lines.join('');
}

/** The returned function gives what has fired since the fault began. */
export async function startLatencyPeer(
  testbed: Testbed,
  cleanup: AsyncDisposableStack,
): Promise<(beganUnixMs: number) => Promise<PeerAlert[]>> {
  const { application, deployment } = testbed;
  const folder = cleanup.adopt(scratchFolder('prometheus'), (one) => rmSync(one, { recursive: true, force: true }));
  const balancer = cleanup.adopt(await Inbox.open(), (one) => one.close());
  balancer.answer = (response) => void response.setHeader('content-type', 'text/plain').end(metricsOf(testbed));
  const inner = deployment.instances
    .filter(({ program }) => application.hasMetrics && program.name !== application.web)
    .map(({ url, nodeId }) => ({ targets: [new URL(url).host], labels: { instance: nodeId } }));
  const rules = LIMITS_SECONDS.map((limit) => ({ alert: `p95 > ${limit} s`, expr: `${P95} > ${limit}` }));
  const targets = [{ targets: [new URL(balancer.url).host] }, ...inner];
  const settings = {
    global: { scrape_interval: '15s', evaluation_interval: '15s' },
    rule_files: ['rules.yml'],
    scrape_configs: [{ job_name: application.name, honor_labels: true, static_configs: targets }],
  };
  writeFileSync(join(folder, 'rules.yml'), JSON.stringify({ groups: [{ name: folder, rules }] }));
  writeFileSync(join(folder, 'settings.yml'), JSON.stringify(settings));
  const address = `127.0.0.1:${await freePort()}`;
  const flags = [`--web.listen-address=${address}`, '--config.file=settings.yml', '--storage.tsdb.path=series'];
  const env = { PATH: process.env['PATH'] };
  cleanup.adopt(new TestProcess('prometheus', flags, { cwd: folder, env }), (one) => one.kill());
  const ask = async (query: string): Promise<Series[]> => {
    const url = `http://${address}/api/v1/query?query=${encodeURIComponent(query)}`;
    const answer = await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    return ((await answer.json()) as { data: { result: Series[] } }).data.result;
  };
  await until('Prometheus to start', ANSWER_MS_MAX, () => ask('up'), 500);
  return async (beganUnixMs) => {
    if ((await ask(P95)).length === 0) throw new Error('Prometheus has scraped no durations');
    const alertOf = async (rule: string): Promise<PeerAlert> => {
      const all = await ask(`ALERTS_FOR_STATE{alertname="${rule}"}[${Date.now() - beganUnixMs}ms]`);
      const since = Math.min(...all.flatMap(({ values }) => values.map(([, active]) => Number(active))));
      const seconds = all.length === 0 ? null : Math.round(since - beganUnixMs / 1000);
      return { rule, seconds, names: all.map(({ metric }) => metric.instance) };
    };
    return Promise.all(rules.map(({ alert }) => alertOf(alert)));
  };
}

export const formatAlert = ({ rule, seconds, names }: PeerAlert): string =>
  `${rule} ${seconds === null ? 'is silent' : `fires after ${seconds} s for ${names.join(', ')}`}`;
