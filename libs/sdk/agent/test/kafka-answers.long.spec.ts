/**
 * What heartbeats say of Kafka's answers to sends, on real brokers. Each client keeps its own retries and time limits.
 * @minutes 3
 */
import type { Failures } from '@muster/contracts';
import {
  type ClusterBroker,
  KafkaCluster,
  SECURED_USERS,
  type SecuredKafka,
  startSecuredKafka,
} from '@muster/test-servers';
import { eventually } from '@muster/testing';
import kafkajs, { type AclEntry, type Admin, type ITopicConfig } from 'kafkajs';
import { type Preloaded, preloadFixture } from '../testing/preloaded.js';

const LONG_MS = 240_000;
const run = preloadFixture();

/** Each client defines `send`. The variable `login` holds the settings for a broker that asks for one. */
const CLIENTS = {
  kafkajs: `const producer = new (require('kafkajs').Kafka)({ brokers, logLevel: 0, ...(login && { ssl: true, sasl: { ...login, mechanism: 'plain' } }) }).producer();
    await producer.connect();
    const send = (topic, value) => producer.send({ topic, messages: [{ value }] });`,
  NestJS: `import { ClientKafka } from '@nestjs/microservices'; import { lastValueFrom } from 'rxjs';
    const client = new ClientKafka({ producerOnlyMode: true, client: { brokers, logLevel: 0, ...(login && { ssl: true, sasl: { ...login, mechanism: 'plain' } }) } });
    await client.connect();
    const send = (topic, value) => lastValueFrom(client.emit(topic, { value }));`,
  platformatic: `import { Producer } from '@platformatic/kafka'; // By default it waits only for the leader.
    const producer = new Producer({ clientId: 'shop', bootstrapBrokers: brokers, ...(login && { tls: {}, sasl: { ...login, mechanism: 'PLAIN' } }) });
    const send = (topic, value) => producer.send({ acks: -1, messages: [{ topic, value }] });`,
};

/** Each of these programs reads the topic `read`, and keeps running after its consumer has ended. */
const READERS = [
  `const consumer = new (require('kafkajs').Kafka)({ brokers, logLevel: 0, ssl: true, sasl: { ...login, mechanism: 'plain' } }).consumer({ groupId: 'first' });
    await consumer.subscribe({ topic: 'read' });
    await consumer.run({ eachMessage: async () => {} });`,
  `import { Consumer } from '@platformatic/kafka';
    const consumer = new Consumer({ clientId: 'shop', groupId: 'second', bootstrapBrokers: brokers, tls: {}, sasl: { ...login, mechanism: 'PLAIN' } });
    (await consumer.consume({ topics: ['read'] })).on('data', () => {}).on('error', () => {});`,
];

/** Starts one program for each client. One send in six goes to `topic`, and the others go to `well`. */
async function startSenders(broker: string, topic: string, env: NodeJS.ProcessEnv = {}): Promise<Preloaded[]> {
  const programs: Preloaded[] = [];
  for (const client of Object.values(CLIENTS)) {
    const main = `import { createServer } from 'node:http'; import { createRequire } from 'node:module';
      const require = createRequire(import.meta.url), brokers = ['${broker}'], login = JSON.parse(process.env.LOGIN ?? 'null');
      ${client}
      createServer().listen(0, '127.0.0.1');
      setInterval(() => send('well', Buffer.from('a')).catch(() => {}), 100);
      process.on('SIGUSR2', () => setInterval(() => send('${topic}', Buffer.alloc(500)).catch(() => {}), 500));`;
    const program = await run({ 'main.mjs': main }, { env });
    await program.beat(({ results }) => results?.calls?.some(({ to, n }) => to.startsWith('kafka:') && n > 5));
    programs.push(program);
  }
  for (const program of programs) program.process.signal('SIGUSR2');
  return programs;
}

const findFailures = ({ coordinator }: Preloaded): Failures | undefined =>
  coordinator.beats.at(-1)?.results?.calls?.find(({ to }) => to.startsWith('kafka:'))?.failures;

/** Waits until each program reports a streak that is long enough for a problem. */
async function expectStreaks(programs: readonly Preloaded[], wanted: Partial<Failures>): Promise<void> {
  for (const program of programs) {
    const isLasting = (seen: Failures | undefined): boolean =>
      seen !== undefined && seen.code === wanted.code && seen.streak >= 5 && seen.streakMs - seen.lastMs >= 4000;
    expect(await eventually(JSON.stringify(wanted), () => findFailures(program), isLasting)).toMatchObject(wanted);
  }
}

async function expectRecovery(programs: readonly Preloaded[]): Promise<void> {
  const readStreaks = (): number[] => programs.map((program) => findFailures(program)?.streak ?? 0);
  await eventually('the streaks end', readStreaks, (streaks) => streaks.every((streak) => streak === 0));
}

async function withAdmin<T>(broker: string, use: (admin: Admin) => Promise<T>): Promise<T> {
  const admin = new kafkajs.Kafka({
    brokers: [broker],
    logLevel: 0,
    connectionTimeout: 20_000,
    retry: { retries: 10 },
  }).admin();
  try {
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

const createTopics = (broker: string, topics: ITopicConfig[]): Promise<boolean> =>
  withAdmin(broker, (admin) => admin.createTopics({ topics, waitForLeaders: false }));

describe('on one broker with access control', () => {
  let kafka: SecuredKafka;

  const rightOn = (resourceType: number, resourceName: string, operation: number): AclEntry => ({
    resourceType,
    resourceName,
    resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
    principal: 'User:member',
    host: '*',
    operation,
    permissionType: kafkajs.AclPermissionTypes.ALLOW,
  });

  const allowWrites = (topic: string): Promise<boolean> => {
    const acl = [rightOn(kafkajs.AclResourceTypes.TOPIC, topic, kafkajs.AclOperationTypes.WRITE)];
    return withAdmin(kafka.url, (admin) => admin.createAcls({ acl }));
  };

  beforeAll(async () => {
    const started = await startSecuredKafka({ env: process.env }, { 'auto.create.topics.enable': 'false' });
    if ('reason' in started) throw new Error(started.reason);
    kafka = started;
    const small = { topic: 'small', configEntries: [{ name: 'max.message.bytes', value: '200' }] };
    const compacted = { topic: 'compacted', configEntries: [{ name: 'cleanup.policy', value: 'compact' }] };
    await createTopics(kafka.url, [{ topic: 'well' }, { topic: 'private' }, small, compacted]);
    await allowWrites('well');
  }, LONG_MS);
  afterAll(() => kafka.stop(), LONG_MS);

  test(
    'heartbeats name a missing topic until that topic is created',
    async () => {
      const programs = await startSenders(kafka.url, 'missing');
      await expectStreaks(programs, { class: 'remote', code: 'UNKNOWN_TOPIC_OR_PARTITION', topic: 'missing' });
      await createTopics(kafka.url, [{ topic: 'missing' }]);
      await expectRecovery(programs);
    },
    LONG_MS,
  );

  test(
    'heartbeats name a topic that the client may not write to, until it gets that right',
    async () => {
      const LOGIN = JSON.stringify({ username: 'member', password: SECURED_USERS['member'] });
      const programs = await startSenders(kafka.saslUrl, 'private', {
        LOGIN,
        NODE_EXTRA_CA_CERTS: kafka.authority.caFile,
      });
      await expectStreaks(programs, { class: 'remote', code: 'TOPIC_AUTHORIZATION_FAILED', topic: 'private' });
      await allowWrites('private');
      await expectRecovery(programs);
    },
    LONG_MS,
  );

  test(
    'heartbeats name a topic whose records are too large',
    async () => {
      await expectStreaks(await startSenders(kafka.url, 'small'), { code: 'MESSAGE_TOO_LARGE', topic: 'small' });
    },
    LONG_MS,
  );

  test(
    'the report of a crash on an oversized reply names the topic and the handler',
    async () => {
      await createTopics(kafka.url, [{ topic: 'asked' }]);
      const main = `const kafka = new (require('kafkajs').Kafka)({ brokers: ['${kafka.url}'], logLevel: 0 });
        const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'reports' })];
        const reply = () => producer.send({ topic: 'small', messages: [{ value: Buffer.alloc(500) }] });
        (async () => {
          await producer.connect();
          await producer.send({ topic: 'asked', messages: [{ value: 'a' }] });
          await consumer.subscribe({ topic: 'asked', fromBeginning: true });
          await consumer.run({ eachMessage: async () => void setImmediate(reply) });
        })();`;
      const { coordinator } = await run({ 'main.cjs': main });
      const [ending] = await eventually(
        'its exit report',
        () => coordinator.exits,
        ({ length }) => length > 0,
        60_000,
      );
      expect(ending).toMatchObject({ cause: 'rejection', topic: 'small', sentBy: 'handler of topic asked' });
    },
    LONG_MS,
  );

  test(
    'heartbeats name a compacted topic that is sent records without a key',
    async () => {
      const programs = await startSenders(kafka.url, 'compacted');
      await expectStreaks(programs, { class: 'remote', code: 'INVALID_RECORD', topic: 'compacted', isRefusal: true });
    },
    LONG_MS,
  );

  test(
    'a consumer that loses the right to read its topic reports that',
    async () => {
      const { TOPIC, GROUP } = kafkajs.AclResourceTypes;
      const { READ, DESCRIBE } = kafkajs.AclOperationTypes;
      await createTopics(kafka.url, [{ topic: 'read' }]);
      const toRead = rightOn(TOPIC, 'read', READ);
      const acl = [toRead, rightOn(TOPIC, 'read', DESCRIBE), rightOn(GROUP, '*', READ)];
      await withAdmin(kafka.url, (admin) => admin.createAcls({ acl }));
      const env = {
        LOGIN: JSON.stringify({ username: 'member', password: SECURED_USERS['member'] }),
        NODE_EXTRA_CA_CERTS: kafka.authority.caFile,
      };
      const programs: Preloaded[] = [];
      for (const reader of READERS) {
        const main = `import { createServer } from 'node:http'; import { createRequire } from 'node:module';
          const require = createRequire(import.meta.url), brokers = ['${kafka.saslUrl}'], login = JSON.parse(process.env.LOGIN);
          createServer().listen(0, '127.0.0.1');
          ${reader}`;
        const program = await run({ 'main.mjs': main }, { env });
        await program.beat(({ vitals }) => vitals.checks?.some(({ name }) => name.startsWith('consumes:')));
        programs.push(program);
      }
      await withAdmin(kafka.url, (admin) => admin.deleteAcls({ filters: [toRead] }));
      for (const program of programs) {
        const { vitals } = await program.beat((beat) => beat.vitals.checks?.some(({ ok }) => !ok));
        expect(vitals.checks?.find(({ ok }) => !ok)?.verdict).toMatchObject({
          kind: 'refused',
          code: 'TOPIC_AUTHORIZATION_FAILED',
          topic: expect.stringMatching(/^read/),
        });
      }
    },
    LONG_MS,
  );
});

describe('on three brokers, of which the third is frozen and then stopped', () => {
  let kafka: KafkaCluster;
  let first: ClusterBroker;
  let third: ClusterBroker;

  const place = (topic: string, replicas: number[]): ITopicConfig => ({
    topic,
    replicaAssignment: [{ partition: 0, replicas }],
    configEntries: [{ name: 'min.insync.replicas', value: String(replicas.length) }],
  });

  beforeAll(async () => {
    kafka = await KafkaCluster.prepare(process.env);
    const [, second] = ([first, , third] = kafka.brokers as [ClusterBroker, ClusterBroker, ClusterBroker]);
    // The third broker starts last, so that it is not the active controller.
    await Promise.all([first.start(), second.start()]);
    await third.start();
    await createTopics(first.url, [place('well', [1]), place('lone', [3]), place('pair', [1, 3])]);
  }, LONG_MS);
  afterAll(() => kafka.stop(), LONG_MS);

  test(
    'heartbeats name the frozen broker',
    async () => {
      const programs = await startSenders(first.url, 'lone');
      const readStored = () => withAdmin(first.url, (admin) => admin.fetchTopicOffsets('lone')).catch(() => []);
      await eventually('all programs send to it', readStored, ([offsets]) => Number(offsets?.high) >= 12);
      third.freeze();
      for (const program of programs) {
        const { results } = await program.beat((beat) => beat.results?.calls?.some(({ failures }) => failures?.broker));
        expect(results?.calls?.[0]?.failures).toMatchObject({
          code: 'broker-silent',
          broker: third.url,
          topic: 'lone',
        });
      }
    },
    LONG_MS,
  );

  test.each([
    ['lone', 'LEADER_NOT_AVAILABLE'],
    ['pair', 'NOT_ENOUGH_REPLICAS'],
  ])(
    'a client that has never connected to the third broker names the topic %s with %s',
    async (topic, code) => {
      await third.end('SIGKILL');
      const describePair = () => withAdmin(first.url, (admin) => admin.fetchTopicMetadata({ topics: ['pair'] }));
      await eventually(
        'Kafka has dropped it',
        describePair,
        ({ topics }) => topics[0]?.partitions[0]?.isr.length === 1,
      );
      await expectStreaks(await startSenders(first.url, topic), { code, topic });
    },
    LONG_MS,
  );
});
