/** What the reader of groups learns from a real broker, named by KAFKA_BROKERS. */
import { randomUUID } from 'node:crypto';
import { eventually, freePort, until } from '@muster/testing';
import kafkajs from 'kafkajs';
import { GroupReader } from '../src/index.js';
import { type Broker, brokerOf, commitsOf } from '../src/kafka/internals/brokers.js';
import { clusterOf } from '../src/kafka/internals/clusters.js';

const brokers = (process.env['KAFKA_BROKERS'] ?? '').split(',');

test('brokers that are not there give a reading that says so', async () => {
  const reader = new GroupReader([`127.0.0.1:${await freePort()}`], { clientId: 'reader' });
  expect(await reader.read()).toEqual({
    groups: [],
    isComplete: false,
    problem: expect.stringContaining('cannot be used'),
  });
  reader.close();
});

if (brokers[0] === '') test.todo('groups are read from Kafka (set KAFKA_BROKERS=host:port to run it)');
else
  test('owners, commits and ends are read, and records are told from markers and aborted ones', async () => {
    const topic = `groups-${randomUUID()}`;
    const retry = { retries: 60, maxRetryTime: 500 };
    const kafka = new kafkajs.Kafka({
      brokers,
      clientId: 'billing-2',
      logLevel: kafkajs.logLevel.NOTHING,
      connectionTimeout: 20_000,
      retry,
    });
    const reader = new GroupReader(brokers, { clientId: 'reader' });
    const cluster = clusterOf(kafka);
    const admin = kafka.admin();
    const producer = kafka.producer({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 });
    const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100, retry });
    const read = async () => (await reader.read()).groups.find(({ group }) => group === topic);
    const write = async (how: 'commit' | 'abort', end: number) => {
      const transaction = await producer.transaction();
      await transaction.send({
        topic,
        messages: [
          { value: 'a', partition: 0 },
          { value: 'b', partition: 0 },
        ],
      });
      await transaction[how]();
      return eventually(
        `the log ends at ${end}`,
        read,
        (it) => it?.partitions.some(({ log }) => typeof log === 'object' && log.end === end) === true,
      );
    };
    const firstFrom = (position: number) =>
      until('the partition is read', async () => {
        let found: unknown;
        await reader.resolve([{ topic, partition: 0, position, resolve: (it) => (found = it) }]);
        return found;
      });
    try {
      await admin.connect();
      await admin.createTopics({ topics: [{ topic, numPartitions: 2 }], waitForLeaders: false });
      await until('the topic is served', () => admin.fetchTopicOffsets(topic).catch(() => null));
      await Promise.all([producer.connect(), consumer.connect()]);
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve() });
      await write('commit', 3);
      await consumer.commitOffsets([{ topic, partition: 0, offset: '2' }]);
      expect(await write('abort', 6)).toMatchObject({
        phase: 'settled',
        partitions: [
          { topic, partition: 0, committed: 2, log: { start: 0, end: 6 }, owner: { clientId: 'billing-2' } },
          { topic, partition: 1, committed: null, log: { start: 0, end: 0 } },
        ],
      });
      expect(await firstFrom(1)).toEqual({ offset: 1, isRecord: true });
      expect(await firstFrom(2)).toEqual({ offset: 6, isRecord: false });
      await write('commit', 9);
      expect(await firstFrom(2)).toEqual({ offset: 6, isRecord: true });

      // The records of an open transaction lie beyond the end.
      const open = await producer.transaction();
      await open.send({ topic, messages: [{ value: 'c', partition: 0 }] });
      expect((await read())?.partitions[0]?.log).toEqual({ start: 0, end: 9 });
      await open.abort();

      // Many groups at once, and one by one as older brokers want it.
      const offset = 2 ** 32 + 2 ** 31 + 5;
      await consumer.commitOffsets([{ topic, partition: 0, offset: String(offset), metadata: 'm'.repeat(300) }]);
      await cluster.connect();
      await cluster.refreshMetadata();
      const broker = await brokerOf(
        cluster,
        (await cluster.findGroupCoordinatorMetadata({ groupId: topic })).coordinator.nodeId,
      );
      for (const one of [broker, Object.create(broker, { versions: { value: {} } }) as Broker]) {
        const commits = await commitsOf(one, [topic, 'ü'.repeat(100)]);
        expect(Number(commits.get(topic)?.responses[0]?.partitions[0]?.offset)).toBe(offset);
        expect(commits.get('ü'.repeat(100))?.responses).toEqual([]);
      }
    } finally {
      reader.close();
      await Promise.all([admin, producer, consumer, cluster].map((client) => client.disconnect()));
    }
  });
