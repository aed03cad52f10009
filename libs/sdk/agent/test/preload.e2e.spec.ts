/**
 * Tests unchanged programs with `muster-agent/register`.
 *
 * @alone A process that ends has 2 s to start a thread and send its exit report, and 0.5 s to leave.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { eventually, freePort, TestProcess } from '@muster/testing';
import { preloads } from '../src/index.js';
import { FakeCoordinator } from '../testing/fake-coordinator.js';
import { NODE, type Preloaded, preloadFixture, ROOT, SERVER } from '../testing/preloaded.js';

const start = preloadFixture();
const onLinux = preloads.canAsk ? describe : describe.skip;
const MUSTER = join(ROOT, 'apps', 'cli', 'dist', 'main.js');
const nodeIds = ({ coordinator }: Preloaded): string[] =>
  [...new Set(coordinator.hellos.map(({ nodeId }) => nodeId))].toSorted();
const routesIn = async (program: Preloaded, text: string): Promise<string> =>
  JSON.stringify(
    (await program.beat(({ results }) => JSON.stringify(results?.routes)?.includes(text))).results?.routes,
  );

const NEST = `import { Controller, Get, Module } from '@nestjs/common';
  import { NestFactory } from '@nestjs/core';
  import { FastifyAdapter } from '@nestjs/platform-fastify';
  class Root {}
  class Items { find() { throw new RangeError('sold out'); } }
  const decorate = (by) => { by(Items.prototype, 'find', Object.getOwnPropertyDescriptor(Items.prototype, 'find')); Controller()(Items); };
  const serve = async (parts) => {
    Module(parts)(Root);
    await (await NestFactory.create(Root, new FastifyAdapter(), { logger: false })).enableShutdownHooks().listen(0, '127.0.0.1');
  };`;

describe('a program joins', () => {
  test.each([
    [
      'express',
      '--require',
      'main.cjs',
      `require('express')().set('env', 'test').get('/items/:sku', () => { throw new RangeError('sold out'); }).listen(0, '127.0.0.1');`,
    ],
    [
      'fastify',
      '--import',
      'main.mjs',
      `import fastify from 'fastify'; await fastify().get('/items/:sku', () => { throw new RangeError('sold out'); }).listen();`,
    ],
    ['NestJS', '--import', 'main.mjs', `${NEST} decorate(Get('items/:sku')); await serve({ controllers: [Items] });`],
  ] as const)(
    'as %s by %s, prints one line, reports its failing route, and leaves at SIGTERM',
    async (library, option, file, source) => {
      const program = await start({ [file]: source }, { option });
      expect((await fetch(`${await program.joined()}/items/tea`)).status).toBe(500);
      expect(await routesIn(program, 'sold out')).toContain('GET /items/:sku');
      program.process.signal('SIGTERM');
      expect(await program.ended()).toBe('SIGTERM');
      expect(program.coordinator.beats.at(-1)).toMatchObject({
        state: 'left',
        service: 'till',
        tags: { version: '1.2.3' },
      });
      expect(program.process.output).toMatch(
        new RegExp(`^muster: till-\\S+ joined till 1.2.3 at http.*${library}.*\n$`),
      );
    },
  );

  test("with its release and origin, and its start line includes the cluster's warning", async () => {
    const env = { POD_TEMPLATE_HASH: '7d9f', DD_ENV: 'staging' };
    const program = await start({ 'main.cjs': SERVER }, { env });
    program.coordinator.warning = 'two\nenvironments';
    await program.joined();
    expect(program.process.output).toMatch(/^muster: .*; warning: two environments\n$/);
    expect(program.coordinator.beats[0]?.tags).toEqual({
      version: '1.2.3',
      'muster-release': '7d9f',
      'muster-environment': 'staging',
      'muster-program': 'main.cjs',
      'muster-proof': 'http+port',
    });
  });

  test('as a NestJS microservice, and reports the errors of its handlers', async () => {
    const port = await freePort();
    const program = await start({
      'main.mjs': `${NEST} import { ClientProxyFactory, MessagePattern } from '@nestjs/microservices';
        const options = { host: '127.0.0.1', port: ${port} };
        decorate(MessagePattern('find')); Module({ controllers: [Items] })(Root);
        await (await NestFactory.createMicroservice(Root, { options, logger: false })).listen();
        const client = ClientProxyFactory.create({ options });
        setInterval(() => client.send('find', 1).subscribe({ error() {} }), 50);`,
    });
    expect(await routesIn(program, 'sold out')).toContain('handler Items.find');
    expect(program.coordinator.beats[0]?.tags['rpc-url']).toBe(`tcp://127.0.0.1:${port}`);
  });

  test('as a consumer without a port, and reports its calls', async () => {
    const broker = `127.0.0.1:${await freePort()}`;
    const program = await start({
      'main.cjs': `new (require('kafkajs').Kafka)({ brokers: ['${broker}'], logLevel: 0 }).consumer({ groupId: 'g' }).run({ eachMessage() {} });`,
    });
    await program.prints('without a port; sees calls, consumers');
    await program.beat(({ results }) => JSON.stringify(results?.calls)?.includes(broker));
  });

  test('at every coordinator that MUSTER_URL names, including a coordinator that starts later', async () => {
    const [port, other] = [await freePort(), await FakeCoordinator.start()];
    const program = await start({ 'main.cjs': SERVER }, { env: { MUSTER_URL: `http://127.0.0.1:${port}` } });
    await program.prints('cannot join');
    const gateway = Object.assign(await FakeCoordinator.start(port), {
      answers: 'with-a-page',
      group: [program.coordinator, other],
    });
    try {
      await program.joined();
      await eventually(
        'a lane to the other',
        () => other.opens,
        () => other.hellos.length > 0,
      );
    } finally {
      await Promise.all([gateway.close(), other.close()]);
    }
  });
});

onLinux('one service is one member', () => {
  test('npm, a child and a worker thread do not join, even if they listen', async () => {
    const program = await start(
      {
        'main.cjs': `console.log(require('node:child_process').fork('side.cjs').pid); new (require('node:worker_threads').Worker)('./side.cjs'); ${SERVER}`,
        'side.cjs': `${SERVER} process.on('disconnect', () => process.exit());`,
      },
      { command: ['npm', '-s', 'start'] },
    );
    await program.beat(({ seq }) => seq >= 2);
    expect(await preloads.ask(Number.parseInt(program.process.output), 5000)).toMatchObject({ state: 'passive' });
    expect(nodeIds(program)).toHaveLength(1);
  });

  test('the workers of node:cluster join under names of their own, and the primary does not', async () => {
    const program = await start(
      {
        'main.cjs': `require('express'); const cluster = require('node:cluster'); if (cluster.isPrimary) { cluster.fork(); cluster.fork(); } else { ${SERVER} }`,
      },
      { env: { MUSTER_NODE_ID: 'pod' } },
    );
    await program.beat(({ nodeId, seq }) => nodeId === 'pod-worker-2' && seq >= 2);
    expect(nodeIds(program)).toEqual(['pod-worker', 'pod-worker-2']);
  });

  test('through AgentModule if it has one, and the preload stands down', async () => {
    const program = await start({
      'main.mjs': `${NEST} import { AgentModule } from '@muster/agent';
        await serve({ imports: [AgentModule.forRoot({ service: 'own', nodeId: 'own', probe: false, coordinators: [process.env.MUSTER_URL] })] });`,
    });
    await program.beat(({ seq }) => seq >= 2);
    expect([nodeIds(program), program.process.output]).toEqual([['own'], '']);
  });
});

describe('a member ends as it would without the preload', () => {
  test.each([
    ['no handler', '', 'SIGINT'],
    ['a handler that closes the server', "process.once('SIGINT', () => server.close())", 0],
    ['a handler that exits', "process.on('SIGINT', () => process.exit(130))", 130],
    [
      'a handler that comes before ours',
      "server.on('request', () => process.prependOnceListener('SIGINT', () => setTimeout(process.exit, 50, 7)))",
      7,
    ],
    [
      'a handler that acts only if it is alone',
      "process.on('SIGINT', function last() { if (process.listenerCount('SIGINT') === 1) process.off('SIGINT', last).kill(process.pid, 'SIGINT'); })",
      'SIGINT',
    ],
  ])('when it ends with %s, and it announces its leave', async (_, handler, outcome) => {
    const program = await start({ 'main.cjs': `${SERVER} ${handler}` });
    await (await fetch(await program.joined())).text();
    program.process.signal('SIGINT');
    expect(await program.ended()).toBe(outcome);
    expect([program.coordinator.beats.at(-1)?.state, program.coordinator.exits]).toEqual(['left', []]);
  });

  test('a crash sends an exit report, and no leave', async () => {
    const program = await start({
      'main.cjs': `${SERVER} process.on('SIGHUP', () => { throw new TypeError('broken'); });`,
    });
    await program.joined();
    program.process.signal('SIGHUP');
    expect(await program.ended()).toBe(1);
    expect(program.coordinator.exits).toMatchObject([{ isAtStart: false, error: 'TypeError: broken' }]);
    expect(program.coordinator.beats.at(-1)?.state).toBe('running');
  });

  test.each([
    ['main.cjs', 1],
    ['nest.mjs', 1],
    ['build.cjs', 0],
  ])('a failed start of %s makes %i reports', async (file, count) => {
    const fail = "throw new Error('no database');";
    const files = {
      'main.cjs': fail,
      'build.cjs': fail,
      'nest.mjs': `${NEST} await serve({ providers: [{ provide: 'db', useFactory() { ${fail} } }] });`,
    };
    const program = await start(files, { command: [NODE, file] });
    expect(await program.ended()).toBe(1);
    expect(program.coordinator.exits).toMatchObject(
      Array.from({ length: count }, () => ({ isAtStart: true, error: 'Error: no database' })),
    );
  });

  test('a start that fails on its database is reported, also with the exit code 0', async () => {
    const program = await start({
      'main.cjs': "new (require('pg').Client)('postgres://127.0.0.1:1/a').connect().catch(() => process.exit());",
    });
    expect(await program.ended()).toBe(0);
    expect(program.coordinator.exits).toMatchObject([
      { isAtStart: true, class: 'connect', via: 'postgres://127.0.0.1:1' },
    ]);
  });
});

onLinux('as PID 1 without a handler', () => {
  test.each(['SIGTERM', 'SIGINT'] as const)(
    'a member that keeps running after %s reports that, and also reports a later crash',
    async (signal) => {
      const source = `${SERVER} server.on('request', ({ url }) => { if (url === '/crash') throw new TypeError('broken'); });`;
      const program = await start(
        { 'main.cjs': source },
        { command: ['unshare', '-rpf', '--kill-child', NODE, 'main.cjs'] },
      );
      const [url, { pid }] = [await program.joined(), program.process];
      const first = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
      expect(program.coordinator.beats.filter(({ hasIgnoredStop }) => hasIgnoredStop)).toEqual([]);
      process.kill(first, signal);
      const told = await program.beat(({ hasIgnoredStop }) => hasIgnoredStop);
      process.kill(first, signal);
      expect(await program.beat(({ seq }) => seq > told.seq)).toMatchObject({ state: 'running', hasIgnoredStop: true });
      expect(await (await fetch(url)).text()).toBe('hello');
      await fetch(`${url}/crash`).catch(() => undefined);
      expect(await program.ended()).toBe(1);
      expect(program.coordinator.exits).toMatchObject([{ error: 'TypeError: broken' }]);
    },
  );
});

describe('with bad settings, a program still serves and ends with its own exit code, and one line says what is wrong', () => {
  const mute = createServer((socket) => socket.resume().on('error', () => undefined));
  beforeAll(() => once(mute.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => void mute.close());

  test.each([
    ['MUSTER_URL', 'http://127.0.0.1:CLOSED', /cannot join.*127.0.0.1:\d+: .*ECONNREFUSED/],
    ['MUSTER_URL', 'http://127.0.0.1:MUTE', /cannot join.*answer/],
    ['MUSTER_URL', 'ftp://muster', /not joining: MUSTER_URL holds 'ftp:..muster'/],
    ['MUSTER_TOKEN', 'unknown', /cannot join.*does not know ours \(401\)/],
    ['MUSTER_ACCESS_TOKEN_FILE', 'missing', /MUSTER_ACCESS_TOKEN_FILE cannot be read/],
    ['MUSTER_NODE_ID', 'a b', /not joining.*nodeId/],
  ])('%s=%s', async (name, pattern, reason) => {
    const port = await freePort();
    const value = pattern
      .replace('CLOSED', String(await freePort()))
      .replace('MUTE', String((mute.address() as AddressInfo).port));
    const source = `${SERVER.replace('(0,', `(${port},`)} server.on('request', () => { process.exitCode = 3 + process.listenerCount('SIGTERM'); server.close(); });`;
    const program = await start({ 'main.cjs': source }, { env: { [name]: value }, answers: '401' });
    await program.prints('muster: ');
    expect(await (await fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } })).text()).toBe('hello');
    expect(await program.ended()).toBe(3);
    expect(program.process.output.trim().split('\n')).toEqual([expect.stringMatching(reason)]);
  });
});

onLinux('the command line', () => {
  test("muster run preloads a program that npm starts, passes its options on, and ends with the program's exit code", async () => {
    const command = [process.execPath, MUSTER, 'run', '--tag', 'expose=true', '--', 'npm', '-s', 'start'];
    const program = await start(
      { 'main.cjs': `${SERVER} process.on('SIGTERM', () => process.exit(7));` },
      { command, env: { NODE_OPTIONS: '' } },
    );
    await program.joined();
    program.process.signal('SIGTERM');
    expect(await program.ended()).toBe(7);
    expect(nodeIds(program)).toHaveLength(1);
    expect(program.coordinator.beats.at(-1)).toMatchObject({
      state: 'left',
      service: 'till',
      tags: { expose: 'true' },
    });
  });

  test('with --service, only the wrapper becomes a member, even if the program is preloaded', async () => {
    const line = `exec "${process.execPath}" "${MUSTER}" run --service web --node-id web --coordinator $MUSTER_URL -- node main.cjs`;
    const program = await start({ 'main.cjs': SERVER }, { command: ['sh', '-c', line] });
    await program.beat(({ seq }) => seq >= 2);
    expect(nodeIds(program)).toEqual(['web']);
  });

  test('muster doctor explains for each process why it is not a member', async () => {
    const idle = { 'main.cjs': "console.log('runs'); setInterval(() => {}, 1000);" };
    const [bare, waiting, refused] = [
      await start(idle, { env: { NODE_OPTIONS: '' } }),
      await start(idle),
      await start({ 'main.cjs': SERVER }, { answers: '401' }),
    ];
    await Promise.all([bare.prints('runs'), waiting.prints('runs'), refused.prints('401')]);
    const doctor = new TestProcess(process.execPath, [MUSTER, 'doctor', 'till', '--url', bare.coordinator.url]);
    await doctor.succeeds(45_000);
    expect(doctor.output).toContain(`pid ${bare.process.pid}: it runs without the preload`);
    expect(doctor.output).toContain(`pid ${waiting.process.pid}: it has not opened a TCP port`);
    expect(doctor.output).toMatch(new RegExp(`pid ${refused.process.pid}: .*wants a token`));
    expect(doctor.child.exitCode).toBe(4);
  });
});

describe('with MUSTER_READINESS', () => {
  test('the readiness probe fails when the leader says so, and heartbeats report that but do not count the probe', async () => {
    const program = await start({ 'main.cjs': SERVER }, { env: { MUSTER_READINESS: 'true' } });
    const probe = `${await program.joined()}/muster/ready`;
    expect(await (await fetch(probe)).text()).toBe('ready\n');
    program.coordinator.say({ v: 1, kind: 'outlier', isEjected: true, forMs: 10_000 });
    expect((await program.beat(({ results }) => results?.isEjected)).results?.count).toBe(0);
    expect((await fetch(probe)).status).toBe(503);
  });

  test('a program that cannot join the cluster still reports that it is ready', async () => {
    const port = await freePort();
    const env = { MUSTER_READINESS: 'true', MUSTER_URL: 'no address' };
    const program = await start({ 'main.cjs': SERVER.replace('listen(0', `listen(${port}`) }, { env });
    await program.prints('not joining');
    expect(await (await fetch(`http://127.0.0.1:${port}/muster/ready`)).text()).toBe('ready\n');
  });
});
