/** Tests how many clients the heartbeats of a real server say are served and hurt. */
import { connect } from 'node:http2';
import { once } from 'node:events';
import { ClientSketch } from '@muster/counting';
import { freePort } from '@muster/testing';
import { preloadFixture } from '../testing/preloaded.js';
import { type Program, programFixture } from '../testing/programs.js';

const [start, run] = [preloadFixture(), programFixture()];
const USERS = Array.from({ length: 60 }, (_, user) => user);
const SHOP = {
  'main.mjs': `import express from 'express';
    express().use((request, _, next) => { delete request.headers.authorization; next(); })
      .get('/cart', ({ query }, to) => to.sendStatus(Number(query.status ?? 200)))
      .get('/slow', () => {}).listen(0, '127.0.0.1');`,
};

type Headers = Record<string, string>;

const signIn = (user: number): Headers => ({
  authorization: `Bearer session-of-user-${user}`,
  'x-forwarded-for': `198.51.100.${user + 1}`,
});

async function ask(url: string, headersOf: (user: number) => Headers): Promise<void> {
  for (const user of USERS) await (await fetch(url, { headers: headersOf(user) })).text();
}

/** Waits until the heartbeats cover one request for each user, and returns the number of clients. */
async function countHurt(program: Program, route: string, outcome: string): Promise<number> {
  // A coordinator takes each heartbeat once, however often it arrives.
  const listEntries = () =>
    [...new Map(program.coordinator.beats.map((beat) => [beat.seq, beat])).values()]
      .flatMap(({ results }) => results?.hurt ?? [])
      .filter((entry) => entry.of === route && entry.outcome === outcome);
  const countWork = (): number => listEntries().reduce((sum, { n }) => sum + n, 0);
  await program.beat(() => countWork() >= USERS.length);
  expect(countWork()).toBe(USERS.length);
  return listEntries().reduce((all, { sketch }) => all.merge(ClientSketch.decode(sketch)), new ClientSketch()).count;
}

async function countServed(program: Program): Promise<number | undefined> {
  const { results } = await program.beat((beat) => beat.results?.durations?.some(({ clients }) => clients));
  return results?.durations?.find(({ of }) => of === 'GET /cart')?.clients;
}

function expectAllUsers(count: number | undefined): void {
  expect(Math.abs((count ?? 0) - USERS.length)).toBeLessThanOrEqual(10);
}

test('sixty users behind one proxy are sixty clients, however their requests end', async () => {
  const program = await start(SHOP);
  const url = await program.joined();
  const hideAddress = (user: number): Headers => ({ ...signIn(user), 'x-forwarded-for': '10.0.0.1' });
  for (const path of ['/cart?status=500', '/cart?status=401', '/cart?status=302', '/gone'])
    await ask(url + path, hideAddress);
  expectAllUsers(await countHurt(program, 'GET /cart', 'failed'));
  expectAllUsers(await countHurt(program, 'GET /cart', 'refused'));
  expectAllUsers(await countHurt(program, 'GET /cart', 'redirected'));
  expectAllUsers(await countHurt(program, '', 'refused'));
});

test('one client that retries is one among the many that are served', async () => {
  const program = await start(SHOP);
  const url = await program.joined();
  await ask(`${url}/cart`, signIn);
  await ask(`${url}/cart?status=500`, () => signIn(61));
  expect(await countHurt(program, 'GET /cart', 'failed')).toBe(1);
  await program.beat(({ results }) => results?.durations?.some(({ clients = 0 }) => clients >= 50 && clients <= 70));
});

test.each<[string, Headers]>([
  ['one key', { 'x-api-key': 'key-of-the-application' }],
  ['nothing but its connection', {}],
])('work that has %s has one client, served or hurt', async (_, headers) => {
  const program = await start(SHOP);
  const url = await program.joined();
  for (const path of ['/cart', '/cart?status=500']) await ask(url + path, () => headers);
  expect([await countServed(program), await countHurt(program, 'GET /cart', 'failed')]).toEqual([1, 1]);
});

test('callers who give up are counted as clients', async () => {
  const program = await start(SHOP);
  const url = await program.joined();
  await Promise.allSettled(
    USERS.map((user) => fetch(`${url}/slow`, { headers: signIn(user), signal: AbortSignal.timeout(3000) })),
  );
  expectAllUsers(await countHurt(program, 'GET /slow', 'failed'));
});

test('requests of HTTP/2 have clients, by their credentials or by their connection', async () => {
  const program = await run(`import { createServer } from 'node:http2'; import { Agent } from '@muster/agent';
    const server = createServer(({ url }, to) => to.writeHead(url === '/cart' ? 500 : 403).end());
    server.listen(0, '127.0.0.1', async () => {
      const agent = new Agent({ ...options, httpUrl: 'http://127.0.0.1:' + server.address().port });
      agent.countRequests(server);
      await agent.start();
    });`);
  const { httpUrl } = await program.beat(() => true);
  const session = connect(httpUrl ?? '');
  try {
    for (const user of USERS)
      for (const headers of [{ ':path': '/cart', ...signIn(user) }, { ':path': '/' }])
        await once(session.request(headers).resume(), 'end');
  } finally {
    session.destroy();
  }
  expectAllUsers(await countHurt(program, 'GET /cart', 'failed'));
  expect(await countHurt(program, 'GET /', 'refused')).toBe(1);
});

test('heartbeats that a check sends at once do not repeat the hurt clients', async () => {
  const program = await run(`import { createServer } from 'node:http'; import { Agent } from '@muster/agent';
    const server = createServer((_, to) => to.writeHead(500).end()).listen(0, '127.0.0.1', async () => {
      const agent = new Agent({ ...options, httpUrl: 'http://127.0.0.1:' + server.address().port });
      let ok = false;
      agent.registerCheck('flaps', () => (ok = !ok), { critical: true });
      await agent.start();
    });`);
  const { httpUrl } = await program.beat(() => true);
  const { beats } = program.coordinator;
  for (const user of USERS) {
    await (await fetch(`${httpUrl}/`, { headers: signIn(user) })).text();
    const beatCount = beats.length;
    if (user % 6 === 5) await program.beat(() => beats.length > beatCount + 2);
  }
  expectAllUsers(await countHurt(program, 'GET /', 'failed'));
});

test("the calls of NestJS's gRPC handlers have clients, by their metadata", async () => {
  const port = await freePort();
  const program = await start({
    'main.mjs': `import grpc from '@grpc/grpc-js'; import { Controller, Module } from '@nestjs/common';
      import { NestFactory } from '@nestjs/core'; import { GrpcMethod, Transport } from '@nestjs/microservices';
      class Root {} class Carts { get() { throw new Error('no cart'); } }
      GrpcMethod('Carts', 'Get')(Carts.prototype, 'get', Object.getOwnPropertyDescriptor(Carts.prototype, 'get'));
      Controller()(Carts); Module({ controllers: [Carts] })(Root);
      const options = { package: 'shop', protoPath: 'shop.proto', url: '127.0.0.1:${port}' };
      await (await NestFactory.createMicroservice(Root, { transport: Transport.GRPC, options, logger: false })).listen();
      const client = new grpc.Client(options.url, grpc.credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
      process.on('SIGUSR2', () => {
        for (let user = 0; user < ${USERS.length}; user++) {
          const metadata = new grpc.Metadata(); metadata.set('authorization', 'Bearer session-of-user-' + user);
          client.makeUnaryRequest('/shop.Carts/Get', () => Buffer.alloc(0), String, {}, metadata, () => {});
        }
      });
      console.log('serving');`,
    'shop.proto': 'syntax = "proto3"; package shop; message None {} service Carts { rpc Get (None) returns (None); }',
  });
  await program.beat(() => program.process.output.includes('serving'));
  program.process.signal('SIGUSR2');
  expectAllUsers(await countHurt(program, 'handler Carts.get', 'failed'));
});

test('with MUSTER_DISABLE_HOOKS=clients, heartbeats say nothing of clients', async () => {
  const program = await start(SHOP, { env: { MUSTER_DISABLE_HOOKS: 'clients' } });
  const url = await program.joined();
  for (const path of ['/cart', '/cart?status=500']) await ask(url + path, signIn);
  await program.beat(({ results }) => results?.durations?.some(({ failed }) => failed === USERS.length));
  expect(JSON.stringify(program.coordinator.beats)).not.toMatch(/"(?:hurt|clients)":/);
});
