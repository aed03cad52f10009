/**
 * What the agent costs a NestJS service that makes one query and one call for each request. All variants run at the same
 * time and get the same requests, so the machine's noise meets all. Each round has new processes.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { until } from '@muster/testing';
import { request } from 'undici';
import { machineConditions, packageVersion } from '../conditions.js';
import { runnerIn } from '../corpus/deploy/install.js';
import { type Instance, PRELOAD } from '../corpus/deploy/instance.js';
import { cpuSecondsOf, memoryOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { withShopAndCluster } from './local-shop.js';

const OPEN_TELEMETRY = '@opentelemetry/auto-instrumentations-node';
const PEERS = ['@opentelemetry/api@1', `${OPEN_TELEMETRY}@0.82.0`, 'dd-trace@5.138.0'];
/** Each is compared with the first. The second shows the noise. */
const VARIANTS = [
  { name: 'bare', options: '' },
  { name: 'bare again', options: '' },
  { name: 'preload', options: PRELOAD },
  {
    name: 'OpenTelemetry',
    options: `--experimental-loader=@opentelemetry/instrumentation/hook.mjs --import ${OPEN_TELEMETRY}/register`,
  },
  { name: 'dd-trace', options: '--import dd-trace/initialize.mjs' },
];
/** The peers talk to that collector only. By default they would also ask the metadata servers of cloud providers. */
export const variablesOfPeers = (url: string): Record<string, string> => ({
  OTEL_EXPORTER_OTLP_ENDPOINT: url,
  OTEL_NODE_RESOURCE_DETECTORS: 'env',
  DD_TRACE_AGENT_URL: url,
  DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false',
  DD_REMOTE_CONFIGURATION_ENABLED: 'false',
  DD_CRASHTRACKING_ENABLED: 'false',
});
/** V8 sizes the young generation by the recent load, which moves the memory by more than we measure. */
export const FIXED_HEAP = '--max-semi-space-size=16';
const START_MS_MAX = 120_000;
const WARM_UP_REQUESTS = 10_000;
const REQUESTS = 12_000;
const CALLERS = 16;

interface Round {
  readonly perCpuSecond: readonly number[];
  readonly bytes: readonly number[];
}

export const cost = ({ rounds }: { readonly rounds: number }): Promise<BenchReport> =>
  withShopAndCluster({}, async (shop) => {
    await shop.stopBroker();
    await runnerIn(shop.options.folder)('npm', ['install', '--no-audit', '--ignore-scripts', ...PEERS]);
    const paths = new Set<string>();
    const collector = createServer((from, to) => {
      if (from.url?.endsWith('/traces')) paths.add(from.url);
      from.resume().on('end', () => to.end(from.method === 'PUT' ? '{}' : ''));
    });
    await once(collector.listen(0, '127.0.0.1'), 'listening');
    Object.assign(shop.variables, variablesOfPeers(`http://127.0.0.1:${(collector.address() as AddressInfo).port}`));
    (await shop.add('catalog')).start();
    while (shop.of('orders').length < VARIANTS.length) await shop.add('orders');
    const all: Round[] = [];
    try {
      while (all.length < rounds) {
        await Promise.all(shop.of('orders').map((one, at) => restart(one, VARIANTS[at]?.options ?? '')));
        all.push(await round(shop.of('orders')));
        if (paths.size < 2) throw new Error('One of the peers has exported no traces');
        paths.clear();
        printLine(
          `shop-cost: round ${all.length}: ${all.at(-1)?.perCpuSecond.map(Math.round).join(', ')} per CPU second`,
        );
      }
    } finally {
      collector.close().closeAllConnections();
    }
    const importer = join(shop.options.folder, 'package.json');
    const versions = {
      OpenTelemetry: packageVersion(OPEN_TELEMETRY, importer),
      'dd-trace': packageVersion('dd-trace', importer),
    };
    return { bench: 'shop-cost', conditions: { ...machineConditions(), ...versions }, results: rowsOf(all) };
  });

async function restart(instance: Instance, options: string): Promise<void> {
  await instance.restart({ NODE_OPTIONS: `${FIXED_HEAP} ${options}` });
  const answer = (): Promise<Response | null> => fetch(`http://127.0.0.1:${instance.port}/orders/1`).catch(() => null);
  await until(`orders with '${options}' answers`, async () => (await answer())?.ok === true, START_MS_MAX);
}

const rowsOf = (all: readonly Round[]): BenchResult[] =>
  VARIANTS.flatMap(({ name }, at) => {
    const row = (metric: string, unit: string, key: keyof Round, of: (own: number, other: number) => number) => ({
      case: name,
      metric,
      unit,
      ...spread(all.map((one) => of(one[key][at] ?? 0, one[key][0] ?? 0))),
    });
    const rate = row('requests per CPU second', '1/s', 'perCpuSecond', (own) => own);
    if (at === 0) return [rate];
    return [
      rate,
      row('more CPU for each request', '%', 'perCpuSecond', (own, other) => 100 * (other / own - 1)),
      row('more memory', 'MiB', 'bytes', (own, other) => (own - other) / 2 ** 20),
    ];
  });

async function round(instances: readonly Instance[]): Promise<Round> {
  await load(instances, WARM_UP_REQUESTS);
  const before = instances.map(({ pid }) => cpuSecondsOf([pid]));
  await load(instances, REQUESTS);
  return {
    perCpuSecond: instances.map(({ pid }, at) => REQUESTS / (cpuSecondsOf([pid]) - (before[at] ?? 0))),
    bytes: instances.map(({ pid }) => memoryOf(pid).anonymousBytes),
  };
}

async function load(instances: readonly Instance[], count: number): Promise<void> {
  const caller = async (): Promise<void> => {
    for (let sent = 0; sent < count; sent += CALLERS)
      for (const { port } of instances) {
        const { statusCode, body } = await request(`http://127.0.0.1:${port}/orders/1`);
        await body.dump();
        if (statusCode !== 200) throw new Error(`orders answered ${statusCode}`);
      }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
}
