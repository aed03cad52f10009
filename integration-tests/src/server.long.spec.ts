/** `muster server` on a Kafka with TLS and a log-in, and its growth by the steps of docs/operating/server.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Service, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { SECURED_USERS, type SecuredKafka, startSecuredKafka } from '@muster/test-servers';
import { eventually, freePort } from '@muster/testing';
import kafkajs from 'kafkajs';

let kafka: SecuredKafka;
let servers: [TestServer, TestServer, TestServer];
let first: Service;
let env: Record<string, string>;

beforeAll(async () => {
  servers = await Promise.all([TestServer.plan(), TestServer.plan(), TestServer.plan()]);
  const started = await startSecuredKafka({ env: process.env }, { 'allow.everyone.if.no.acl.found': 'true' });
  if ('reason' in started) throw new Error(started.reason);
  kafka = started;
  env = {
    KAFKA_BROKERS: kafka.saslUrl,
    KAFKA_SASL_USERNAME: 'coordinator',
    KAFKA_SASL_PASSWORD: SECURED_USERS['coordinator']!,
    MUSTER_KAFKA_TLS_CA_FILE: kafka.authority.caFile,
  };
  first = await servers[0].start(env);
}, 3 * WAIT_MS);
afterAll(async () => {
  await Promise.all(servers.map((server) => server.close()));
  await kafka.stop();
}, WAIT_MS);

test(
  'it watches the groups of KAFKA_BROKERS, and creates no topic there',
  async () => {
    const client = new kafkajs.Kafka({
      brokers: [kafka.url],
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries: 10 },
    });
    const [admin, consumer] = [client.admin(), client.consumer({ groupId: 'shipping' })];
    try {
      await admin.connect();
      await admin.createTopics({
        waitForLeaders: false,
        topics: [{ topic: 'orders', numPartitions: 1, replicationFactor: 1 }],
      });
      await consumer.subscribe({ topic: 'orders' });
      await consumer.run({ eachMessage: () => Promise.resolve() });
      await servers[0].answers('/cluster/groups', 'shipping');
      expect((await admin.listTopics()).filter((name) => !name.startsWith('__'))).toEqual(['orders']);
    } finally {
      await Promise.all([admin.disconnect(), consumer.disconnect()]);
    }
  },
  2 * WAIT_MS,
);

test(
  'it grows to three with its data and tokens, and then the first may be lost',
  async () => {
    const [one, two, three] = servers;
    const billing = await one.join('billing');
    expect(await one.muster(['cordon', 'billing', '--reason', 'before the growth']).succeeds(WAIT_MS)).toBe(true);
    const revoked = one.tokenOf('metrics');
    expect(await one.muster(['token', 'revoke', 'metrics', '--yes']).succeeds(WAIT_MS)).toBe(true);
    await first.stop();
    expect(first.report()).toMatch('exit code 0');
    const grown = async () => ({
      ...env,
      MUSTER_BUS_URL: `kafka://${kafka.saslUrl}`,
      MUSTER_CLUSTER_COORDINATORS: servers.map(({ port }) => `http://127.0.0.1:${port + 1}`).join(),
      MUSTER_CLUSTER_SECRET: readFileSync(join(one.home, 'secret'), 'utf8').trim(),
      MUSTER_RAFT_PORT: String(await freePort()),
    });
    first = await one.start(await grown());
    await two.start(await grown(), '--number', '2');
    const third = await three.start(await grown(), '--number', '3');
    await three.answers('/cluster/coordinators', '"mayFail":1');
    for (const server of [two, three]) await heardAt(server);
    expect(await answersTo(revoked)).toEqual([401, 401, 401]);
    const leaked = one.tokenOf('metrics');
    expect(await answersTo(leaked)).toEqual([200, 200, 200]);

    await third.stop();
    const revoking = two.muster(['token', 'revoke', 'metrics', '--yes']);
    expect(await revoking.succeeds(WAIT_MS)).toBe(true);
    expect(revoking.output.match(/Not yet in force at \S+/g)).toEqual([
      `Not yet in force at http://127.0.0.1:${three.port + 1}`,
    ]);
    await three.start(await grown(), '--number', '3');
    expect(await answersTo(leaked)).toEqual([401, 401, 401]);
    expect(await answersTo(three.tokenOf('metrics'))).toEqual([200, 200, 200]);
    await three.answers('/cluster/coordinators', '"mayFail":1');
    await heardAt(three);

    one.muster(['kill', 'coordinator-1']);
    await three.answers('/cluster/members/coordinator-1', '"status":"DOWN"');
    const member = await three.answers('/cluster/members/billing', '"status":"HEALTHY"');
    expect(member).toContain('cordoned');
    await billing.kill();
    await two.answers('/cluster/members/billing', '"status":"DOWN"');
  },
  5 * WAIT_MS,
);

/** The service knows only the first gateway, and learns of the others from there. */
function heardAt({ port, headers }: TestServer): Promise<unknown> {
  const member = async () => (await fetch(`http://127.0.0.1:${port + 1}/cluster/members/billing`, { headers })).text();
  return eventually('its heartbeats', member, (text) => text.includes('"vitals":{'), WAIT_MS);
}

const answersTo = (token: string | undefined): Promise<number[]> =>
  Promise.all(
    servers.map(
      async ({ url }) => (await fetch(`${url}/metrics`, { headers: { authorization: `Bearer ${token}` } })).status,
    ),
  );
