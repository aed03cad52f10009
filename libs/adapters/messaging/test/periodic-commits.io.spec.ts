/** With `commits: 'periodic'`, a group's offset reaches the end of the topic although no further record comes. */
import { randomUUID } from 'node:crypto';
import { HEARTBEATS_TOPIC, type MessageBus } from '@muster/contracts';
import { until } from '@muster/testing';
import kafkajs from 'kafkajs';
import { RecordStore } from '../src/embedded/record-store.js';
import { createMessageBus } from '../src/index.js';
import { embeddedFixture } from '../testing/embedded-fixture.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };
const brokers = process.env['KAFKA_BROKERS'] ?? '';
const name = `periodic-${randomUUID()}`;

/** Resolves with the number of records that were handled. Each is larger than a fetch. */
async function readUntilCommitted(bus: MessageBus, committed: () => Promise<unknown>): Promise<number> {
  let handled = 0;
  try {
    await bus.ensureTopics([{ ...HEARTBEATS_TOPIC, name, partitionCount: 1 }]);
    for (const key of ['a', 'b', 'c']) await bus.publish(name, [{ key, value: new Uint8Array(2000) }]);
    await bus.subscribe({
      topics: [name],
      group: name,
      from: 'earliest',
      positions: async () => new Map(),
      commits: 'periodic',
      fetchBytesMax: 1000,
      // Coordinators read like this. The records are far fewer than a broker gathers, and must arrive all the same.
      gatherMs: 80,
      onBatch: async ({ records }) => void (handled += records.length),
    });
    await until('offset 3 is committed', async () => Number(await committed()) === 3);
    return handled;
  } finally {
    await bus.close();
  }
}

test('the embedded bus commits the last position', async () => {
  const commit = jest.spyOn(RecordStore.prototype, 'commit');
  const fixture = await embeddedFixture();
  const reading = readUntilCommitted(fixture.connect({ clientId: name }), async () => commit.mock.lastCall?.[2]);
  try {
    expect(await reading).toBe(3);
  } finally {
    await fixture.close();
  }
}, 60_000);

if (brokers === '') test.todo('Kafka commits the last position (set KAFKA_BROKERS=host:port to run it)');
else
  test('Kafka commits the last position', async () => {
    const logLevel = kafkajs.logLevel.NOTHING;
    const admin = new kafkajs.Kafka({ brokers: brokers.split(','), logLevel, connectionTimeout: 20_000 }).admin();
    await admin.connect();
    const reading = readUntilCommitted(createMessageBus(`kafka://${brokers}`, { clientId: name }), async () => {
      const [topic] = await admin.fetchOffsets({ groupId: name, topics: [name] }).catch(() => []);
      return topic?.partitions[0]?.offset;
    });
    try {
      expect(await reading).toBe(3);
    } finally {
      await admin.disconnect();
    }
  }, 60_000);
