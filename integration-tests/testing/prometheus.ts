/** The real Prometheus and its `promtool`, and the queries of the dashboards as Grafana would send them. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, launch } from '@muster/testing';
import { repositoryFile } from '../src/repository.js';

export const ALERTS_FILE = repositoryFile('docker/prometheus/alerts.yml');

/** In CI a missing Prometheus fails the tests. */
export const withPrometheus =
  process.env['CI'] !== undefined || spawnSync('promtool', ['--version']).status === 0 ? describe : describe.skip;

/** Runs `promtool COMMAND rules` on a document, and returns what it printed. */
export function promtool(command: 'check' | 'test', document: object): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-promtool-'));
  writeFileSync(join(folder, 'rules.yml'), JSON.stringify(document));
  const { stdout, stderr, error } = spawnSync('promtool', [command, 'rules', 'rules.yml'], {
    cwd: folder,
    encoding: 'utf8',
  });
  rmSync(folder, { recursive: true });
  return error?.message ?? `${stdout}${stderr}`;
}

export interface DashboardQuery {
  readonly place: string;
  readonly expr: string;
  /** Labels that the legend or the variable takes from the result. */
  readonly labels: readonly string[];
  readonly panel?: Panel;
}

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets?: readonly { expr: string; legendFormat: string; instant?: boolean }[];
  readonly fieldConfig: { defaults: { thresholds?: { steps: readonly { color: string; value: number | null }[] } } };
}

interface Dashboard {
  readonly panels: readonly Panel[];
  readonly templating: { list: readonly { name: string; query: string | { query: string } }[] };
}

/** The queries of all panels and variables, with every variable set to "All". */
export function dashboardQueries(): DashboardQuery[] {
  const folder = repositoryFile('docker/grafana/dashboards');
  const filled = (expr: string): string => expr.replaceAll(/\$__\w+/g, '5m').replaceAll(/\$\w+/g, '.*');
  return readdirSync(folder).flatMap((file) => {
    const { panels, templating } = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Dashboard;
    const ofPanels = panels.flatMap((panel) =>
      (panel.targets ?? []).map(({ expr, legendFormat }) => ({
        panel,
        place: `${file}: ${panel.title}`,
        expr: filled(expr),
        labels: legendFormat.match(/(?<=\{\{)\w+/g) ?? [],
      })),
    );
    const ofVariables = templating.list.flatMap(({ name, query }) => {
      if (typeof query === 'string') return [];
      const [, expr = '', label = ''] = /^label_values\((.+), (\w+)\)$/.exec(query.query) ?? [];
      return [{ place: `${file}: $${name}`, expr: filled(expr), labels: [label] }];
    });
    return [...ofPanels, ...ofVariables];
  });
}

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

export interface Prometheus {
  /** The `data` of an API path. Rejects with the error of Prometheus. */
  ask<T>(path: string): Promise<T>;
  query(expr: string): Promise<Series[]>;
  stop(): Promise<void>;
}

/** Starts a Prometheus with Muster's alerts, which scrapes these processes every second. It may not answer at once. */
export async function startPrometheus(targets: readonly { job: string; url: string }[]): Promise<Prometheus> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-prometheus-'));
  const address = `127.0.0.1:${await freePort()}`;
  const groups = targets.map(({ job, url }) => ({ targets: [new URL(url).host], labels: { job } }));
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [ALERTS_FILE],
    scrape_configs: [{ job_name: 'muster', static_configs: groups }],
  };
  writeFileSync(join(folder, 'config.yml'), JSON.stringify(config));
  const args = [
    '--config.file=config.yml',
    '--storage.tsdb.path=data',
    `--web.listen-address=${address}`,
    '--log.level=error',
  ];
  const child = launch('prometheus', args, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(child, 'exit');
  const ask = async <T>(path: string): Promise<T> => {
    const response = await fetch(`http://${address}/api/v1/${path}`, { signal: AbortSignal.timeout(30_000) });
    if (!response.ok) throw new Error(`${decodeURIComponent(path)}: ${await response.text()}`);
    return ((await response.json()) as { data: T }).data;
  };
  return {
    ask,
    query: async (expr) => (await ask<{ result: Series[] }>(`query?query=${encodeURIComponent(expr)}`)).result,
    async stop() {
      child.kill('SIGKILL');
      await ended;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
