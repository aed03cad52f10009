/** The CPU cost of publishing and reading through real Kafka: our bus on kafkajs, and the bare peer, in turns. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import type { MessageBus } from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { scratchFolder } from '@muster/test-cluster';
import { findServers } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { type BenchReport, spread } from '../report.js';
import { type Client, PEER, platformatic } from './platformatic.js';

const VALUE = Buffer.alloc(400, 'x');
const BATCH = Array.from({ length: 1000 }, (_, at) => ({ key: `node-${at}`, value: VALUE }));
const BATCHES = 100;
const SINGLES = 300;
const METRICS = ['published, 1,000 at a time', 'read', 'published, one at a time'];

export async function kafkaClients({ runs }: { readonly runs: number }): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    records: `${BATCHES * BATCH.length} of ${VALUE.length} bytes, 3 partitions`,
  };
  const servers = await findServers({ needed: ['kafka'] });
  const folder = scratchFolder('peer');
  const bus = createMessageBus(`kafka://${servers.kafka.url}`, { clientId: 'bench-clients' });
  const cases = [{ name: 'our bus on kafkajs', client: clientOn(bus), samples: [] as number[][] }];
  try {
    cases.push({ name: PEER, client: platformatic(folder, servers.kafka.url), samples: [] });
    // The first round warms up.
    for (let run = 0; run <= runs; run++)
      for (const { client, samples } of cases) samples.push(await round(bus, client));
    const results = METRICS.flatMap((metric, at) =>
      cases.map(({ name, samples }) => ({
        case: name,
        metric,
        unit: 'records per CPU second',
        ...spread(samples.slice(1).map((sample) => sample[at]!)),
      })),
    );
    return { bench: 'kafka-clients', conditions, results };
  } finally {
    await Promise.all(cases.map(({ client }) => client.close()));
    await servers.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** One figure for each of `METRICS`. */
async function round(bus: MessageBus, client: Client): Promise<number[]> {
  const name = `bench.clients.${randomUUID()}`;
  const count = BATCHES * BATCH.length;
  await bus.ensureTopics([{ name, partitionCount: 3, cleanup: 'delete', retentionMs: 600_000 }]);
  const publish = (times: number, records: typeof BATCH) => async () => {
    for (let sent = 0; sent < times; sent++) await client.publish(name, records);
  };
  return [
    count / (await cpuSeconds(publish(BATCHES, BATCH))),
    count / (await cpuSeconds(() => client.read(name, count))),
    SINGLES / (await cpuSeconds(publish(SINGLES, BATCH.slice(0, 1)))),
  ];
}

async function cpuSeconds(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

const clientOn = (bus: MessageBus): Client => ({
  publish: (topic, records) => bus.publish(topic, records),
  async read(topic, count) {
    const done = Promise.withResolvers<void>();
    let left = count;
    const subscription = await bus.subscribe({
      topics: [topic],
      group: randomUUID(),
      from: 'earliest',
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
