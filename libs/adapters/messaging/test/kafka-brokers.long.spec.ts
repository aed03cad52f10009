/** The Kafka adapter on three real brokers with Kafka's defaults, while one of them is missing. The tests build on each other. */
import { randomUUID } from 'node:crypto';
import type { MessageBus, TopicSpec } from '@muster/contracts';
import { type ClusterBroker, KafkaCluster } from '@muster/test-servers';
import { until } from '@muster/testing';
import kafkajs, { type Admin } from 'kafkajs';
import { Registry } from 'prom-client';
import { createMessageBus } from '../src/index.js';

const LONG_MS = 240_000;
const patiently = <T>(what: string, probe: () => T | Promise<T>) => until(what, probe, 90_000);

let kafka: KafkaCluster;
let [first, second, third] = [] as unknown as [ClusterBroker, ClusterBroker, ClusterBroker];
let opened: MessageBus[] = [];

const spec = (name: string): TopicSpec => ({ name, partitionCount: 6, cleanup: 'delete', retentionMs: 3_600_000 });
const toAll = (text: string) =>
  [0, 1, 2, 3, 4, 5].map((partition) => ({ key: null, partition, value: Buffer.from(text) }));
const succeeds = (work: Promise<unknown>) =>
  work.then(
    () => true,
    () => false,
  );

function connect(more: { metrics?: Registry } = {}): MessageBus {
  const bus = createMessageBus(`kafka://${kafka.url}`, { clientId: 'brokers', ...more });
  opened.push(bus);
  return bus;
}

/** A new client each time, which learns the brokers from one that is never harmed. */
async function withAdmin<T>(work: (admin: Admin) => Promise<T>): Promise<T> {
  const config = {
    brokers: [second.url],
    logLevel: kafkajs.logLevel.NOTHING,
    requestTimeout: 2000,
    retry: { retries: 0 },
  };
  const admin = new kafkajs.Kafka(config).admin();
  await admin.connect();
  try {
    await admin.fetchTopicMetadata({ topics: ['early'] }).catch(() => null);
    return await work(admin);
  } finally {
    await admin.disconnect();
  }
}

const partitionsOf = async (topic: string) =>
  (await withAdmin((admin) => admin.fetchTopicMetadata({ topics: [topic] }))).topics[0]?.partitions ?? [];
const untilInSync = (topic: string) =>
  patiently('all replicas are in sync', async () => (await partitionsOf(topic)).every(({ isr }) => isr.length === 3));

beforeAll(async () => {
  kafka = await KafkaCluster.prepare(process.env);
  [first, second, third] = kafka.brokers as [ClusterBroker, ClusterBroker, ClusterBroker];
  await Promise.all([first.start(), second.start()]);
}, LONG_MS);
afterEach(async () => {
  for (const broker of kafka.brokers) broker.thaw();
  await Promise.all(opened.map((bus) => bus.close()));
  opened = [];
}, LONG_MS);
afterAll(() => kafka.stop(), LONG_MS);

test(
  'a topic made before the third broker ever ran has two replicas, and a metric says so until it has three',
  async () => {
    const metrics = new Registry();
    const missing = async () =>
      /topic="early"\} (\d)/.exec(await metrics.getSingleMetricAsString('messaging_topic_replicas_missing'))?.[1];
    await patiently(
      'two brokers serve',
      async () => (await withAdmin((admin) => admin.describeCluster())).brokers.length === 2,
    );
    await connect({ metrics }).ensureTopics([spec('early')]);
    expect((await partitionsOf('early')).map(({ replicas }) => replicas.length)).toEqual([2, 2, 2, 2, 2, 2]);
    await third.start();
    await patiently('a replica is missed', async () => (await missing()) === '1');
    const partitionAssignment = toAll('').map(({ partition }) => ({ partition, replicas: [1, 2, 3] }));
    await withAdmin((admin) =>
      admin.alterPartitionReassignments({ topics: [{ topic: 'early', partitionAssignment }] }),
    );
    await patiently('no replica is missed', async () => (await missing()) === '0');
  },
  LONG_MS,
);

test(
  "with a broker down, new topics get three replicas, and somebody else's topic without a leader does not matter",
  async () => {
    const foreign = { topic: 'foreign', replicaAssignment: [{ partition: 0, replicas: [third.nodeId] }] };
    await withAdmin((admin) => admin.createTopics({ waitForLeaders: false, topics: [foreign] }));
    // Kafka makes the topic for the positions of groups only while three brokers run.
    await patiently('groups work', () => succeeds(withAdmin((admin) => admin.describeGroups(['any']))));
    await third.end('SIGTERM');
    await expect(partitionsOf('foreign')).rejects.toThrow(/leader/);
    const bus = connect();
    await bus.ensureTopics([spec('ours')]);
    expect((await partitionsOf('ours')).map(({ replicas }) => replicas.length)).toEqual([3, 3, 3, 3, 3, 3]);
    let read = 0;
    await bus.publish('ours', toAll('x'));
    await bus.subscribe({
      topics: ['ours'],
      group: randomUUID(),
      from: 'earliest',
      onBatch: async ({ records }) => void (read += records.length),
    });
    await patiently('all is read', () => read === 6);
    await third.start();
    await untilInSync('ours');
  },
  LONG_MS,
);

test(
  'with the first broker of the list frozen, a running bus goes on and a new one starts',
  async () => {
    const bus = connect();
    await bus.ensureTopics([spec('frozen')]);
    // With this many groups, some have their coordinator at the frozen broker.
    const readers = Array.from({ length: 8 }, () => new Set<string>());
    await kafka.electPreferredLeaders();
    for (const [at, seen] of readers.entries())
      await bus.subscribe({
        topics: ['frozen'],
        group: `group-${at}`,
        from: 'earliest',
        onBatch: async ({ partition, records }) =>
          records.forEach(({ value }) => seen.add(`${String(value)} ${partition}`)),
      });
    const allRead = (text: string) =>
      patiently(`'${text}' is read`, () =>
        readers.every((seen) => toAll('').every(({ partition }) => seen.has(`${text} ${partition}`))),
      );
    const members = async () =>
      (await withAdmin((admin) => admin.describeGroups(readers.map((_, at) => `group-${at}`)))).groups
        .flatMap((group) => group.members.map(({ memberId }) => memberId))
        .toSorted();
    await bus.publish('frozen', toAll('before'));
    await allRead('before');
    const before = await members();
    const upSince = bus.status().sinceUnixMs;

    first.freeze();
    await patiently('publishing goes on', () => succeeds(bus.publish('frozen', toAll('during'))));
    await allRead('during');
    const late = connect();
    await late.ensureTopics([spec('frozen')]);
    await late.publish('frozen', toAll('late'));
    await allRead('late');
    expect(bus.status()).toMatchObject({ state: 'up', sinceUnixMs: upSince });
    expect(await members()).toEqual(before);

    first.thaw();
    await untilInSync('frozen');
    await kafka.electPreferredLeaders();
    await bus.publish('frozen', toAll('after'));
    await allRead('after');
  },
  LONG_MS,
);
