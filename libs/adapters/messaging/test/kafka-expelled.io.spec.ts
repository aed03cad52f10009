/** A consumer that Kafka has expelled, and whose next join fails, on a real broker named by KAFKA_BROKERS. */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import type { MessageBus } from '@muster/contracts';
import { until } from '@muster/testing';
import { createMessageBus } from '../src/index.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };
const brokers = process.env['KAFKA_BROKERS'] ?? '';
const withBroker = brokers === '' ? describe.skip : describe;
/** The shortest that a broker allows by default. */
const SESSION_MS = 6000;
const LIMIT_MS = 90_000;

let bus: MessageBus | undefined;

afterEach(async () => {
  jest.restoreAllMocks();
  await bus?.close();
});

/** Gives the consumer a member id that the broker refuses, and fails the join that follows. */
async function expel(): Promise<void> {
  const load = createRequire(import.meta.url);
  const { prototype } = load('kafkajs/src/consumer/consumerGroup');
  const failure = new (load('kafkajs').KafkaJSConnectionError)('the broker restarts');
  const join = jest.spyOn(prototype, 'joinAndSync').mockRejectedValueOnce(failure);
  jest.spyOn(prototype, 'heartbeat').mockImplementationOnce(async function (this: { memberId: string }) {
    this.memberId = 'expelled';
  });
  await until('the join fails', () => join.mock.calls.length > 0, LIMIT_MS);
}

withBroker('after a failed join', () => {
  test.each([
    ['records keep coming', true],
    ['no record comes', false],
  ])(
    'a consumer joins its group again while %s, and misses nothing',
    async (_, isBusy) => {
      const own = (bus = createMessageBus(`kafka://${brokers}`, { clientId: 'test', sessionTimeoutMs: SESSION_MS }));
      const name = `expelled-${randomUUID()}`;
      await own.ensureTopics([{ name, partitionCount: 1, cleanup: 'delete', retentionMs: 600_000 }]);
      const [sent, seen] = [new Set<string>(), new Set<string | null>()];
      const send = async (): Promise<void> => {
        const key = String(sent.size);
        sent.add(key);
        await own.publish(name, [{ key, value: Buffer.from('x') }]);
      };
      const reader = await own.subscribe({
        topics: [name],
        group: name,
        from: 'earliest',
        // A commit would be refused, and so make kafkajs join again.
        commits: false,
        onBatch: async ({ records }) => records.forEach(({ key }) => seen.add(key)),
      });
      await reader.ready;
      const firstId = reader.memberId?.();

      await expel();
      const hasJoined = async (): Promise<boolean> => {
        if (isBusy) await send();
        return (reader.memberId?.() ?? firstId) !== firstId;
      };
      await until('it is a member again', hasJoined, LIMIT_MS);
      await send();
      await until('the last record is read', () => seen.has(String(sent.size - 1)), LIMIT_MS);
      expect(seen).toEqual(sent);
    },
    3 * LIMIT_MS,
  );
});
