/** CPU time with tracing off and at 10 % sampling. Both run side by side, so that other load affects them equally. */
import { setTimeout as pause } from 'node:timers/promises';
import { Collector, TestCluster, until, WholeCluster } from '@muster/test-cluster';
import { findServers, ownDatabase } from '@muster/test-servers';
import { machineConditions } from './conditions.js';
import { closedLoop } from './gateway/closed-loop.js';
import { threadsOf } from './processes.js';
import { printLine } from './progress.js';
import { type BenchReport, type BenchResult, spread } from './report.js';

export interface TracingOptions {
  readonly rounds: number;
  readonly only: readonly string[];
}

type Environment = Readonly<Record<string, string>>;

interface Side {
  readonly pids: readonly number[];
  /** Does one round of work, and resolves with the number of its units. */
  readonly work: () => Promise<number>;
}

const POSTS = 300;
const RECORDS_PER_POST = 50;
const REQUESTS = 10_000;
/** The default delay between exports. */
const REST_MS = 5000;

export async function tracing({ rounds, only }: TracingOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const collector = new Collector();
  const traced = {
    OTEL_EXPORTER_OTLP_ENDPOINT: await collector.listen(),
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.1',
  };
  const results: BenchResult[] = [];
  try {
    for (const [name, part] of Object.entries({ cluster, proxy })) {
      if (only.length > 0 && !only.includes(name)) continue;
      results.push(...(await part(traced, rounds)));
      if (collector.received.splice(0).length === 0) throw new Error(`${name}: no spans were exported`);
    }
  } finally {
    collector.close();
  }
  const counted = "CPU time of all threads of Muster's services, with the export by OTLP; not Kafka or PostgreSQL";
  return { bench: 'tracing', conditions: { ...conditions, counted }, results };
}

async function cluster(traced: Environment, rounds: number): Promise<BenchResult[]> {
  const servers = await findServers({ needed: ['kafka', 'postgres'], env: process.env });
  const stops = [() => servers.stop()];
  try {
    const clusters: WholeCluster[] = [];
    for (const env of [{}, traced]) {
      const database = await ownDatabase(servers.postgres.url);
      stops.push(() => database.drop());
      const one = await WholeCluster.start({
        coordinators: 1,
        brokers: servers.kafka.url,
        databaseUrl: database.url,
        env,
      });
      stops.push(() => one.stop());
      clusters.push(one);
    }
    const sides = (work: (one: WholeCluster) => Promise<number>): Side[] =>
      clusters.map((one) => ({
        pids: [...one.group.seats, ...one.services].map(({ pid }) => pid),
        work: () => work(one),
      }));
    return [
      ...(await compare('logs from gateway to rows', 'record', sides(postAndStore), rounds)),
      ...(await compare(
        'cluster at rest',
        'second',
        sides(() => pause(REST_MS, REST_MS / 1000)),
        Math.ceil(rounds / 3),
      )),
    ];
  } finally {
    for (const stop of stops.toReversed()) await stop();
  }
}

async function postAndStore(one: WholeCluster): Promise<number> {
  const records = Array.from({ length: RECORDS_PER_POST }, (_, at) => ({
    service: 'shop',
    message: `order ${at} paid`,
  }));
  for (let post = 0; post < POSTS; post++) await one.post(records);
  // The same source puts this record behind the others.
  const last = `last-${Date.now()}`;
  await one.post([{ service: last, source: 'shop', message: 'end' }]);
  await until('the records to be stored', 60_000, async () => (await one.count(last)) || undefined, 200);
  return POSTS * RECORDS_PER_POST;
}

async function proxy(traced: Environment, rounds: number): Promise<BenchResult[]> {
  const members = await TestCluster.start({ isApart: false, env: {} });
  try {
    await members.join({ nodeId: 'backend', service: 'consumer', intervalMs: 1000, linkSlot: null });
    const sides = [{}, traced, {}].map(async (env, at): Promise<Side> => {
      const { url, service } = await members.startGateway({ nodeId: `gateway-${at + 2}`, env });
      return { pids: [service.pid], work: async () => (await closedLoop(`${url}/api/logs`, 32, REQUESTS)).answered };
    });
    return await compare('gateway alone, empty requests', 'request', await Promise.all(sides), rounds);
  } finally {
    await members.stop();
  }
}

/** The sides are off, on, and perhaps off again, which shows the noise. Half as many rounds warm up first. */
async function compare(name: string, per: string, sides: readonly Side[], rounds: number): Promise<BenchResult[]> {
  const costs: number[][] = [];
  for (let round = -Math.ceil(rounds / 2); round < rounds; round++) {
    const ofRound = await Promise.all(sides.map(microsecondsOf));
    if (round >= 0) costs.push(ofRound);
    printLine(`${name}: ${ofRound.map((cost) => cost.toFixed(1)).join(', ')} µs per ${per}`);
  }
  return sides.map((_, at) => {
    const { n, p50 } = spread(costs.map((cost) => (at === 0 ? cost[0]! : (cost[at]! / cost[0]! - 1) * 100)));
    const metric = [`CPU time per ${per}, off`, 'more at 10 % sampling', 'more in a second process that is off'][at]!;
    return { case: name, metric, unit: at === 0 ? 'µs' : '%', n, p50 };
  });
}

async function microsecondsOf({ pids, work }: Side): Promise<number> {
  const seconds = (): number => pids.flatMap(threadsOf).reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const before = seconds();
  const units = await work();
  return ((seconds() - before) * 1e6) / units;
}
