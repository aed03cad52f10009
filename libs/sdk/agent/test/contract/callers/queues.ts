/** Queues and topics. Their caller sees the state of a job, a reply, a dead letter or a committed offset. */
import { type Ending, FAILED, type Subject, SUCCEEDED } from './subject.js';

const RETRIED: Ending = { ...FAILED, isRetried: true };
const jobs = { result: SUCCEEDED, thrown: FAILED, unencodable: FAILED, sandboxed: FAILED, stalled: FAILED };
const PROCESSORS = `import { execFile } from 'node:child_process'; import { writeFileSync } from 'node:fs';
  const processors = { result: async () => 'tea', thrown: async () => bug(), unencodable: async () => UNENCODABLE,
    sandboxed: process.cwd() + '/sandboxed.cjs' };
  writeFileSync(processors.sandboxed, "module.exports = () => process.kill(process.pid, 'SIGKILL');");
  // Another worker, without the agent, takes the jobs of the queue \`stalled\` and is killed.
  const afterKilledWorker = (source) => once(execFile(process.execPath, ['-e', \`let count = 0;
    const take = () => new Promise(() => ++count === \${TIMES} && process.kill(process.pid, 'SIGKILL')); \${source}\`],
    { env: { BROKER, UNIQUE } }), 'exit');`;

const BULLMQ = `const options = { connection: { url: process.env.BROKER }, prefix: process.env.UNIQUE,
  concurrency: 3, lockDuration: 5000, stalledInterval: 1000, maxStalledCount: 0 };`;
const BULL = `const open = (name) => new (require('bull'))(name, process.env.BROKER, { prefix: process.env.UNIQUE,
  settings: { lockDuration: 5000, stalledInterval: 1000, maxStalledCount: 0 } });`;
const byState = (add: string): string => `async function ask(ending) {
    const job = await ${add};
    for (;; await pause(200)) {
      const verdict = { completed: 'succeeded', failed: 'failed' }[await job.getState()];
      if (verdict) return verdict;
    }
  }`;

/** The server makes the topics, so that it can subscribe to them. */
const KAFKA = `import { Kafka } from 'kafkajs';
  const kafka = new Kafka({ brokers: [BROKER], logLevel: 0, connectionTimeout: 20_000, retry: { retries: 10 } }), admin = kafka.admin();
  await admin.connect();
  const createTopics = (names) => admin.createTopics({ topics: names.map((name) => ({ topic: UNIQUE + name })) });`;
const kafkaCaller = `${KAFKA} const producer = kafka.producer();
  await producer.connect();
  async function ask(ending) {
    const topic = UNIQUE + ending, [{ baseOffset }] = await producer.send({ topic, messages: [{ value: 'tea' }] });
    for (const untilMs = Date.now() + 20_000; Date.now() < untilMs; await pause(500)) {
      const [{ partitions }] = await admin.fetchOffsets({ groupId: topic, topics: [topic] });
      if (Number(partitions[0].offset) > Number(baseOffset)) return 'succeeded';
    }
    return 'failed';
  }`;

export const QUEUES: Subject[] = [
  {
    title: 'BullMQ',
    hooks: ['bullmq'],
    broker: 'redis',
    server: `import { Worker } from 'bullmq'; ${BULLMQ} ${PROCESSORS}
      const work = (name, processor) => new Worker(name, processor, options).on('error', () => {});
      for (const [name, processor] of Object.entries(processors)) work(name, processor);
      work('limit', () => pause(60_000, {}, { signal: AbortSignal.timeout(100) }));
      afterKilledWorker(${JSON.stringify(`${BULLMQ} new (require('bullmq').Worker)('stalled', take, options);`)})
        .then(() => work('stalled', processors.result));`,
    caller: `import { Queue } from 'bullmq'; ${BULLMQ} ${byState("new Queue(ending, options).add('job', {})")}`,
    endings: { ...jobs, limit: FAILED },
  },
  {
    title: 'Bull',
    hooks: ['bull'],
    broker: 'redis',
    server: `${BULL} ${PROCESSORS}
      for (const [name, processor] of Object.entries(processors)) open(name).process(processor);
      open('limit').process(() => pause(400));
      afterKilledWorker(${JSON.stringify(`${BULL} open('stalled').process(3, take);`)})
        .then(() => open('stalled').process(processors.result));`,
    caller: `${BULL} ${byState("open(ending).add({}, ending === 'limit' ? { timeout: 100 } : {})")}`,
    endings: { ...jobs, limit: FAILED },
  },
  {
    title: 'amqplib',
    hooks: ['amqplib'],
    broker: 'rabbitmq',
    server: `import amqp from 'amqplib';
      const channel = await (await amqp.connect(BROKER)).createChannel();
      const handlers = { result: () => 'tea', thrown: bug, late: () => pause(100).then(bug), unencodable: () => UNENCODABLE,
        limit: () => pause(60_000, {}, { signal: AbortSignal.timeout(100) }), killed: die, unawaited: () => pause(100).then(bug) };
      const reply = ({ properties }, value) => channel.sendToQueue(properties.replyTo, Buffer.from(JSON.stringify(value)));
      for (const [name, handle] of Object.entries(handlers)) {
        await channel.assertQueue(name);
        const noAck = name === 'unawaited';
        await channel.consume(name, noAck ? (message) => handle().catch(() => reply(message, 'error')) : async (message) => {
          try { reply(message, await handle()); channel.ack(message); } catch { reply(message, 'error'); channel.nack(message, false, false); }
        }, { noAck });
      }`,
    caller: `import amqp from 'amqplib';
      const channel = await (await amqp.connect(BROKER)).createChannel();
      async function ask(ending) {
        const { queue: replyTo } = await channel.assertQueue('', { exclusive: true });
        channel.sendToQueue(ending, Buffer.from('tea'), { replyTo });
        const reply = new Promise((resolve) => channel.consume(replyTo, ({ content }) => resolve(String(content)), { noAck: true }));
        return await Promise.race([reply, pause(15_000)]) === '"tea"' ? 'succeeded' : 'failed';
      }`,
    endings: {
      result: SUCCEEDED,
      thrown: FAILED,
      late: FAILED,
      unencodable: FAILED,
      limit: FAILED,
      unawaited: { ...FAILED, isUnseen: true },
    },
    dies: true,
  },
  {
    title: 'kafkajs',
    hooks: ['kafkajs'],
    broker: 'kafka',
    server: `${KAFKA}
      const runs = {
        result: { eachMessage: async () => {} },
        thrown: { eachMessage: async () => bug() },
        late: { eachBatch: () => pause(100).then(bug) },
        limit: { eachMessage: () => pause(60_000, {}, { signal: AbortSignal.timeout(100) }) },
        unresolved: { eachBatchAutoResolve: false, eachBatch: () => pause(500) },
        killed: { eachMessage: die },
      };
      await createTopics(Object.keys(runs));
      await Promise.all(Object.entries(runs).map(async ([name, run]) => {
        const consumer = kafka.consumer({ groupId: UNIQUE + name, maxWaitTimeInMs: 500 });
        await consumer.subscribe({ topic: UNIQUE + name, fromBeginning: true });
        await consumer.run(run);
      }));`,
    caller: kafkaCaller,
    endings: {
      result: SUCCEEDED,
      thrown: RETRIED,
      late: RETRIED,
      limit: RETRIED,
      unresolved: { ...RETRIED, isUnseen: true },
    },
    dies: true,
  },
  {
    title: '@platformatic/kafka',
    hooks: ['@platformatic/kafka'],
    broker: 'kafka',
    server: `${KAFKA} import { Consumer } from '@platformatic/kafka';
      process.on('unhandledRejection', () => {});
      const commit = (record) => record.commit();
      const readers = {
        result: async (stream) => { for await (const record of stream) await commit(record); },
        thrown: (stream) => stream.on('data', async () => bug()),
        late: (stream) => stream.on('data', async () => { await pause(100); bug(); }),
        looped: async (stream) => { for await (const _ of stream) bug(); },
        killed: (stream) => stream.on('data', async () => { await die(); }),
      };
      await createTopics(Object.keys(readers));
      await Promise.all(Object.entries(readers).map(async ([name, read]) => {
        const consumer = new Consumer({ clientId: 'shop', groupId: UNIQUE + name, bootstrapBrokers: [BROKER], retries: 20 });
        void read(await consumer.consume({ topics: [UNIQUE + name], mode: 'earliest', autocommit: false, maxWaitTime: 500 }));
      }));`,
    caller: kafkaCaller,
    endings: { result: SUCCEEDED, thrown: FAILED, late: FAILED, looped: { ...RETRIED, isUnseen: true } },
    dies: true,
  },
];
