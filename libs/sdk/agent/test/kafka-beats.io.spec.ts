/** Tests the option `heartbeat.kafka` on the real broker that KAFKA_BROKERS names. */
import { randomUUID } from 'node:crypto';
import { type Beat, decodeBeat, HEARTBEATS_TOPIC } from '@muster/contracts';
import { partitionOf } from '@muster/messaging';
import { until } from '@muster/testing';
import { Kafka, logLevel } from 'kafkajs';
import { Agent, type KafkaBeatOptions } from '../src/index.js';

const PARTITIONS = 5;
const brokers = (process.env['KAFKA_BROKERS'] ?? '').split(',').filter((one) => one !== '');
const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

function agentOn(kafka: KafkaBeatOptions, coordinators: readonly string[] = []) {
  const lines: string[] = [];
  const note = ({ reason }: { reason?: unknown }, text: string): void =>
    void lines.push(typeof reason === 'string' && reason !== '' ? `${text} (${reason})` : text);
  const agent = new Agent({
    nodeId: 'billing-1',
    service: 'billing',
    coordinators,
    probe: false,
    heartbeat: { intervalMs: 200, kafka },
    logger: { debug: () => {}, info: note, warn: note, error: note },
  });
  closers.push(() => agent.stop());
  return { agent, lines };
}

async function topicWith(prefix: string) {
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const [admin, consumer] = [kafka.admin(), kafka.consumer({ groupId: prefix, maxWaitTimeInMs: 100 })];
  closers.push(() => Promise.all([admin.disconnect(), consumer.disconnect()]));
  const topic = prefix + HEARTBEATS_TOPIC.name;
  await admin.createTopics({ topics: [{ topic, numPartitions: PARTITIONS }], waitForLeaders: false });
  await until('the topic has leaders', () => admin.fetchTopicOffsets(topic).catch(() => null));
  const seen: { readonly partition: number; readonly beat: Beat }[] = [];
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      const decoded = decodeBeat(message.value ?? Buffer.alloc(0));
      if (decoded.kind === 'ok') seen.push({ partition, beat: decoded.value });
    },
  });
  return seen;
}

test.each([[{}], [{ brokers: [] }], [{ brokers: 'kafka:9092' }], [{ brokers: ['a:9092,b:9092'] }], [null]])(
  'the option %j is refused with an error that shows the right form',
  (kafka) => {
    expect(() => agentOn(kafka as KafkaBeatOptions)).toThrow("write it as { brokers: ['10.0.0.5:9092'");
  },
);

(brokers.length === 0 ? describe.skip : describe)('on Kafka', () => {
  test('heartbeats and the leave go to the partition where coordinators expect them, even if the first broker is down', async () => {
    const prefix = `${randomUUID()}.`;
    const seen = await topicWith(prefix);
    const { agent } = agentOn({ brokers: ['127.0.0.1:1', ...brokers], prefix });
    await agent.start();
    await until('it is admitted', () => agent.isAdmitted);
    await agent.leave();
    await until('its last beat is read', () => seen.at(-1)?.beat.state === 'left');
    expect(new Set(seen.map(({ beat }) => beat.state))).toEqual(new Set(['running', 'leaving', 'left']));
    expect(new Set(seen.map(({ partition }) => partition))).toEqual(new Set([partitionOf('billing-1', PARTITIONS)]));
  });

  test('a log-in is not sent to a broker without TLS, and the warning names the option', async () => {
    const { agent, lines } = agentOn({
      brokers,
      sasl: { mechanism: 'plain', username: 'billing', password: 'secret' },
    });
    await agent.start();
    await until('it warns', () => lines.some((line) => line.startsWith('Kafka takes no heartbeats')));
    expect(lines.join()).toContain('set heartbeat.kafka.ssl to false');
  });

  test('an agent whose coordinators have not confirmed the topics sends nothing there', async () => {
    const prefix = `${randomUUID()}.`;
    const seen = await topicWith(prefix);
    const { agent, lines } = agentOn({ brokers, prefix }, ['http://127.0.0.1:1']);
    await agent.start();
    await until('it says why', () => lines.some((line) => line.includes('no coordinator has confirmed')));
    expect(seen).toEqual([]);
  });

  test('a missing heartbeat topic is logged once and not created, and heartbeats flow once the topic exists', async () => {
    const prefix = `${randomUUID()}.`;
    const { agent, lines } = agentOn({ brokers, prefix });
    const warnings = () => lines.filter((line) => line.startsWith('Kafka takes no heartbeats'));
    await agent.start();
    await until('it warns', () => warnings().length > 0);
    const seen = await topicWith(prefix);
    await until('beats flow', () => seen.length > 0 && lines.includes('Kafka takes heartbeats again'));
    expect(warnings()).toEqual([expect.stringContaining(prefix + HEARTBEATS_TOPIC.name)]);
  });
});
