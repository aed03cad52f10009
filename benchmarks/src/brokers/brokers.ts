/**
 * Log records and heartbeats on three real brokers with Kafka's defaults, while each broker in turn is harmed.
 *
 * Times count from the moment at which a healthy broker first shows the topic without the harmed one. Until then Kafka
 * itself acknowledges nothing, because that broker is still an in-sync replica.
 */
import { randomUUID } from 'node:crypto';
import { LOGS_TOPIC } from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { furnish, until, Verdicts, WholeCluster } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { type Harm, HARMS } from './harms.js';
import { type BrokerHost, BrokerHosts } from './hosts.js';
import { Sender, SERVICE } from './sender.js';

const WITHIN_MS = 120_000;
const topic = LOGS_TOPIC.name;

interface Stage {
  readonly brokers: BrokerHosts;
  readonly cluster: WholeCluster;
  readonly sender: Sender;
}

interface Trial {
  readonly leadersMs: number;
  readonly publishedMs: number;
  readonly storedMs: number;
  readonly failedPosts: number;
  /** While the broker gets its partitions back. */
  readonly failedAtElection: number;
  readonly moved: number;
}

export interface BrokersOptions {
  readonly only: readonly string[];
  readonly brokers: number;
}

export async function brokers(options: BrokersOptions): Promise<BenchReport> {
  furnish();
  const [hosts, postgres] = await Promise.all([BrokerHosts.start(), OwnPostgres.start()]);
  const cluster = await WholeCluster.start({
    coordinators: 3,
    brokers: hosts.kafka.url,
    databaseUrl: postgres.url,
    env: { MUSTER_KAFKA_PREFIX: '' },
  });
  const verdicts = new Verdicts();
  try {
    verdicts.follow(cluster.gatewayUrl);
    const results = await measure({ brokers: hosts, cluster, sender: new Sender((it) => cluster.post(it)) }, options);
    for (const { nodeId, status, reason } of verdicts.wrong())
      printLine(`false verdict: ${nodeId} ${status}: ${reason}`);
    results.push(total('false verdicts', verdicts.wrong().length));
    const load = 'one post of 40 records with different keys at a time, 100 ms apart';
    return { bench: 'brokers', conditions: { ...machineConditions(), load }, results };
  } finally {
    verdicts.stop();
    await cluster.stop();
    await Promise.all([hosts.stop(), postgres.stop()]);
  }
}

async function measure(stage: Stage, options: BrokersOptions): Promise<BenchResult[]> {
  const { brokers: hosts, cluster, sender } = stage;
  const results: BenchResult[] = [];
  const all: Trial[] = [];
  for (const harm of HARMS.filter(({ key }) => options.only.length === 0 || options.only.includes(key))) {
    const trials: Trial[] = [];
    for (const host of hosts.hosts.slice(0, options.brokers)) trials.push(await trial(stage, harm, host));
    const times = (metric: string, of: (it: Trial) => number): BenchResult => {
      const { n, p50, max } = spread(trials.map(of));
      return { case: harm.name, metric, unit: 'ms', n, p50, max };
    };
    const failed = sum(trials, 'failedPosts');
    all.push(...trials);
    results.push(
      times('until Kafka has new leaders', (it) => it.leadersMs),
      times('then until a post is acknowledged', (it) => it.publishedMs),
      times('then until it is stored', (it) => it.storedMs),
      { case: harm.name, metric: 'failed posts', unit: 'count', n: trials.length, value: failed },
    );
  }
  await sender.stop();
  await untilStored(stage);
  return [
    ...results,
    total('leaders moved back', sum(all, 'moved')),
    total('failed posts while leaders move back', sum(all, 'failedAtElection')),
    total('records acknowledged', sender.acknowledged),
    total('records stored', await cluster.count(SERVICE)),
    total('records out of order', await outOfOrder(hosts.kafka.url, sender.acknowledged)),
  ];
}

const sum = (trials: readonly Trial[], of: keyof Trial): number => trials.reduce((sofar, it) => sofar + it[of], 0);
const total = (metric: string, value: number): BenchResult => ({ case: 'all', metric, unit: 'count', n: 1, value });

async function trial(stage: Stage, harm: Harm, host: BrokerHost): Promise<Trial> {
  const { brokers: hosts, sender } = stage;
  const { broker } = host;
  const place = { topic, harmed: broker };
  const failedBefore = sender.failures.length;
  const startMs = performance.now();
  const harmed = harm.begin(host);
  await hosts.untilPartitions('new leaders', place, ({ isr }) => !isr.includes(broker.nodeId));
  const leadersMs = performance.now();
  await untilAcknowledged(sender);
  const publishedMs = performance.now();
  await untilStored(stage);
  const storedMs = performance.now();
  await harmed;
  await harm.end(host);
  await hosts.untilPartitions('all replicas in sync', place, ({ isr }) => isr.length === 3);
  await untilAcknowledged(sender);
  const failedSince = sender.failures.length;
  const moved = await hosts.kafka.electPreferredLeaders();
  await untilAcknowledged(sender);
  await untilStored(stage);
  const times = [leadersMs - startMs, publishedMs - leadersMs, storedMs - publishedMs] as const;
  printLine(`broker ${broker.nodeId} ${harm.name}: ${times.map(Math.round).join(', ')} ms`);
  for (const failure of new Set(sender.failures.slice(failedBefore))) printLine(`  ${failure}`);
  return {
    leadersMs: times[0],
    publishedMs: times[1],
    storedMs: times[2],
    failedPosts: failedSince - failedBefore,
    moved,
    failedAtElection: sender.failures.length - failedSince,
  };
}

async function untilAcknowledged(sender: Sender): Promise<void> {
  const sinceMs = performance.now();
  await until('an acknowledgement', WITHIN_MS, () => Promise.resolve(sender.lastAckMs > sinceMs || undefined), 10);
}

async function untilStored({ cluster, sender }: Stage): Promise<void> {
  const { acknowledged } = sender;
  const isStored = async (): Promise<true | undefined> => (await cluster.count(SERVICE)) >= acknowledged || undefined;
  await until(`${acknowledged} stored records`, WITHIN_MS, isStored, 200);
}

/** Reads the topic itself. A repeated post may be there twice; any other step than to the next number is a fault. */
async function outOfOrder(url: string, records: number): Promise<number> {
  const bus = createMessageBus(`kafka://${url}`, { clientId: 'order' });
  const latest = new Map<string | null, number>();
  const seen = new Set<string>();
  let faults = 0;
  await bus.subscribe({
    topics: [topic],
    group: randomUUID(),
    from: 'earliest',
    onBatch: (batch) => {
      for (const { key, value } of batch.records) {
        const record = JSON.parse(Buffer.from(value ?? []).toString()) as Record<string, string>;
        if (record['service'] !== SERVICE) continue;
        const number = Number(record['message']);
        if (![0, 1].includes(number - (latest.get(key) ?? -1))) faults++;
        latest.set(key, number);
        seen.add(`${key} ${number}`);
      }
      return Promise.resolve();
    },
  });
  await until('all records in the topic', WITHIN_MS, () => Promise.resolve(seen.size >= records || undefined));
  await bus.close();
  return faults;
}
