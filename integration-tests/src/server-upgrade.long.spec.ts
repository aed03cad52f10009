/** Three servers of the previous release are upgraded in turn with no step, and then encrypt as docs/operating/tls.md says. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, Service, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { type SecuredKafka, startSecuredKafka } from '@muster/test-servers';
import { freePort } from '@muster/testing';
import { pastRelease } from '../../tools/past-release.mjs';

let old: string;
let kafka: SecuredKafka;
let servers: TestServer[];
let raftPorts: number[];
const running: Service[] = [];

beforeAll(async () => {
  old = await pastRelease();
  servers = await Promise.all([TestServer.plan(), TestServer.plan(), TestServer.plan()]);
  raftPorts = await Promise.all(servers.map(() => freePort()));
  const started = await startSecuredKafka({ env: process.env }, { 'allow.everyone.if.no.acl.found': 'true' });
  if ('reason' in started) throw new Error(started.reason);
  kafka = started;
}, 5 * WAIT_MS);
afterAll(async () => {
  await Promise.all([...running.map((service) => service.stop()), ...servers.map((server) => server.close())]);
  await kafka.stop();
}, WAIT_MS);

async function start(at: number, build: string, scheme: string): Promise<void> {
  const server = servers[at]!;
  server.build = build;
  const env = {
    MUSTER_ACCESS_OPEN: 'false',
    MUSTER_BUS_URL: `kafka://${kafka.url}`,
    MUSTER_CLUSTER_COORDINATORS: servers.map(({ port }) => `${scheme}://127.0.0.1:${port + 1}`).join(),
    MUSTER_CLUSTER_SECRET: 'the-secret-of-three-servers',
    MUSTER_RAFT_PORT: String(raftPorts[at]),
  };
  running[at] = await server.start(env, '--number', String(at + 1));
}

/** The last goes first, so that no server can count on the first for its authority. */
async function restartInTurn(scheme: string): Promise<void> {
  for (const at of [2, 0, 1]) {
    await running[at]!.stop();
    await start(at, ROOT, scheme);
    for (const server of servers) await server.answers('/cluster/coordinators', '"mayFail":1');
  }
}

test(
  'an old agent with its old token is never in doubt, and a pinned token works at all three',
  async () => {
    const [one, , three] = servers as [TestServer, TestServer, TestServer];
    await Promise.all(servers.map((_, at) => start(at, old, 'http')));
    const token = one.tokenOf('agent') ?? '';
    const program = join(one.home, 'billing.cjs');
    writeFileSync(program, "require('node:http').createServer().listen(0, '127.0.0.1');");
    const env = { MUSTER_URL: one.url, MUSTER_TOKEN: token, MUSTER_SERVICE: 'billing', MUSTER_NODE_ID: 'billing' };
    running[3] = Service.start('billing', ['--require', join(old, 'libs/sdk/agent/dist/register.js'), program], env);
    await one.answers('/cluster/members/billing', '"status":"HEALTHY"');

    await restartInTurn('http');
    await restartInTurn('https');

    expect(one.tokenOf('agent')).toBe(token);
    const events = await three.read('/cluster/events?format=json&nodeId=billing');
    expect(events).toContain('HEALTHY');
    expect(events).not.toMatch(/SUSPECT|DOWN/);
    const showing = three.muster(['token', 'show', 'agent']);
    expect(await showing.succeeds(WAIT_MS)).toBe(true);
    const pinned = showing.output.trim();
    expect(pinned).toMatch(new RegExp(`^${token}~[0-9a-f]{32}$`));
    for (const [at, server] of servers.entries()) await server.join(`pinned-${at}`, { MUSTER_TOKEN: pinned });
  },
  8 * WAIT_MS,
);
