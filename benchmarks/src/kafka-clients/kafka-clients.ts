/** The CPU cost of publishing and reading through real Kafka: our bus on kafkajs, and the bare peer, in turns. */
import { randomUUID } from 'node:crypto';
import type { MessageBus } from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { findServers } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { type BenchReport, spread } from '../report.js';
import { withPeerFetches } from './peer-fetches.js';
import { type Client, loadPeer, PEER, platformatic } from './platformatic.js';

const VALUE = Buffer.alloc(400, 'x');
const BATCH = Array.from({ length: 1000 }, (_, at) => ({ key: `node-${at}`, value: VALUE }));
const BATCHES = 100;
const SINGLES = 300;
/** Each reader follows each other one, because it pays for collecting the garbage of the one before. */
const READ_ORDER = [0, 1, 2, 3, 0, 2, 1, 3, 2, 0, 3, 1];
const OURS = 'our bus on kafkajs';

type Reader = readonly [name: string, read: Client['read']];

interface Sample {
  readonly name: string;
  readonly metric: string;
  readonly rate: number;
}

export async function kafkaClients({ runs }: { readonly runs: number }): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    records: `${BATCHES * BATCH.length} of ${VALUE.length} bytes, 3 partitions`,
  };
  const servers = await findServers({ needed: ['kafka'] });
  const bus = createMessageBus(`kafka://${servers.kafka.url}`, { clientId: 'bench-clients' });
  const clients = new Map([[OURS, clientOn(bus)]]);
  try {
    const library = loadPeer();
    clients.set(PEER, platformatic(library, servers.kafka.url));
    const readers: Reader[] = [
      ...[...clients].map(([name, client]): Reader => [name, (...what) => client.read(...what)]),
      ['our bus, fetching with the peer', (...what) => withPeerFetches(library, () => clientOn(bus).read(...what))],
      [`${OURS}, no commits`, (...what) => clientOn(bus, { commits: false }).read(...what)],
    ];
    const samples: Sample[] = [];
    for (let run = 0; run <= runs; run++) {
      const measured = await round(bus, clients, readers);
      // The first round warms up.
      if (run > 0) samples.push(...measured);
    }
    const results = [...Map.groupBy(samples, ({ name, metric }) => `${metric} ${name}`).values()]
      .map((alike) => ({
        case: alike[0]!.name,
        metric: alike[0]!.metric,
        unit: 'records per CPU second',
        ...spread(alike.map(({ rate }) => rate)),
      }))
      .toSorted((one, other) => one.metric.localeCompare(other.metric));
    return { bench: 'kafka-clients', conditions, results };
  } finally {
    await Promise.all([...clients.values()].map((client) => client.close()));
    await servers.stop();
  }
}

/** Each client publishes to a new topic. All readers then read the last topic. */
async function round(
  bus: MessageBus,
  clients: ReadonlyMap<string, Client>,
  readers: readonly Reader[],
): Promise<Sample[]> {
  const samples: Sample[] = [];
  const measure = async (name: string, metric: string, records: number, work: () => Promise<void>) =>
    samples.push({ name, metric, rate: records / (await cpuSeconds(work)) });
  const count = BATCHES * BATCH.length;
  let topic = '';
  for (const [name, client] of clients) {
    topic = `bench.clients.${randomUUID()}`;
    await bus.ensureTopics([{ name: topic, partitionCount: 3, cleanup: 'delete', retentionMs: 600_000 }]);
    const publish = (times: number, records: typeof BATCH) => async () => {
      for (let sent = 0; sent < times; sent++) await client.publish(topic, records);
    };
    await measure(name, 'published, 1,000 at a time', count, publish(BATCHES, BATCH));
    await measure(name, 'published, one at a time', SINGLES, publish(SINGLES, BATCH.slice(0, 1)));
  }
  for (const [name, read] of READ_ORDER.map((at) => readers[at]!))
    await measure(name, 'read', count + SINGLES, () => read(topic, count + SINGLES));
  return samples;
}

async function cpuSeconds(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

const clientOn = (bus: MessageBus, { commits } = { commits: true }): Client => ({
  publish: (topic, records) => bus.publish(topic, records),
  async read(topic, count) {
    const done = Promise.withResolvers<void>();
    let left = count;
    const subscription = await bus.subscribe({
      topics: [topic],
      group: randomUUID(),
      from: 'earliest',
      commits,
      onBatch: async ({ records }) => {
        left -= records.length;
        if (left <= 0) done.resolve();
      },
    });
    await done.promise;
    await subscription.close();
  },
  close: () => bus.close(),
});
