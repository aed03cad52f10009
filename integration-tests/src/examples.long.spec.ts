/**
 * The projects in `examples`, installed as their README says, and the steps of `docs/start.md`.
 *
 * @minutes 3
 */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@muster/test-cluster';
import { findServer } from '@muster/test-servers';
import { freePort } from '@muster/testing';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { StartedCluster } from '../testing/started-cluster.js';
import { type Started, UserProject } from '../testing/user-project.js';
import { repositoryFile } from './repository.js';

const TEST_MS = 600_000;
const WAIT_MS = 90_000;
/** Anchored, because the text about a JOINING member has the word too. */
const HEALTHY = /^\S+ +HEALTHY/;
const cluster = new StartedCluster();
const root = mkdtempSync(join(tmpdir(), 'muster-examples-'));
const running: Started[] = [];

beforeAll(() => void execFileSync(process.execPath, [repositoryFile('tools/run.cjs'), '--pack', root]), TEST_MS);
afterEach(() => Promise.all(running.splice(0).map((one) => one.stop('SIGKILL'))));
afterAll(() => rmSync(root, { recursive: true, force: true }), TEST_MS);

const urlsOf = (service: string): string[] =>
  cluster.processes().flatMap(({ role, httpUrl }) => (role === service ? [httpUrl!] : []));
const atGateway = (path: string): Promise<Response> => fetch(urlsOf('gateway')[0] + path);
const untilWhy = (nodeId: string, text: RegExp) =>
  cluster.eventually(`${nodeId}: ${text}`, () => text.test(cluster.muster('why', nodeId).out), WAIT_MS);

/** Returns a function that runs a command of the installed example. */
async function install(name: string) {
  const project = new UserProject(join(root, name));
  cpSync(repositoryFile(`examples/${name}`), project.folder, { recursive: true });
  await project.run('npm', 'install', '--no-save', '--prefer-offline', ...globSync(join(root, 'muster-agent-*.tgz')));
  return (line: string, env: NodeJS.ProcessEnv): Started => {
    const [command = '', ...args] = line.split(' ');
    running.push(project.start(command, args, { MUSTER_CLUSTER_COORDINATORS: urlsOf('coordinator').join(), ...env }));
    return running.at(-1)!;
  };
}

test(
  'the tutorial: an unchanged service joins, and its stopped database is named as the cause',
  async () => {
    const run = await install('notes');
    const [port, databasePort] = [await freePort(), await freePort()];
    const database = run(`npm run database -- --port=${databasePort}`, {});
    const notes = run('node notes.mjs', {
      PORT: String(port),
      DATABASE_URL: `postgres://postgres@127.0.0.1:${databasePort}/postgres`,
      NODE_OPTIONS: '--require muster-agent/register',
    });
    await cluster.eventually('it to join', () => notes.output().includes('joined notes'), WAIT_MS);
    const read = async (): Promise<string> => (await fetch(`http://127.0.0.1:${port}/notes/7`)).text();
    await until('a note', WAIT_MS, async () => (await read()).includes('Buy milk') || undefined);
    await database.stop('SIGKILL');
    const problems = await until('the problem', WAIT_MS, async () => {
      for (let count = 0; count < 10; count++) await read();
      const { out } = cluster.muster('problems');
      return out.includes(`PostgreSQL at localhost:${databasePort} refuses connections`) ? out : undefined;
    });
    expect(problems).toContain('notes');
  },
  TEST_MS,
);

test(
  'plain-node: no order fails while one billing answers 500, nor when it is killed',
  async () => {
    const run = await install('plain-node');
    const [first, second, shop] = [await freePort(), await freePort(), await freePort()];
    const doomed = run('node billing.mjs', { PORT: String(first) });
    run('node billing.mjs', { PORT: String(second) });
    run('node shop.mjs', { PORT: String(shop) });
    for (const nodeId of [`billing-${first}`, `billing-${second}`, `shop-${shop}`]) await untilWhy(nodeId, HEALTHY);
    const statuses = new Set<number>();
    const order = async (): Promise<void> => {
      for (let count = 0; count < 20; count++) statuses.add((await atGateway('/svc/shop/orders/7')).status);
    };
    await fetch(`http://127.0.0.1:${first}/toggle`, { method: 'POST' });
    const isNamed = () => /returned 500 for/.test(cluster.muster('why', `billing-${first}`).out);
    await until('the cluster to name it', WAIT_MS, () => order().then(() => isNamed() || undefined));
    await doomed.stop('SIGKILL');
    await order();
    await untilWhy(`billing-${first}`, /DOWN/);
    expect(statuses).toEqual(new Set([200]));
  },
  TEST_MS,
);

test(
  'nest-http is served by the gateway, and names its failed check',
  async () => {
    const port = await freePort();
    (await install('nest-http'))('npm start', { PORT: String(port) });
    await untilWhy(`stock-${port}`, HEALTHY);
    expect(await (await atGateway('/svc/stock/items/7')).json()).toEqual({ id: '7', count: 3 });
    await fetch(`http://127.0.0.1:${port}/database/toggle`, { method: 'POST' });
    await untilWhy(`stock-${port}`, /DEGRADED[^]*database/);
  },
  TEST_MS,
);

test(
  'nest-kafka handles a record, and is named with the offset at which it hangs',
  async () => {
    const server = await findServer('kafka', { env: process.env });
    if (!server.found) throw new Error(`this test needs Kafka: ${server.reasons.join('; ')}`);
    const kafka = new Kafka({ brokers: server.url.split(','), logLevel: logLevel.NOTHING });
    const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
    const topic = `orders-${process.pid}`;
    try {
      await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });
      const mailer = (await install('nest-kafka'))('npm start', { KAFKA_BROKERS: server.url, TOPIC: topic });
      await producer.connect();
      await producer.send({ topic, messages: [{ value: 'first' }] });
      await cluster.eventually('the first record', () => mailer.output().includes('confirmed first'), WAIT_MS);
      await untilWhy('mailer-1', HEALTHY);
      await producer.send({ topic, messages: [{ value: 'hang' }] });
      await untilWhy('mailer-1', /DEGRADED[^]*hangs at offset 1\b/);
    } finally {
      await Promise.all([admin.disconnect(), producer.disconnect()]);
      await server.stop();
    }
  },
  TEST_MS,
);

test(
  'nest-cron runs each tick on one instance, and goes on at the other after a kill',
  async () => {
    const run = await install('nest-cron');
    const ticksOf = (one: Started): string[] => one.output().match(/(?<=tick )\S+/g) ?? [];
    const first = run('npm start', { NODE_ID: 'invoices-1' });
    await cluster.eventually('the first ticks', () => ticksOf(first).length > 0, WAIT_MS);
    const second = run('node dist/main.js', { NODE_ID: 'invoices-2' });
    for (const nodeId of ['invoices-1', 'invoices-2']) await untilWhy(nodeId, HEALTHY);
    expect(ticksOf(second)).toEqual([]);
    await first.stop('SIGKILL');
    await cluster.eventually('ticks of the second', () => ticksOf(second).length > 0, WAIT_MS);
    expect(ticksOf(second).filter((tick) => ticksOf(first).includes(tick))).toEqual([]);
    expect(cluster.muster('leases').out).toMatch(/invoices-2 .* invoices-1 crashed/);
    await second.stop('SIGTERM');
    await cluster.eventually(
      'the release',
      () => cluster.muster('leases').out.includes('invoices-2 released it'),
      WAIT_MS,
    );
  },
  TEST_MS,
);
