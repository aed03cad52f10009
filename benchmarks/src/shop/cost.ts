/**
 * What the agent costs a NestJS service that makes one query and one call for each request. All variants run at the same
 * time and get the same requests, so the machine's noise meets all. Each round has new processes.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeBeat } from '@muster/contracts';
import { Inbox, until } from '@muster/testing';
import { request } from 'undici';
import { machineConditions } from '../conditions.js';
import { runnerIn } from '../corpus/deploy/install.js';
import { type Instance, PRELOAD } from '../corpus/deploy/instance.js';
import { cpuSecondsOf, memoryOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { beatOf, FIVE_TARGETS } from '../sample-beat.js';
import { withShopAndCluster } from './local-shop.js';

/** Adds `AgentModule` to the imports of the shop's root module. */
const moduleWith = (isCounting: boolean): string => `import { NestFactory } from '@nestjs/core';
import { AgentModule } from 'muster-agent';
const { env } = process;
const agent = AgentModule.forRoot({
  service: env.MUSTER_SERVICE, nodeId: env.MUSTER_NODE_ID, httpUrl: 'http://127.0.0.1:' + env.PORT,
  coordinators: env.MUSTER_CLUSTER_COORDINATORS.split(','),
  countCalls: ${isCounting}, countRequests: ${isCounting}, watchConsumers: ${isCounting},
});
const create = NestFactory.create.bind(NestFactory);
NestFactory.create = (module, options) => create({ module, imports: [agent] }, options);`;

const OPEN_TELEMETRY = '@opentelemetry/auto-instrumentations-node';
const OPEN_TELEMETRY_VERSION = '0.82.0';
/** Each is compared with the variant at the index `base`. */
const VARIANTS = [
  { name: 'no agent', options: '' },
  { name: 'module that counts nothing', options: '--import ./silent.js', base: 0 },
  { name: 'module', options: '--import ./counting.js', base: 1 },
  { name: 'preload', options: PRELOAD, base: 2 },
  {
    name: 'OpenTelemetry',
    options: `--experimental-loader=@opentelemetry/instrumentation/hook.mjs --import ${OPEN_TELEMETRY}/register`,
    base: 0,
  },
];
/** V8 sizes the young generation by the recent load, which moves the memory by more than we measure. */
const FIXED_HEAP = '--max-semi-space-size=16';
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
    const packages = ['@opentelemetry/api@1', `${OPEN_TELEMETRY}@${OPEN_TELEMETRY_VERSION}`];
    await runnerIn(shop.options.folder)('npm', ['install', '--no-audit', '--ignore-scripts', ...packages]);
    writeFileSync(join(shop.options.folder, 'silent.js'), moduleWith(false));
    writeFileSync(join(shop.options.folder, 'counting.js'), moduleWith(true));
    const collector = await Inbox.open();
    // The detectors of cloud providers would ask their metadata servers.
    Object.assign(shop.variables, { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_NODE_RESOURCE_DETECTORS: 'env' });
    (await shop.add('catalog')).start();
    while (shop.of('orders').length < VARIANTS.length) await shop.add('orders');
    const all: Round[] = [];
    try {
      while (all.length < rounds) {
        await Promise.all(shop.of('orders').map((one, at) => restart(one, VARIANTS[at]?.options ?? '')));
        all.push(await round(shop.of('orders')));
        if (collector.received.splice(0).length === 0) throw new Error('OpenTelemetry has exported nothing');
        printLine(
          `shop-cost: round ${all.length}: ${all.at(-1)?.perCpuSecond.map(Math.round).join(', ')} per CPU second`,
        );
      }
    } finally {
      await collector.close();
    }
    const growth = { case: 'five targets', metric: 'growth of a heartbeat', unit: 'bytes', n: 1 };
    const results = [...rowsOf(all), { ...growth, value: heartbeatGrowth() }];
    return { bench: 'shop-cost', conditions: machineConditions(), results };
  });

async function restart(instance: Instance, options: string): Promise<void> {
  await instance.restart({ NODE_OPTIONS: `${FIXED_HEAP} ${options}` });
  const answer = (): Promise<Response | null> => fetch(`http://127.0.0.1:${instance.port}/orders/1`).catch(() => null);
  await until(`orders with '${options}' answers`, async () => (await answer())?.ok === true, START_MS_MAX);
}

const rowsOf = (all: readonly Round[]): BenchResult[] =>
  VARIANTS.flatMap(({ name, base }, at) => {
    const row = (metric: string, unit: string, key: keyof Round, of: (own: number, other: number) => number) => ({
      case: name,
      metric,
      unit,
      ...spread(all.map((one) => of(one[key][at] ?? 0, one[key][base ?? at] ?? 0))),
    });
    const rate = row('requests per CPU second', '1/s', 'perCpuSecond', (own) => own);
    if (base === undefined) return [rate];
    return [
      rate,
      row(`fewer than with ${VARIANTS[base]?.name}`, '%', 'perCpuSecond', (own, other) => 100 * (1 - own / other)),
      row('more memory than that', 'MB', 'bytes', (own, other) => (own - other) / 1e6),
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

function heartbeatGrowth(): number {
  const bytesOf = (more: object): number =>
    encodeBeat({ ...beatOf(1, 1, 1000), results: { count: 9, failed: 0, ...more } }).length;
  return bytesOf({ calls: FIVE_TARGETS }) - bytesOf({});
}
