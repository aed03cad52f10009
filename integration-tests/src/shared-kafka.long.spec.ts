/** Two clusters with the same name on one Kafka, and two consumers of one cluster with a database each. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { programOf, scratchFolder, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';

const brokers = process.env['KAFKA_BROKERS'] ?? '';
const START_MS = 90_000;
const RECORDS = Array.from({ length: 48 }, (_, at) => ({ service: 'orders', source: `orders-${at}`, message: 'paid' }));

if (brokers === '') test.todo('clusters on one Kafka keep apart (set KAFKA_BROKERS=host:port to run it)');
else {
  const folder = scratchFolder('shared-kafka');
  const prefix = `${randomUUID().slice(0, 8)}.`;
  const ports = new Map<string, number>();
  const running = new Map<string, Service>();

  const urlOf = async (name: string): Promise<string> => {
    if (!ports.has(name)) ports.set(name, await freePort());
    return `http://127.0.0.1:${ports.get(name)}`;
  };
  /** A name is `CLUSTER-APP`, with any suffix. */
  async function start(name: string, env: Readonly<Record<string, string>> = {}): Promise<void> {
    const [cluster, app] = name.split('-') as [string, Parameters<typeof programOf>[0]];
    const settings = {
      KAFKA_BROKERS: brokers,
      MUSTER_KAFKA_PREFIX: prefix,
      MUSTER_CLUSTER_COORDINATORS: await urlOf(`${cluster}-coordinator`),
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: new URL(await urlOf(name)).port,
      MUSTER_RAFT_HOST: '127.0.0.1',
      MUSTER_RAFT_PORT: String(await freePort()),
      MUSTER_NODE_ID: name,
      MUSTER_NODE_DATA_DIR: join(folder, name),
    };
    running.set(name, Service.start(name, [programOf(app)], { ...settings, ...env }));
  }
  const stop = (...names: string[]) => Promise.all(names.map(async (name) => running.get(name)?.stop()));
  const read = async (name: string, path: string): Promise<string> => (await fetch((await urlOf(name)) + path)).text();
  const untilSays = (name: string, path: string, pattern: RegExp): Promise<RegExpExecArray> =>
    until(`${name} to say ${pattern}`, START_MS, async () => pattern.exec(await read(name, path)) ?? undefined);
  const untilReady = (name: string) => untilSays(name, '/health/ready', /"status":"ready"/);
  const untilStored = (name: string, posts: number) =>
    untilSays(name, '/logs/count', new RegExp(`"count":${posts * RECORDS.length}\\b`));
  async function post(name: string): Promise<boolean> {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(RECORDS) };
    return (await fetch(`${await urlOf(name)}/logs`, request)).ok;
  }
  const membersOf = async (name: string): Promise<string[]> =>
    Object.keys((JSON.parse(await read(name, '/cluster/status')) as { membership: object }).membership).toSorted();

  const LIVE = ['live-consumer', 'live-coordinator', 'live-producer'];
  beforeAll(async () => {
    for (const name of LIVE) await start(name);
    for (const name of LIVE) await untilReady(name);
    await untilSays('live-coordinator', '/cluster/kafka', /"state":"open"/);
  }, 2 * START_MS);
  afterAll(async () => {
    await stop(...running.keys());
    rmSync(folder, { recursive: true, force: true });
  }, START_MS);

  test(
    'a second cluster takes no records and no members, with its coordinator or without',
    async () => {
      await start('test-consumer');
      await untilSays('test-consumer', '/health/ready', /waits until its coordinators.*kafka\.prefix/);
      for (const name of ['test-coordinator', 'test-producer', 'test-gateway']) await start(name);
      for (const name of ['test-coordinator', 'test-producer', 'test-consumer'])
        await untilSays(name, '/health/ready', /belong to another cluster.*kafka\.prefix/);

      expect([await post('test-producer'), await post('live-producer')]).toEqual([false, true]);
      await untilStored('live-consumer', 1);
      expect((await untilSays('test-consumer', '/logs/count', /"count":(\d+)/))[1]).toBe('0');
      for (const member of [/test-producer/, /test-gateway/])
        await untilSays('test-coordinator', '/cluster/status', member);
      expect(await membersOf('live-coordinator')).toEqual(LIVE);
      expect((await membersOf('test-coordinator')).filter((name) => !name.startsWith('test-'))).toEqual([]);
      await stop('test-coordinator', 'test-producer', 'test-consumer', 'test-gateway');
    },
    3 * START_MS,
  );

  test(
    'of two clusters without coordinators, the one that produces has the topics, and `muster dlq` knows it',
    async () => {
      const settingsOf = async (cluster: string) => ({
        MUSTER_KAFKA_PREFIX: `${prefix}alone.`,
        MUSTER_CLUSTER_COORDINATORS: await urlOf(`${cluster}-gateway`),
      });
      for (const cluster of ['shop', 'demo']) {
        const alone = { MUSTER_CLUSTER_BACKEND: 'sqlite', MUSTER_CLUSTER_COORDINATORS: '', KAFKA_BROKERS: '' };
        await start(`${cluster}-gateway`, { ...alone, MUSTER_CLUSTER_NAME: cluster });
      }
      for (const name of ['shop-gateway', 'demo-gateway']) await untilReady(name);
      await start('shop-producer', await settingsOf('shop'));
      await untilReady('shop-producer');
      await start('demo-producer', await settingsOf('demo'));
      await untilSays('demo-producer', '/health/ready', /belong to another cluster.*gateways\.shop/);
      expect([await post('demo-producer'), await post('shop-producer')]).toEqual([false, true]);

      const env = { MUSTER_BUS_URL: `kafka://${brokers}`, ...(await settingsOf('demo')) };
      const dlq = Service.start('dlq', [programOf('cli'), 'dlq', 'list'], env);
      await until(
        'dlq to refuse',
        START_MS,
        async () => /another cluster.*gateways\.shop/.exec(dlq.output) ?? undefined,
      );
      await stop('shop-gateway', 'demo-gateway', 'shop-producer', 'demo-producer');
    },
    3 * START_MS,
  );

  test(
    'a consumer with another database takes no partitions and answers no query, until the group has moved',
    async () => {
      await start('live-consumer-2');
      await untilSays('live-consumer-2', '/health/ready', /another database than live-consumer/);
      await untilSays('live-coordinator', '/cluster/members/live-consumer-2', /DEGRADED/);
      expect(await post('live-producer')).toBe(true);
      await untilStored('live-consumer', 2);
      expect(await read('live-consumer-2', '/stats')).toContain('"partitions":[]');
      expect(await read('live-consumer-2', '/logs/count')).toContain('"statusCode":503');

      await stop('live-consumer', 'live-consumer-2');
      await start('live-consumer-2');
      await untilStored('live-consumer-2', 2);
    },
    3 * START_MS,
  );

  test(
    'producers and consumers restart without coordinators, and new coordinators need one setting',
    async () => {
      await stop('live-coordinator', 'live-producer', 'live-consumer-2');
      for (const name of ['live-producer', 'live-consumer-2']) await start(name);
      await untilReady('live-producer');
      expect(await post('live-producer')).toBe(true);
      await untilStored('live-consumer-2', 3);

      rmSync(join(folder, 'live-coordinator'), { recursive: true });
      await start('live-coordinator');
      const [, owner = ''] = await untilSays('live-coordinator', '/health/ready', /kafka\.owner: ([\w-]+)/);
      await stop('live-coordinator');
      await start('live-coordinator', { MUSTER_KAFKA_OWNER: owner });
      await untilSays('live-coordinator', '/cluster/kafka', /"state":"open"/);
    },
    3 * START_MS,
  );

  test(
    'a log-in is not sent to a broker without TLS, and the error names the setting',
    async () => {
      await start('live-producer-2', { MUSTER_KAFKA_USERNAME: 'producer', MUSTER_KAFKA_PASSWORD: 'secret' });
      const [said] = await untilSays('live-producer-2', '/health/ready', /may not speak TLS[^"]*/);
      expect(said).toContain('set kafka.tls to false');
    },
    START_MS,
  );
}
