/** Tests what heartbeats say about calls, with real drivers and servers in separate processes. */
import type { Beat } from '@muster/contracts';
import { freePort, until } from '@muster/testing';
import { programFixture } from '../testing/programs.js';

const run = programFixture();
const STARTED = "const { Agent } = await import('@muster/agent'); await new Agent(options).start();";
const TOOLS = `import { once } from 'node:events'; import { createRequire } from 'node:module';
  const require = createRequire(import.meta.url), { env } = process;
  const repeat = async (work) => { for (;;) { await work().catch(() => {}); await new Promise((go) => setTimeout(go, 100)); } };
  const serve = async (handler) => { const server = require('node:http').createServer(handler).listen(0, '127.0.0.1');
    await once(server, 'listening'); return 'http://127.0.0.1:' + server.address().port; };`;
const callsOf = ({ results }: Beat) => results?.calls ?? [];
const callTo = (beat: Beat, scheme: string) => callsOf(beat).find(({ to }) => to.startsWith(`${scheme}:`));
const linesOf = (beat: Beat) =>
  callsOf(beat)
    .map(({ to, failures }) => `${to.split(':')[0]} ${failures?.code ?? 'ok'}`)
    .sort();
const hasServers = ['DATABASE_URL', 'REDIS_URL', 'KAFKA_BROKERS'].every((name) => process.env[name]);

test.each([
  ['fetch', 'fetch(url, { signal: AbortSignal.timeout(ms) }).then((answer) => answer.text())'],
  ['axios', "require('axios').get(url, { timeout: ms, proxy: false })"],
])(
  'calls made with %s count as failed for an error status, a refused connection or a timeout, but not for a 404',
  async (_, call) => {
    const program = await run(`${TOOLS} options.worker = false; options.countRequests = false; ${STARTED}
    const ask = (base, ms = 60000) => repeat((url = base + '/pay?card=MARKER') => ${call});
    for (const status of [404, 503]) ask(await serve((_, response) => response.writeHead(status).end('MARKER')));
    ask(await serve(() => {}), 1200);
    ask('http://127.0.0.1:${await freePort()}');
    const collector = await serve((_, response) => response.end());
    repeat(() => fetch(collector + '/v1/traces'));`);
    const beat = await program.beat((one) => callsOf(one).filter(({ n }) => n > 0).length >= 4);
    expect(
      linesOf(beat)
        .map((line) => line.replace('ECONNABORTED', 'timeout'))
        .sort(),
    ).toEqual(['http 503', 'http ECONNREFUSED', 'http ok', 'http timeout']);
    expect(JSON.stringify(beat)).not.toContain('MARKER');
  },
);

test("gRPC, Muster's client and the connections of an unknown driver are counted", async () => {
  const closed = await freePort();
  const program = await run(`${TOOLS} import grpc from '@grpc/grpc-js'; import { Muster } from '@muster/client';
    const same = (bytes) => bytes, server = new grpc.Server();
    server.register('/a/b', (_, answer) => answer({ code: 13, details: 'no stock' }), same, same, 'unary');
    const port = await new Promise((go) => server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_, port) => go(port)));
    const client = new grpc.Client('localhost:' + port, grpc.credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
    ${STARTED}
    repeat(() => new Promise((go) => client.makeUnaryRequest('/a/b', same, same, Buffer.from('x'), go)));
    repeat(() => once(require('node:tls').connect(${closed}, '127.0.0.1'), 'close'));
    const muster = new Muster({ coordinators: options.coordinators, waitMs: 0, logger: false });
    repeat(() => muster.service('billing').fetch('/'));`);
  const beat = await program.beat((one) => callsOf(one).filter(({ failures }) => failures).length >= 3);
  expect(linesOf(beat)).toEqual(['grpc INTERNAL', 'muster VIEW_UNKNOWN', 'tcp ECONNREFUSED']);
});

test('an answer beyond the size limit of gRPC fails its call, and a request beyond it does not', async () => {
  const program = await run(`${TOOLS} import grpc from '@grpc/grpc-js';
    const same = (bytes) => bytes, large = Buffer.alloc(5_000_000);
    const clientOf = async (reply) => {
      const server = new grpc.Server();
      server.register('/a/b', (_, answer) => answer(null, reply), same, same, 'unary');
      const port = await new Promise((go) => server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_, port) => go(port)));
      return new grpc.Client('127.0.0.1:' + port, grpc.credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
    };
    const [refusing, answering] = [await clientOf(Buffer.from('x')), await clientOf(large)];
    const call = (client, request) => new Promise((go) => client.makeUnaryRequest('/a/b', same, same, request, go));
    ${STARTED}
    repeat(() => call(refusing, large).then(() => call(answering, Buffer.from('x'))));`);
  const beat = await program.beat((one) => callsOf(one).some(({ failures }) => failures));
  expect(callsOf(beat).flatMap(({ failures }) => failures?.error ?? [])).toEqual([
    expect.stringContaining('larger than max (5000000 bytes vs 4194304 bytes)'),
  ]);
});

test.each([
  ['a socket', "require('node:net').connect(port, '127.0.0.1')"],
  ['a request', "require('node:http').get('http://127.0.0.1:' + port)"],
  ['pg', "new (require('pg').Client)({ host: '127.0.0.1', port }).connect()"],
  ['ioredis', "new (require('ioredis'))(port, '127.0.0.1', { maxRetriesPerRequest: 0 }).get('a')"],
])('an error of %s that nobody handles still ends the process', async (_, call) => {
  const { process } = await run(`${TOOLS} ${STARTED} const port = ${await freePort()}; ${call};`);
  await until('the end', () => process.hasEnded);
  expect([process.child.exitCode, process.output]).toEqual([1, expect.stringContaining('ECONNREFUSED')]);
});

test('Kafka brokers that have never answered are reported as one target', async () => {
  const brokers = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const program = await run(`${TOOLS} ${STARTED}
    const admin = new (require('kafkajs').Kafka)({ brokers: ${JSON.stringify(brokers)}, logLevel: 0 }).admin();
    repeat(() => admin.connect());`);
  const beat = await program.beat((one) => callsOf(one).some(({ failures }) => (failures?.streak ?? 0) > 1));
  expect(linesOf(beat)).toEqual(['kafka ECONNREFUSED']);
});

test('routes of Express and Fastify are reported with their pattern and error, without any change to the application', async () => {
  const program = await run(`${TOOLS} import express from 'express'; import fastify from 'fastify'; ${STARTED}
    const fail = async () => { throw new RangeError('too many'); };
    const first = await serve(express().set('env', 'test').use('/users/:name', express.Router().get('/cards/:id', fail)));
    const second = await fastify().post('/pay/:id', fail).listen({ port: 0, host: '127.0.0.1' });
    await fetch(first + '/users/ada/cards/7'); await fetch(second + '/pay/7', { method: 'POST' });`);
  const failures = { code: '500', error: 'RangeError: too many' };
  const { results } = await program.beat((one) => one.results?.failed === 2);
  expect(results?.routes?.toSorted((a, b) => a.route.localeCompare(b.route))).toMatchObject([
    { route: 'GET /users/*/cards/:id', failures },
    { route: 'POST /pay/:id', failures },
  ]);
});

const OPEN_TELEMETRY = `
  const spans = new Set(), nothing = async () => {};
  const onEnd = ({ instrumentationScope: { name } }) => !spans.has(name) && spans.add(name) && console.log('kinds of spans', String(spans.size));
  const provider = new (require('@opentelemetry/sdk-trace').TracerProvider)({ spanProcessors: [{ onStart() {}, onEnd, shutdown: nothing, forceFlush: nothing }] });
  for (const name of ['Pg', 'Http', 'KafkaJs', 'IORedis'])
    new (require('@opentelemetry/instrumentation-' + name.toLowerCase())[name + 'Instrumentation'])({ requireParentSpan: false }).setTracerProvider(provider);`;
const DRIVERS =
  "const [pg, Redis, { Kafka }, http] = ['pg', 'ioredis', 'kafkajs', 'http'].map((name) => require(name));";
const TOPIC = `const topic = 'calls-' + crypto.randomUUID(), brokers = env.KAFKA_BROKERS.split(',');
  const kafka = new Kafka({ brokers, logLevel: 0, connectionTimeout: 20000, retry: { retries: 10 } });
  await kafka.admin().createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });`;

if (!hasServers) test.todo('calls of drivers are counted (set DATABASE_URL, REDIS_URL and KAFKA_BROKERS to run it)');

if (hasServers)
  test.each([
    ['before', STARTED + OPEN_TELEMETRY + DRIVERS],
    ['after', OPEN_TELEMETRY + DRIVERS + STARTED],
  ])(
    'an agent made %s OpenTelemetry counts each driver and watches the consumer, and spans are made',
    async (_, start) => {
      const program = await run(`${TOOLS} ${start} ${TOPIC}
    const pool = new pg.Pool({ connectionString: env.DATABASE_URL }), redis = new Redis(env.REDIS_URL);
    const producer = kafka.producer(), consumer = kafka.consumer({ groupId: topic }), url = await serve((_, response) => response.end());
    await producer.connect(); await consumer.subscribe({ topic }); await consumer.run({ eachMessage: nothing });
    repeat(() => pool.query('SELECT $1::int', ['MARKER']));
    repeat(() => redis.call('no-such-command', 'MARKER'));
    repeat(() => producer.send({ topic, messages: [{ value: 'MARKER' }] }));
    repeat(() => once(http.get(url), 'close'));`);
      const beat = await program.beat(
        (one) => callsOf(one).filter(({ n }) => n > 10).length >= 4 && one.vitals.checks.length > 0,
      );
      expect(linesOf(beat)).toEqual(['http ok', 'kafka ok', 'postgres ok', 'redis ok']);
      expect(beat.vitals.checks).toMatchObject([{ name: expect.stringContaining('calls-'), ok: true }]);
      expect(JSON.stringify(beat)).not.toContain('MARKER');
      await until('spans of all four', () => program.process.output.includes('kinds of spans 4'));
    },
  );

if (hasServers)
  test('hanging TypeORM queries are reported as overdue, with their wait for the pool, and a blocking command is not', async () => {
    const program = await run(`${TOOLS} import { DataSource } from 'typeorm'; import Redis from 'ioredis';
    const source = await new DataSource({ type: 'postgres', url: env.DATABASE_URL, poolSize: 2 }).initialize();
    ${STARTED} new Redis(env.REDIS_URL).blpop(crypto.randomUUID(), 0);
    await source.query('SELECT 1');
    for (let n = 0; n < 5; n++) source.query('SELECT pg_sleep(30)');`);
    const beat = await program.beat((one) => callTo(one, 'postgres')?.overdue === 5);
    expect(callTo(beat, 'postgres')?.queued).toBe(3);
    expect(callTo(beat, 'redis')).not.toHaveProperty('overdue');
  });

if (hasServers)
  test('a consumer made before the agent and a Platformatic consumer are both watched, and a failed send names its topic', async () => {
    const program = await run(`${TOOLS} import { Agent } from '@muster/agent'; import { Kafka } from 'kafkajs';
    import { Consumer, Producer } from '@platformatic/kafka'; ${TOPIC}
    const early = kafka.consumer({ groupId: topic }), client = { clientId: 'a', bootstrapBrokers: brokers };
    await new Agent(options).start();
    await early.subscribe({ topic }); await early.run({ eachMessage: async () => {} });
    (await new Consumer({ ...client, groupId: topic + '-2' }).consume({ topics: [topic] })).resume();
    const producer = new Producer({ ...client, retries: 0 });
    repeat(() => producer.send({ messages: [{ topic, value: Buffer.alloc(2 ** 21) }] }));`);
    const beat = await program.beat((one) => one.vitals.checks.length === 2 && callTo(one, 'kafka')?.failures);
    expect(callTo(beat, 'kafka')?.failures?.topic).toMatch(/^calls-/);
    await program.beat((one) =>
      one.results?.peers?.outbound.some(({ to, cluster }) => to.startsWith('kafka:') && cluster),
    );
  });

if (hasServers && process.env['CONFLUENT_KAFKA'])
  test("Confluent's consumers are found with their group, in both styles of configuration", async () => {
    const program = await run(`${TOOLS} import { Agent } from '@muster/agent'; import { Kafka } from 'kafkajs'; ${TOPIC}
    const confluent = new (require(env.CONFLUENT_KAFKA).KafkaJS.Kafka)({ kafkaJS: { brokers } });
    const early = confluent.consumer({ kafkaJS: { groupId: topic + '-early' } });
    await new Agent(options).start();
    for (const consumer of [early, confluent.consumer({ 'group.id': topic + '-late' })]) {
      await consumer.connect(); await consumer.subscribe({ topic }); await consumer.run({ eachMessage: async () => {} });
    }`);
    const beat = await program.beat((one) => one.vitals.checks.length === 2);
    expect(beat.vitals.checks.map(({ name }) => name.replace(/.*-/, '')).sort()).toEqual(['early', 'late']);
  });

test.each(['/', '/shop-api'])('a GraphQL error at POST %s is a failure of that route', async (path) => {
  const program = await run(`${TOOLS} ${STARTED}
    const errors = [{ message: 'no database', path: ['me'], extensions: { code: 'INTERNAL_SERVER_ERROR' } }];
    const url = await serve(require('express')().use((_, response) => response.json({ errors, data: null })));
    repeat(() => fetch(url + '${path}?op=Me', { method: 'POST', body: '{"query":"{ me }"}' }).then((answer) => answer.text()));`);
  const beat = await program.beat((one) => one.results?.routes);
  expect(beat.results?.routes).toMatchObject([
    { route: `POST ${path}`, failures: { code: 'graphql', error: 'GraphQLError: no database' } },
  ]);
});
