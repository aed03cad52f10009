/**
 * Runs the same service with each Kafka client on a real broker, and tests what heartbeats say about flows, errors and
 * sends.
 */
import { randomUUID } from 'node:crypto';
import type { Beat } from '@muster/contracts';
import { eventually } from '@muster/testing';
import { Kafka, logLevel } from 'kafkajs';
import { type Preloaded, preloadFixture } from '../testing/preloaded.js';

const { KAFKA_BROKERS, CONFLUENT_KAFKA } = process.env;
const RECORDS = 12;
const KEYS = 4;
const TOPICS = ['orders', 'paid', 'mails', 'images', 'audit'];
const run = preloadFixture();

/**
 * For each order, `handle` sends three records to `paid` and one to `mails`. One order in three logs an error, and one
 * in four catches the error of a record that is too large. A client defines `send` and `sendBatch`.
 */
const SERVICE = `import { once } from 'node:events'; import { createServer } from 'node:http';
  import { createRequire } from 'node:module'; import { setTimeout as pause } from 'node:timers/promises';
  const require = createRequire(import.meta.url), { KAFKA_BROKERS, CONFLUENT_KAFKA, PREFIX } = process.env;
  const brokers = KAFKA_BROKERS.split(','), [orders, paid, mails, images, audit] = ${JSON.stringify(TOPICS)}.map((name) => PREFIX + name);
  const small = () => ({ value: Buffer.from('MARKER') });
  async function handle(number) {
    await pause(2);
    await send(paid, [small(), small()]);
    await sendBatch([{ topic: paid, messages: [small()] }, { topic: mails, messages: [small()] }]);
    if (number % 3 === 0) console.error(new RangeError('no rate'));
    if (number % 4 === 0) await send(images, [{ value: Buffer.alloc(2 ** 21) }]).catch(() => {});
  }`;

const LIKE_KAFKAJS = `const producer = kafka.producer(), atomic = kafka.producer(config({ transactionalId: audit }));
  const consumer = kafka.consumer(config({ groupId: orders, fromBeginning: true }));
  const send = (topic, messages) => producer.send({ topic, messages }), sendBatch = (topicMessages) => producer.sendBatch({ topicMessages });
  await Promise.all([producer.connect(), atomic.connect(), consumer.connect()]);
  await consumer.subscribe(subscription);
  async function sendAudit() {
    const transaction = await atomic.transaction();
    await transaction.send({ topic: audit, messages: [small(), small()] }); await transaction.commit();
  }`;
const EACH_MESSAGE = 'await consumer.run({ eachMessage: ({ message }) => handle(Number(message.value)) });';
const KAFKAJS = `const kafka = new (require('kafkajs').Kafka)({ brokers, logLevel: 0, connectionTimeout: 20000, retry: { retries: 10 } });
  const config = (given) => given, subscription = { topic: orders, fromBeginning: true }; ${LIKE_KAFKAJS}`;
const CONFLUENT = `const kafka = new (require(CONFLUENT_KAFKA).KafkaJS.Kafka)({ kafkaJS: { brokers, logLevel: 0 } });
  const config = (kafkaJS) => ({ kafkaJS }), subscription = { topic: orders }; ${LIKE_KAFKAJS}`;
const PLATFORMATIC = `import { Consumer, Producer } from '@platformatic/kafka'; import { Writable } from 'node:stream';
  const client = { clientId: 'shop', bootstrapBrokers: brokers, retries: 20, retryDelay: 250 };
  const producer = new Producer({ ...client, retries: 0 }), atomic = new Producer({ ...client, idempotent: true, transactionalId: audit });
  const sendBatch = (parts) => producer.send({ messages: parts.flatMap(({ topic, messages }) => messages.map((message) => ({ ...message, topic }))) });
  const send = (topic, messages) => sendBatch([{ topic, messages }]);
  await producer.metadata({ topics: [paid, mails, images] });
  const stream = await new Consumer({ ...client, groupId: orders }).consume({ topics: [orders], mode: 'earliest' });
  async function sendAudit() {
    const transaction = await atomic.beginTransaction();
    await transaction.send({ messages: [small(), small()].map((message) => ({ ...message, topic: audit })) }); await transaction.commit();
  }`;
const NEST = `import { Controller, Module } from '@nestjs/common'; import { NestFactory } from '@nestjs/core';
  import { ClientsModule, EventPattern, Transport } from '@nestjs/microservices'; import { lastValueFrom } from 'rxjs';
  const client = { brokers, logLevel: 0, connectionTimeout: 20000, retry: { retries: 10 } };
  class Root {} class Orders { pay(number) { return handle(number); } }
  EventPattern(orders)(Orders.prototype, 'pay', Object.getOwnPropertyDescriptor(Orders.prototype, 'pay')); Controller()(Orders);
  const bus = ClientsModule.register([{ name: 'bus', transport: Transport.KAFKA, options: { client, producerOnlyMode: true } }]);
  Module({ imports: [bus], controllers: [Orders] })(Root);`;
const NEST_CONSUMER = `${NEST} const options = { client, consumer: { groupId: orders }, subscribe: { fromBeginning: true } };
  const app = await NestFactory.createMicroservice(Root, { transport: Transport.KAFKA, options, logger: false });
  const send = (topic, messages) => Promise.all(messages.map((message) => lastValueFrom(app.get('bus').emit(topic, message))));
  const sendBatch = (parts) => Promise.all(parts.map(({ topic, messages }) => send(topic, messages)));
  const sendAudit = () => send(audit, [small(), small()]);`;

/** The program runs `setup`, listens on a port, and runs `work` once the agent has joined. */
async function start(setup: string, work: string): Promise<{ program: Preloaded; prefix: string }> {
  const prefix = `flows.${randomUUID().replaceAll(/[^a-f]/g, '')}.`;
  const brokers = KAFKA_BROKERS?.split(',') ?? [];
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, connectionTimeout: 20_000, retry: { retries: 10 } });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const topics = TOPICS.map((name) => ({ topic: prefix + name, numPartitions: 1 }));
  await admin.createTopics({ topics, waitForLeaders: false });
  // The test waits for the leaders, because a send to a partition without a leader is repeated and may store records
  // twice.
  for (const { topic } of topics)
    await eventually(`a leader of ${topic}`, () => admin.fetchTopicOffsets(topic).catch(() => null), Boolean);
  await producer.connect();
  const messages = Array.from({ length: RECORDS }, (_, number) => ({
    key: `MARKER-${number % KEYS}`,
    value: String(number + 1),
  }));
  await producer.send({ topic: `${prefix}orders`, messages });
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  const main = `${SERVICE} ${setup}
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1'); process.on('SIGUSR2', () => server.emit('joined'));
    await once(server, 'joined'); ${work}`;
  const program = await run({ 'main.mjs': main }, { env: { KAFKA_BROKERS, CONFLUENT_KAFKA, PREFIX: prefix } });
  await program.joined();
  program.process.signal('SIGUSR2');
  return { program, prefix };
}

/** Adds up the counts of all heartbeats. */
function sumCounts(beats: readonly Beat[], prefix: string): Record<string, number> {
  const sums: Record<string, number> = {};
  const add = (text: string, n: number): void => {
    const key = text.replaceAll(prefix, '');
    sums[key] = (sums[key] ?? 0) + n;
  };
  for (const { flows, errors } of beats.map(({ results }) => results ?? { flows: undefined, errors: undefined })) {
    for (const { of, topic, n } of flows?.inputs ?? []) add(`${of} reads ${topic ?? 'requests'}`, n);
    for (const { of, topic, n } of flows?.outputs ?? []) add(`${of || 'no work'} sends ${topic}`, n);
    for (const { of, withError } of flows?.inputs ?? []) if (withError) add(`${of} reads with an error`, withError);
    for (const { of, topic, afterError } of flows?.outputs ?? [])
      if (afterError) add(`${of} sends ${topic} with an error`, afterError);
    for (const { of, errors: kinds = [] } of errors?.counts ?? [])
      for (const { source, name, n } of kinds) add(`${of} meets ${source} ${name}`, n);
  }
  return sums;
}

async function expectCounts(program: Preloaded, prefix: string, wanted: Record<string, number>): Promise<void> {
  const sum = () => sumCounts(program.coordinator.beats, prefix);
  await eventually(
    JSON.stringify(wanted),
    () => ({ sums: sum(), program: program.process.report() }),
    ({ sums }) => Object.entries(wanted).every(([key, n]) => (sums[key] ?? 0) >= n),
  );
  expect(sum()).toEqual(wanted);
}

const listUnobserved = ({ coordinator }: Preloaded): string =>
  coordinator.beats.findLast(({ environment }) => environment)?.environment?.unobserved ?? '';

const OF_TOPIC = 'handler of topic orders';
const READERS = {
  loop: 'for await (const { value } of stream) await handle(Number(value));',
  listener: "stream.on('data', () => {}).on('data', async ({ value }) => { await handle(Number(value)); });",
  pipe: `stream.on('data', () => {}).pipe(new Writable({ objectMode: true, highWaterMark: 4,
    write({ value }, _, callback) { handle(Number(value)).then(() => callback(), callback); } }));`,
};
const SERVICES = [
  { client: 'kafkajs', setup: KAFKAJS, read: EACH_MESSAGE, handler: OF_TOPIC },
  { client: "NestJS's transport", setup: NEST_CONSUMER, read: 'await app.listen();', handler: 'handler Orders.pay' },
  ...Object.entries(READERS).map(([reader, read]) => ({
    client: `a ${reader} of @platformatic/kafka`,
    setup: PLATFORMATIC,
    read,
    handler: OF_TOPIC,
  })),
  ...(CONFLUENT_KAFKA
    ? [{ client: "Confluent's client", setup: CONFLUENT, read: EACH_MESSAGE, handler: OF_TOPIC }]
    : []),
];

if (!KAFKA_BROKERS) test.todo('heartbeats have the flows of each Kafka client (set KAFKA_BROKERS to run it)');
else {
  test.each(SERVICES)(
    'with $client, consumed records, their clients, sends and errors are attributed to their handler',
    async (service) => {
      const { setup, read, handler } = service;
      const { program, prefix } = await start(setup, `await sendAudit(); ${read}`);
      await expectCounts(program, prefix, {
        [`${handler} reads orders`]: RECORDS,
        [`${handler} sends paid`]: 3 * RECORDS,
        [`${handler} sends mails`]: RECORDS,
        [`${handler} sends images`]: RECORDS / 4,
        // One error is not counted: order 12 logs it beside a failed call, and the report of that call covers it.
        [`${handler} meets log RangeError`]: RECORDS / 3 - 1,
        'no work sends audit': 2,
        // Every third order logs an error, and a send of every fourth fails. That is half of the orders.
        [`${handler} reads with an error`]: RECORDS / 2,
        [`${handler} sends paid with an error`]: (3 * RECORDS) / 2,
        [`${handler} sends mails with an error`]: RECORDS / 2,
        [`${handler} sends images with an error`]: RECORDS / 4,
      });
      const { beats } = program.coordinator;
      const calls = beats.flatMap(({ results }) => results?.calls ?? []).filter(({ to }) => to.startsWith('kafka://'));
      expect(calls.findLast(({ failures }) => failures)?.failures).toMatchObject({
        class: 'remote',
        topic: `${prefix}images`,
      });
      expect(listUnobserved(program)).toBe(setup === CONFLUENT ? "the connections of Confluent's Kafka client" : '');
      await program.beat(({ results }) =>
        results?.durations?.some(({ of, clients }) => of.replace(prefix, '') === handler && clients === KEYS),
      );
      expect(JSON.stringify(beats)).not.toContain('MARKER');
    },
  );

  test('the sends of a `data` listener that is not async are counted, and the report says what is not observed', async () => {
    const read = "stream.on('data', () => void pause(2).then(() => send(paid, [small()])));";
    const { program, prefix } = await start(PLATFORMATIC, read);
    await expectCounts(program, prefix, { [`${OF_TOPIC} reads orders`]: RECORDS, [`${OF_TOPIC} sends paid`]: RECORDS });
    expect(listUnobserved(program)).toContain('errors in work that goes on');
  });

  test("code that runs after a consumer's loop is not attributed to any of the loop's records", async () => {
    const read = 'for await (const { value } of stream) if (Number(value) === 3) break; await send(paid, [small()]);';
    const { program, prefix } = await start(PLATFORMATIC, read);
    await expectCounts(program, prefix, { [`${OF_TOPIC} reads orders`]: 2, 'no work sends paid': 1 });
  });

  test.each([
    ['has registered a client of NestJS', NEST],
    ['has loaded kafkajs', "require('kafkajs');"],
  ])('a service that %s reports its input before it has a producer', async (_, setup) => {
    const { program, prefix } = await start(setup, 'await fetch(`http://127.0.0.1:${server.address().port}/cart`);');
    await program.beat(({ results }) => results?.flows);
    expect(Object.entries(sumCounts(program.coordinator.beats, prefix))).toEqual([
      [expect.stringMatching(/^GET .* reads requests$/), 1],
    ]);
  });

  if (!CONFLUENT_KAFKA) test.todo("heartbeats have the flows of Confluent's client (set CONFLUENT_KAFKA to run it)");
  else
    test("the records of Confluent's node-rdkafka interface are counted, and the report says what is not observed", async () => {
      const setup = `const { Producer, KafkaConsumer } = require(CONFLUENT_KAFKA), config = { 'bootstrap.servers': KAFKA_BROKERS };
        const producer = new Producer(config), consumer = new KafkaConsumer({ ...config, 'group.id': orders }, { 'auto.offset.reset': 'earliest' });
        await Promise.all([producer, consumer].map((client) => once(client.connect(), 'ready')));`;
      const read =
        "consumer.on('data', ({ value }) => producer.produce(paid, null, value)).subscribe([orders]).consume();";
      const { program, prefix } = await start(setup, read);
      await expectCounts(program, prefix, { 'no work sends paid': RECORDS });
      expect(listUnobserved(program)).toMatch(/node-rdkafka interface.*produce\(\)/);
    });
}
