/** `muster server` as in a container: nobody resolves its host name, and it cannot probe its members. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Service, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually, freePort, Inbox } from '@muster/testing';
import { repositoryFile } from './repository.js';

const MUSTER_TOKEN = 'a-token-for-all-agents';
let server: TestServer;
let inbox: Inbox;
let running: Service;
let billing: Service;
let env: Record<string, string>;

beforeAll(async () => {
  [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
  writeFileSync(join(server.home, 'roles'), `agent ${MUSTER_TOKEN}\n`);
  env = {
    MUSTER_ACCESS_ROLES_FILE: join(server.home, 'roles'),
    MUSTER_ACCESS_OPEN_READS: 'true',
    MUSTER_ACCESS_OPEN_METRICS: 'true',
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url,
    MUSTER_NOTIFY_WAIT_MS: '0',
    MUSTER_PROBLEMS_MIN_MEMBERS: 'mailer=1',
    MUSTER_PROBLEMS_GRACE_MS: '0',
  };
  // A name with an empty label fails without a query.
  running = await server.start({ ...env, MUSTER_NODE_ADVERTISE_HOST: 'first..invalid' });
  billing = await server.join('billing', { MUSTER_TOKEN });
  // The parts serve before their own agents have joined.
  await Promise.all(
    ['coordinator-1', 'gateway-1'].map((id) => server.answers(`/cluster/members/${id}`, '"status":"HEALTHY"')),
  );
}, WAIT_MS);
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

async function exitOf(process: Service): Promise<string> {
  await process.succeeds(WAIT_MS);
  return process.report();
}

test('it has no members but its two parts and the service, and the health check of the image finds it', async () => {
  const { membership } = JSON.parse(await server.read('/cluster/status')) as { membership: object };
  expect(Object.keys(membership).toSorted()).toEqual(['billing', 'coordinator-1', 'gateway-1']);
  const script = repositoryFile('docker/health-check.sh');
  expect(await exitOf(Service.run('check', 'bash', [script], { MUSTER_NODE_DATA_DIR: server.home }))).toMatch('code 0');
});

test(
  'its second port has the metrics of work',
  async () => {
    const [, url = ''] =
      /"httpUrl":"(.*?)"/.exec(await server.answers('/cluster/members/billing', '"httpUrl":"')) ?? [];
    await fetch(`http://127.0.0.1:${new URL(url).port}`);
    const scrape = async (): Promise<string> => (await fetch(`http://127.0.0.1:${server.port + 1}/metrics`)).text();
    const text = await eventually('work is counted', scrape, (one) => one.includes('cluster_work_total{'), WAIT_MS);
    expect(text).toMatch(/^cluster_work_total\{member_service="billing",.*\} 1$/m);
    expect(text).toMatch(/^coordinator_limit_used_ratio\{limit="baseline-series"\} 0\.\d/m);
  },
  WAIT_MS,
);

test(
  'a second server on the same folder is refused',
  async () => {
    expect(await exitOf(server.muster(['server', '--port', String(server.port)]))).toMatch(/code 5: .* already/);
  },
  WAIT_MS,
);

test(
  'after kill -9 and under a new host name it keeps members and problems, and notifies while Kafka is away',
  async () => {
    await told('mailer');
    const before = await problemOf('mailer');
    const { processes } = JSON.parse(read('cluster.json')) as { processes: { pid: number }[] };
    for (const { pid } of [running, ...processes]) process.kill(pid, 'SIGKILL');
    // Like an agent that waits before it connects again.
    billing.pause();
    const KAFKA_BROKERS = `127.0.0.1:${await freePort()}`;
    const needs = { MUSTER_PROBLEMS_MIN_MEMBERS: 'mailer=1,search=1' };
    running = await server.start({ ...env, ...needs, KAFKA_BROKERS, MUSTER_NODE_ADVERTISE_HOST: 'second..invalid' });
    await server.answers('/cluster/members/billing/why', 'has never answered');
    billing.resume();
    await told('search');
    expect(await problemOf('mailer')).toEqual(before);
    await server.answers('/cluster/members/billing', '"vitals":{');
    const past = `/cluster/events?format=json&before=${Number.MAX_SAFE_INTEGER}&nodeId=billing`;
    const events = await server.answers(past, 'SUSPECT');
    expect(events).not.toContain('DOWN');
  },
  3 * WAIT_MS,
);

test(
  'a part that dies ends the whole',
  async () => {
    server.muster(['kill', 'gateway-1']);
    expect(await exitOf(running)).toMatch(/code 1: .*gateway-1 was killed by SIGKILL/);
    await expect(fetch(`http://127.0.0.1:${server.port + 1}`)).rejects.toThrow('fetch failed');
  },
  WAIT_MS,
);

const read = (name: string): string => readFileSync(join(server.home, name), 'utf8');
const told = (name: string) =>
  eventually(
    `a message about ${name}`,
    () => inbox.received,
    (all) => all.some(({ text }) => text.includes(name)),
    WAIT_MS,
  );

async function problemOf(name: string): Promise<unknown> {
  const { problems } = JSON.parse(await server.answers('/cluster/problems', name)) as {
    problems: { key: string; openedAtUnixMs: number }[];
  };
  const { key, openedAtUnixMs } = problems.find((one) => one.key.includes(name))!;
  expect(openedAtUnixMs).toBeGreaterThan(0);
  return { key, openedAtUnixMs };
}
