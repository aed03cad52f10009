/** Gateways, agents and a shared backend, and nothing else: no Kafka, no coordinator. */
import 'reflect-metadata';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent, type AgentOptions } from '@muster/agent';
import { clusterEventSchema, clusterHistorySchema, clusterStatusSchema, whySchema } from '@muster/contracts';
import { type RunningService, startService } from '@muster/service-host';
import { eventually, until } from '@muster/testing';
import { gatewayService } from '../src/gateway-service.js';
import { beatOf } from '../testing/backend-gateways.js';
import { silentLogger } from '../testing/silent-logger.js';
import { says, Upstream } from '../testing/upstream.js';

let folder = '';
const open: (() => Promise<unknown>)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-alone-'));
});
afterEach(async () => {
  for (const close of open.splice(0).toReversed()) await close();
  rmSync(folder, { recursive: true, force: true });
});

async function gateway(nodeId: string, env: Record<string, string> = {}): Promise<RunningService> {
  const running = await startService(
    gatewayService({
      MUSTER_CLUSTER_NODE_ID: nodeId,
      MUSTER_NODE_DATA_DIR: join(folder, nodeId),
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: '0',
      MUSTER_LOG_LEVEL: 'silent',
      MUSTER_HEARTBEAT_INTERVAL_MS: '50',
      MUSTER_CLUSTER_BACKEND: 'sqlite',
      MUSTER_CLUSTER_STATE_PATH: join(folder, 'shared.db'),
      MUSTER_CLUSTER_HEARTBEAT_INTERVAL_MS: '200',
      MUSTER_CLUSTER_NODE_TIMEOUT_MS: '10000',
      ...env,
    }),
  );
  open.push(() => running.close());
  return running;
}

async function member(
  nodeId: string,
  gateways: readonly RunningService[],
  options: Partial<AgentOptions> = {},
): Promise<Agent> {
  const upstream = await Upstream.start(says(`from ${nodeId}`));
  const agent = new Agent({
    nodeId,
    service: 'consumer',
    tags: { 'muster-owner': 'muster' },
    httpUrl: upstream.url,
    coordinators: gateways.map(({ host }) => host.httpUrl),
    heartbeat: { intervalMs: 50 },
    worker: false,
    logger: silentLogger,
    ...options,
  });
  open.push(
    () => upstream.kill(),
    () => agent.leave(),
  );
  await agent.start();
  return agent;
}

const ask = (running: RunningService, path: string, init: RequestInit = {}) =>
  fetch(`http://127.0.0.1:${running.port}${path}`, init);
const read = async (running: RunningService, path: string): Promise<unknown> => (await ask(running, path)).json();
const order = (running: RunningService, path: string, headers: Record<string, string> = {}) =>
  ask(running, path, {
    method: 'POST',
    body: '{"by":"ada","reason":"new kernel"}',
    headers: { 'content-type': 'application/json', ...headers },
  });
const isShown = (running: RunningService, nodeId: string, status: string) => async () => {
  const answer = await ask(running, `/cluster/members/${nodeId}`);
  return answer.ok && ((await answer.json()) as { status: string }).status === status;
};

test('B1: agents beat to gateways, which route, list, drain and tell events together', async () => {
  const [one, two] = [await gateway('gateway-1'), await gateway('gateway-2')];
  const a = await member('a', [one, two]);
  await member('b', [one, two]);
  for (const nodeId of ['a', 'b', 'gateway-1', 'gateway-2'])
    for (const running of [one, two]) await until(`${nodeId} is HEALTHY`, isShown(running, nodeId, 'HEALTHY'));
  const status = clusterStatusSchema.parse(await read(two, '/cluster/status?consistency=linearizable'));
  expect(status).toMatchObject({ totalNodes: 4, hasQuorum: true });

  expect(await (await order(one, '/cluster/members/a/drain')).json()).toMatchObject({
    changed: true,
    member: { nodeId: 'a', marks: ['draining'] },
  });
  await until('the member is told', () => a.isDraining);
  await eventually(
    'the other gateway sends it nothing',
    async () => (await ask(two, '/api/logs')).text(),
    (text) => text === 'from b',
  );
  expect(whySchema.parse(await read(two, '/cluster/members/a/why'))).toMatchObject({
    marked: [
      { mark: 'draining', reasonFacts: { kind: 'operator', action: 'drain', by: 'ada', comment: 'new kernel' } },
    ],
  });
  expect((await order(one, '/cluster/members/nobody/drain')).status).toBe(404);
  expect((await order(one, '/cluster/members/a/forget')).status).toBe(409);

  await a.leave();
  await until('it left', isShown(two, 'a', 'LEFT'));
  const { events } = (await read(two, '/cluster/events?format=json&limit=1000')) as { events: unknown[] };
  const ofA = events.map((event) => clusterEventSchema.parse(event)).filter(({ subject }) => subject === 'a');
  expect(ofA.map(({ type }) => type.split('.')[3])).toEqual(['joining', 'healthy', 'updated', 'leaving', 'left']);
  expect(await read(one, '/cluster/events?format=json&nodeId=a&limit=1')).toMatchObject({
    events: [{ type: 'io.muster.member.left.v1' }],
    nextBefore: expect.any(Number),
  });
  const history = clusterHistorySchema.parse(await read(one, '/cluster/history?minutes=30'));
  expect([history.notWell[0], history.notWell.at(-1)]).toEqual([null, expect.any(Number)]);
  expect(await read(two, '/cluster/coordinators')).toMatchObject({ leaderId: null, servedBy: null, coordinators: [] });
  for (const query of ['', '?consistency=leader'])
    expect(await read(two, `/cluster/services${query}`)).toMatchObject({
      services: expect.arrayContaining([expect.objectContaining({ name: 'gateway', state: 'serving' })]),
    });
  expect(await read(two, '/cluster/groups?group=billing')).toEqual({ kafkas: [], groups: [] });
  expect(await read(two, '/cluster/leases')).toMatchObject({
    leases: [],
    hindrance: expect.stringContaining('need coordinators'),
  });
});

test('B4, B5, B6, C1, C3: the fleet answers on both paths, and data written at one gateway is read at the other', async () => {
  const [one, two] = [await gateway('gateway-1'), await gateway('gateway-2')];
  const isWhole = async () => ((await read(one, '/api/cluster/status')) as { active_nodes: number }).active_nodes === 2;
  await until('both are active', isWhole);
  await until(
    'both route',
    async () => (await ask(one, '/api/cluster/health')).ok && (await ask(two, '/api/cluster/health')).ok,
  );
  expect(await read(two, '/api/fleet/cluster/status')).toMatchObject({
    enabled: true,
    node_id: 'gateway-2',
    backend: 'sqlite',
    total_nodes: 2,
    nodes: [{ node_id: 'gateway-1', hostname: '127.0.0.1', port: one.port, url: one.host.httpUrl }, {}],
  });
  expect(await read(one, '/api/cluster/health-check')).toMatchObject({
    overall: 'healthy',
    backend: { connected: true, type: 'sqlite', error: null },
    nodes: [{ is_current: true }, { is_current: false }],
    sync: { synced: true, details: 'All nodes share data through the backend', error: null },
    failover: { ready: true, healthy_nodes: 2 },
  });
  await two.close();
  await until('one is left', async () => !(await isWhole()));
  expect(await read(one, '/api/cluster/nodes')).toEqual({ nodes: [expect.objectContaining({ node_id: 'gateway-1' })] });
});

test('where tokens are set they guard beats, orders and the fleet, and balancers need none', async () => {
  const rolesFile = join(folder, 'roles');
  writeFileSync(rolesFile, 'agent an-agents-own-token\nviewer a-viewers-own-token\noperator an-operators-token\n');
  const one = await gateway('gateway-1', {
    MUSTER_ACCESS_ROLES_FILE: rolesFile,
    MUSTER_ACCESS_OPEN_READS: 'true',
    MUSTER_TOKEN: 'an-agents-own-token',
  });
  await member('stranger', [one]);
  await member('a', [one], { token: 'an-agents-own-token' });
  await until('a is there', isShown(one, 'a', 'HEALTHY'));
  expect((await ask(one, '/cluster/members/stranger')).status).toBe(404);
  const statusWith = async (path: string, token?: string): Promise<number> =>
    (await ask(one, path, token === undefined ? {} : { headers: { authorization: `Bearer ${token}` } })).status;
  expect(await statusWith('/api/cluster/health')).toBe(200);
  for (const path of ['/api/cluster/status', '/api/fleet/cluster/nodes', '/api/cluster/health-check']) {
    expect(await statusWith(path)).toBe(401);
    expect(await statusWith(path, 'an-agents-own-token')).toBe(401);
    expect(await statusWith(path, 'a-viewers-own-token')).toBe(200);
  }
  const drain = async (token: string): Promise<number> =>
    (await order(one, '/cluster/members/a/drain', { authorization: `Bearer ${token}` })).status;
  expect(await drain('a-viewers-own-token')).toBe(403);
  expect(await drain('an-operators-token')).toBe(200);
});

test('B2: a gateway that stands alone works the same, for one node', async () => {
  const one = await gateway('gateway-1', { MUSTER_CLUSTER_ENABLED: 'false' });
  await member('a', [one]);
  for (const nodeId of ['a', 'gateway-1']) await until(`${nodeId} is there`, isShown(one, nodeId, 'HEALTHY'));
  expect(await (await ask(one, '/api/logs')).text()).toBe('from a');
  expect(await read(one, '/api/cluster/status')).toMatchObject({ enabled: false, total_nodes: 1, active_nodes: 1 });
});

const BEYOND_LOOPBACK = { MUSTER_HTTP_HOST: '0.0.0.0', MUSTER_NODE_ADVERTISE_HOST: '127.0.0.1' };

test('the token of an agent opens its service by tag beyond loopback, and speaks for no other node', async () => {
  const [rolesFile, token] = [join(folder, 'roles'), 'the-token-of-the-shop'];
  writeFileSync(rolesFile, `agent:shop-* ${token}\nviewer a-viewers-own-token\n`);
  const one = await gateway('gateway-1', {
    ...BEYOND_LOOPBACK,
    MUSTER_ACCESS_ROLES_FILE: rolesFile,
    MUSTER_ACCESS_OPEN_READS: 'true',
  });
  await member('shop-1', [one], { service: 'shop', tags: { expose: 'true' }, token });
  await eventually(
    'the shop answers',
    async () => (await ask(one, '/svc/shop/', { headers: { authorization: 'Bearer a-viewers-own-token' } })).text(),
    (text) => text === 'from shop-1',
  );
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
  const beatAs = async (nodeId: string, service = 'shop'): Promise<number> =>
    (
      await ask(one, '/cluster/beats', {
        method: 'POST',
        headers,
        body: JSON.stringify([{ ...beatOf(nodeId), service }]),
      })
    ).status;
  expect([await beatAs('shop-2'), await beatAs('billing-1'), await beatAs('shop-3', 'consumer')]).toEqual([
    200, 403, 403,
  ]);
  expect(await read(one, '/cluster/status')).not.toHaveProperty('isExposed');
});

test('a gateway that takes heartbeats from anybody says so, and believes no tag', async () => {
  const one = await gateway('gateway-1', { ...BEYOND_LOOPBACK, MUSTER_ACCESS_OPEN: 'true' });
  await until('it is a member', isShown(one, 'gateway-1', 'HEALTHY'));
  expect(await read(one, '/cluster/status')).toMatchObject({ isExposed: true });
  expect(await read(one, '/cluster/members/gateway-1')).not.toHaveProperty('isAuthenticated');
  expect(await (await ask(one, '/metrics')).text()).toMatch(/^gateway_exposed\S* 1$/m);
});

test('two processes with one node id are reported, and the older one is back when the newer one leaves', async () => {
  const one = await gateway('gateway-1', { MUSTER_STABILISATION_PERIOD_MS: '0' });
  await member('a', [one], { httpUrl: 'http://127.0.0.1:1' });
  await until('the first is there', isShown(one, 'a', 'HEALTHY'));
  const newer = await member('a', [one], { httpUrl: 'http://127.0.0.1:2' });
  const told = /two processes use this node id, at http:..127.0.0.1:1.* and http:..127.0.0.1:2/;
  const textOf = async (path: string): Promise<string> => (await ask(one, path)).text();
  await until('an event tells it', async () => told.test(await textOf('/cluster/events?format=json&nodeId=a')));
  expect(whySchema.parse(await read(one, '/cluster/members/a/why')).doubled?.detail).toMatch(told);
  expect(await textOf('/metrics')).toMatch(/^cluster_node_ids_doubled_total\S* 1$/m);
  await newer.leave();
  await eventually(
    'the older one is back',
    async () => clusterStatusSchema.parse(await read(one, '/cluster/status')).membership['a'],
    (a) => a?.status === 'HEALTHY' && new URL(a.httpUrl ?? '').port === '1',
  );
});

test('a small heartbeat makes a member, and a registration is refused in one line', async () => {
  const running = await gateway('gateway-1');
  const send = (method: string, path: string, body: object) =>
    ask(running, path, { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json' } });
  await until('the member', async () => {
    await (await send('POST', '/cluster/beats', { nodeId: 'py-1', service: 'py', address: '127.0.0.1:9' })).text();
    const { membership } = clusterStatusSchema.parse(await read(running, '/cluster/status'));
    return membership['py-1']?.httpUrl === 'http://127.0.0.1:9';
  });
  for (const answer of [
    await send('PUT', '/v1/agent/service/register', { Name: 'web', Port: 9 }),
    await send('POST', '/cluster/registrations/register', { nodeId: 'web-1', service: 'web' }),
  ])
    expect(await answer.json()).toMatchObject({
      statusCode: 409,
      message: expect.stringMatching(/^checked members need coordinators.*$/),
    });
});

test('gateways exclude a member at whose address another service answers, from its first record on', async () => {
  const [one, two] = [await gateway('gateway-1'), await gateway('gateway-2')];
  const admin = await Upstream.start(says('from admin'));
  open.push(() => admin.kill());
  await member('admin-1', [one], { service: 'admin', tags: {}, httpUrl: admin.url });
  await until('admin-1 is HEALTHY', isShown(two, 'admin-1', 'HEALTHY'));
  const beat = { ...beatOf('shop-1'), service: 'shop', httpUrl: admin.url, tags: { 'muster-proof': 'http' } };
  const headers = { 'content-type': 'application/json' };
  await ask(two, '/cluster/beats', { method: 'POST', headers, body: JSON.stringify([beat]) });
  await until('shop-1 has joined', isShown(one, 'shop-1', 'JOINING'));
  expect(await read(one, '/cluster/members/shop-1')).toMatchObject({
    excluded: { cause: 'address', answeredBy: { nodeId: 'admin-1' } },
  });
  expect(await read(one, '/cluster/members/admin-1')).not.toHaveProperty('excluded');
  expect(admin.requestCount).toBe(0);
});
