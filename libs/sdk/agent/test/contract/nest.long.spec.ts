import { freePort } from '@muster/testing';
import { expectMessagesLinked } from '../../testing/nest-messages.js';
import { microservice, nestProgram } from '../../testing/nest-programs.js';
import { programFixture } from '../../testing/programs.js';
import { behaviourOf, callOf, routeOf, troubleOf, urlOfDestination } from '../../testing/work.js';
import { contractFixture, serverFixture } from './harness.js';
import { installed } from './packages.js';

const run = contractFixture();
const runInWorkspace = programFixture();
const servers = { NATS: serverFixture('nats'), REDIS: serverFixture('redis'), RMQ: serverFixture('rabbitmq') };
const SCHEDULE = { '@nestjs/schedule': 'Cron, Interval, ScheduleModule, Timeout' };
const packagesOf = (nest: string, schedule: string, ...others: string[]): string[] => [
  ...['common', 'core', 'microservices'].map((name) => `@nestjs/${name}@${nest}`),
  `@nestjs/schedule@${schedule}`,
  'reflect-metadata@0.2.2',
  'rxjs@7.8.2',
  ...others,
];
const PACKAGES = {
  // NestJS 10 gets scheduler 4.1.2, because earlier versions call `util.isString`, which Node 23 has removed.
  10: packagesOf('10.0.0', '4.1.2', 'ioredis@5.3.2'),
  11: packagesOf('11.1.6', '6.0.0', 'nats@2.29.3', '@grpc/grpc-js@1.13.4', '@grpc/proto-loader@0.7.15'),
  12: packagesOf('12.1.1', '12.0.4', 'amqplib@2.4.4', 'amqp-connection-manager@5.0.1'),
};

function transportOf(name: keyof typeof servers): string {
  const { url } = servers[name]();
  const options = {
    NATS: { servers: [url] },
    REDIS: { host: '127.0.0.1', port: Number(new URL(url).port) },
    RMQ: { urls: [url], queue: 'orders' },
  };
  return `{ transport: Transport.${name}, options: ${JSON.stringify(options[name])} }`;
}

describe.each([
  [10, 'cjs', 'REDIS'],
  [11, 'mjs', 'NATS'],
  [12, 'mjs', 'RMQ'],
  [12, 'cjs', 'RMQ'],
] as const)('NestJS %s in %s, over %s', (major, format, transport) => {
  const start = (body: string, isBare = false) =>
    run({ packages: PACKAGES[major], files: nestProgram(format, body, SCHEDULE), isBare });

  test('sent messages are reported as calls that are linked to the handlers of their patterns', async () => {
    await expectMessagesLinked(await start(`${microservice(transportOf(transport))} setInterval(round, 300);`));
  });

  test('a client that the program has closed blames neither broker nor receiver', async () => {
    const program = await start(`${microservice(transportOf(transport))}
      const unanswered = [];
      for (let count = 0; count < 3; count++) {
        // The limit must not be reached before the client is closed, because that would be a true timeout.
        unanswered.push(ask('hang', 10_000));
        await ask({ cmd: 'find', role: 'orders' });
        await client.close();
        console.log('then', JSON.stringify(await ask({ cmd: 'find', role: 'orders' })));
      }
      console.log('unanswered', await Promise.all(unanswered));
      setInterval(() => client.emit('paid', 1), 100);`);
    await callOf(program, urlOfDestination('nest paid'), ({ n }) => n > 20);
    expect(program.process.output.match(/then .*/g)).toEqual(Array.from({ length: 3 }, () => 'then {"id":1}'));
    // Some transports let a message wait on after the close. Its handler has then truly not answered in time.
    const hasTimedOut = program.process.output.includes('Timeout has occurred');
    expect(hasTimedOut).toBe(transport !== 'RMQ');
    expect(troubleOf(program)).toEqual(hasTimedOut ? [urlOfDestination('nest hang')] : []);
  });

  test('a program with a schedule joins as a worker, and its failing and waiting jobs are named', async () => {
    const program = await start(`
      const root = rootOf({ fail: Cron('* * * * * *'), hang: Interval(200), paid: Interval(200) }, [ScheduleModule.forRoot()]);
      await NestFactory.createApplicationContext(root, { logger: false });`);
    expect((await routeOf(program, 'job Orders.fail')).failures.error).toContain('sold out');
    const beat = await program.beat(({ results }) =>
      results?.waiting?.some(({ route }) => route === 'job Orders.hang'),
    );
    expect(beat).toMatchObject({ nodeId: expect.stringMatching(/^shop-worker-/), results: { failed: 0 } });
    expect(troubleOf(program)).toEqual(['job Orders.fail']);
    const { results } = await program.beat((later) => later.results?.jobs?.filter(({ runs }) => runs > 1).length === 3);
    const dueInMs = expect.any(Number);
    expect(Object.fromEntries(results?.jobs?.map((job) => [job.of, job]) ?? [])).toMatchObject({
      'job Orders.fail': { ended: { isFailed: true }, schedule: { dueInMs } },
      'job Orders.hang': { isRunning: true },
      'job Orders.paid': { ended: { isFailed: false }, schedule: { dueInMs, isInterval: true } },
    });
  });

  test('replies and the log of a failed job are the same without the agent', async () => {
    const body = `${microservice(transportOf(transport))}
      console.log(await round());
      await client.close();
      await app.close();
      const logger = { log() {}, warn() {}, error: (error) => console.log('logged', error.message) };
      await NestFactory.createApplicationContext(rootOf({ fail: Timeout(1) }, [ScheduleModule.forRoot()]), { logger });`;
    const bare = await behaviourOf(await start(body, true));
    expect(bare).toEqual([0, expect.stringContaining('logged sold out')]);
    expect(await behaviourOf(await start(body))).toEqual(bare);
  });
});

test('a gRPC handler that throws is named, and its member announces the address that callers use', async () => {
  const url = `127.0.0.1:${await freePort()}`;
  const body = `const grpc = { transport: Transport.GRPC, options: { url: '${url}', package: 'shop', protoPath: 'shop.proto' } };
    await (await NestFactory.createMicroservice(rootOf({ fail: GrpcMethod('Orders') }), { ...grpc, logger: false })).listen();
    const orders = ClientProxyFactory.create(grpc).getService('Orders');
    setInterval(() => orders.fail({}).subscribe({ error() {} }), 200);`;
  const proto = 'syntax = "proto3"; package shop; message None {} service Orders { rpc Fail (None) returns (None); }';
  const program = await run({ packages: PACKAGES[11], files: { ...nestProgram('cjs', body), 'shop.proto': proto } });
  expect((await routeOf(program, 'handler Orders.fail')).failures.error).toContain('sold out');
  await program.beat(({ tags }) => tags['rpc-url'] === `tcp://${url}`);
  expect(troubleOf(program)).toEqual([`grpc://${url}`, 'handler Orders.fail']);
});

test('a frozen RabbitMQ gets the blame for messages that time out', async () => {
  const { url, pid } = servers.RMQ();
  const body = `${microservice(transportOf('RMQ'))} setInterval(() => ask('refuse', 3000), 300);`;
  const program = await run({ packages: PACKAGES[12], files: nestProgram('mjs', body) });
  await callOf(program, url, ({ n }) => n > 20);
  try {
    process.kill(pid, 'SIGSTOP');
    await callOf(program, url, ({ overdue }) => overdue);
    expect(troubleOf(program)).toEqual([url]);
  } finally {
    process.kill(pid, 'SIGCONT');
  }
});

test('AgentModule observes a scheduler that was loaded before it', async () => {
  // The scheduler is copied into the program's folder, so that it shares the workspace's NestJS with the agent.
  const body = `const { cpSync } = await import('node:fs');
    for (const name of ['@nestjs/schedule', 'cron', 'luxon'])
      cpSync(${JSON.stringify(await installed(PACKAGES[12]))} + '/' + name, 'node_modules/' + name, { recursive: true });
    const { Interval, ScheduleModule } = await import('@nestjs/schedule');
    const { AgentModule } = await import('@muster/agent');
    const root = rootOf({ fail: Interval(100) }, [ScheduleModule.forRoot(), AgentModule.forRoot(options)]);
    await NestFactory.createApplicationContext(root, { logger: false });`;
  const program = await runInWorkspace(nestProgram('mjs', body)['main.mjs'] ?? '');
  expect((await routeOf(program, 'job Orders.fail')).failures.error).toContain('sold out');
});
