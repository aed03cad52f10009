/** Who may change something at a coordinator that has tokens, over real HTTP and real lanes. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent } from '@muster/agent';
import { onTimers } from '@muster/base';
import { LANE_PATH, LANE_PROTOCOL, OPERATOR_ACTIONS, SPEAKS_FOR_HEADER } from '@muster/contracts';
import { Inbox, until } from '@muster/testing';
import { beat } from '../testing/beats.js';
import { beating, endAll, overBus, start } from '../testing/coordinator-app.js';
import { useVirtualTime } from '../testing/time.js';

const SECRET = 'the secret of the cluster';
const [AGENT, N1, VIEWER, OPERATOR, GATEWAY] = ['agent', 'agent-n1', 'viewer', 'operator', 'gateway'].map(
  (name) => `token-of-the-${name}`,
) as [string, string, string, string, string];
const folder = mkdtempSync(join(tmpdir(), 'muster-access-'));
const rolesFile = join(folder, 'roles');
const ROLES = `agent ${AGENT}\nagent:n1 ${N1}\nviewer ${VIEWER}\noperator ${OPERATOR}\n`;
const TOKENS_AND_OPEN_READS = {
  MUSTER_ACCESS_ROLES_FILE: rolesFile,
  MUSTER_ACCESS_OPEN_READS: 'true',
  MUSTER_ACCESS_OPEN_METRICS: 'true',
};
const timers = useVirtualTime();
beforeEach(() => writeFileSync(rolesFile, ROLES));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

async function closed() {
  const app = await start(undefined, { ...TOKENS_AND_OPEN_READS, MUSTER_CLUSTER_SECRET: SECRET });
  const post = async (path: string, token: string | undefined, body: unknown = {}) =>
    app.json(path, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      },
      body: JSON.stringify(body),
    });
  return { ...app, post };
}

test('orders are given by operators and by who knows the secret', async () => {
  const { post, bus, until: becomes, status } = await closed();
  beating({ nodeId: 'n1' }, overBus(bus));
  await becomes('n1', 'HEALTHY');
  for (const what of OPERATOR_ACTIONS) {
    const path = `/cluster/members/n1/${what}`;
    expect(await post(path, undefined)).toMatchObject({
      code: 401,
      body: { code: 'UNAUTHENTICATED', message: expect.stringContaining('MUSTER_TOKEN') },
    });
    expect(await post(path, 'a token that nobody knows')).toMatchObject({ code: 401 });
    for (const token of [AGENT, VIEWER]) expect(await post(path, token)).toMatchObject({ code: 403 });
    expect((await post(path.replace('members', '%6dembers'), undefined)).code).toBe(401);
  }
  expect((await status()).membership['n1']).toMatchObject({
    status: 'HEALTHY',
    marks: [],
  });
  // It came over the bus, where anybody can speak for it. A coordinator says `false` only some time after its start.
  expect((await status()).membership['n1']?.isAuthenticated).toBeUndefined();
  expect((await post('/cluster/members/n1/drain', OPERATOR)).code).toBe(200);
  expect((await post('/cluster/members/n1/uncordon', SECRET)).code).toBe(200);
  expect((await post('/raft/snapshot', undefined)).code).toBe(401);
  expect((await post('/raft/snapshot', VIEWER)).code).toBe(403);
  for (const token of [OPERATOR, SECRET]) expect((await post('/raft/snapshot', token)).code).toBe(200);
});

test('a gateway gives orders for people, and for nobody else; only it may name them', async () => {
  writeFileSync(rolesFile, `${ROLES}gateway ${GATEWAY}\n`);
  const { json, bus, until: becomes } = await closed();
  beating({ nodeId: 'n1' }, overBus(bus));
  await becomes('n1', 'HEALTHY');
  const give = async (path: string, token: string, headers: Record<string, string>): Promise<number> => {
    const type = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
    return (await json(path, { method: 'POST', headers: { ...type, ...headers }, body: '{"by":"x","reason":"why"}' }))
      .code;
  };
  const speaking = { [SPEAKS_FOR_HEADER]: '%C3%BCmit' };
  const drain = '/cluster/members/n1/drain';
  expect(await give(drain, GATEWAY, {})).toBe(403);
  for (const token of [OPERATOR, AGENT, VIEWER]) expect(await give(drain, token, speaking)).toBe(403);
  expect(await give('/raft/snapshot', GATEWAY, speaking)).toBe(403);
  expect(await give(drain, GATEWAY, speaking)).toBe(200);
  expect(JSON.stringify((await json('/cluster/events?format=json')).body)).toContain('drained by ümit: why');
});

test('reading takes a token where that is set', async () => {
  const { json } = await start(undefined, {
    ...TOKENS_AND_OPEN_READS,
    MUSTER_ACCESS_OPEN_READS: 'false',
  });
  const codes = async (path: string): Promise<number[]> =>
    Promise.all(
      [undefined, AGENT, VIEWER, OPERATOR].map(
        async (token) =>
          (await json(path, token === undefined ? {} : { headers: { authorization: `Bearer ${token}` } })).code,
      ),
    );
  for (const path of ['/cluster/status', '/cluster/members', '/raft/status'])
    expect(await codes(path)).toEqual([401, 403, 200, 200]);
  expect(await codes('/cluster/coordinators')).toEqual([401, 200, 200, 200]);
  expect(await codes('/health/live')).toEqual([200, 200, 200, 200]);
});

test('beats and good-byes are posted by agents, each for its own nodes', async () => {
  const { post, status } = await closed();
  const beats = [beat({ nodeId: 'n1', service: 'billing' })];
  expect((await post('/cluster/beats', undefined, beats)).code).toBe(401);
  expect((await post('/cluster/beats', OPERATOR, beats)).code).toBe(403);
  expect(
    await post('/cluster/beats', N1, [beat({ nodeId: 'n1' }), beat({ nodeId: 'n2', state: 'left' })]),
  ).toMatchObject({
    code: 403,
    body: { message: expect.stringContaining("not for 'n2'") },
  });
  expect((await status()).membership).not.toHaveProperty('n1');
  for (const token of [N1, AGENT]) expect((await post('/cluster/beats', token, beats)).code).toBe(200);
});

test('a token for some nodes announces no service of Muster, by HTTP or on a lane', async () => {
  const { post, url, status } = await closed();
  expect(await post('/cluster/beats', N1, [beat({ nodeId: 'n1', service: 'consumer' })])).toMatchObject({
    code: 403,
    body: { message: expect.stringContaining('add service:consumer') },
  });
  const said: string[] = [];
  const log = (facts: object, message: string): void => void said.push(message + JSON.stringify(facts));
  const agent = new Agent({
    ...onTimers(timers),
    nodeId: 'n1',
    service: 'producer',
    coordinators: [url],
    token: N1,
    heartbeat: { intervalMs: 100 },
    worker: false,
    logger: { debug: () => {}, info: log, warn: log, error: log },
  });
  try {
    await agent.start();
    await timers.until('the agent says why', () => said.some((line) => line.includes('add service:producer')));
    expect((await status()).membership).not.toHaveProperty('n1');
  } finally {
    agent.stop();
  }
});

test("a service's token acts for no member of another service, on any way in", async () => {
  const token = 'the-token-of-billing';
  writeFileSync(rolesFile, `${ROLES}agent,service:billing ${token}\n`);
  const { post, bus, url, until: becomes, status } = await closed();
  beating({ nodeId: 'shop-1', service: 'shop' }, overBus(bus));
  await becomes('shop-1', 'HEALTHY');
  const claim = { nodeId: 'shop-1', service: 'billing' };
  for (const [path, body] of [
    ['beats', { ...claim, state: 'left' }],
    ['beats', [beat({ ...claim, state: 'left', seq: 1e6 })]],
    ['registrations/register', claim],
    ['groups/remedy', { nodeId: 'shop-1', group: 'orders' }],
    ['leases/batch', { requests: [{ ...claim, steps: [{ kind: 'renew', name: 'a', owner: 'o', ttlMs: 1000 }] }] }],
    ['leases/steps', { ...claim, steps: [{ kind: 'renew', name: 'a', owner: 'o', ttlMs: 1000 }] }],
  ] as const)
    expect([path, await post(`/cluster/${path}`, token, body)]).toMatchObject([
      path,
      { code: 403, body: { message: expect.stringContaining('muster forget shop-1') } },
    ]);
  const headers = { connection: 'Upgrade', upgrade: LANE_PROTOCOL, authorization: `Bearer ${token}` };
  const [, lane] = (await once(get(url + LANE_PATH, { headers }), 'upgrade')) as [unknown, Socket];
  lane.write(`${JSON.stringify({ v: 1, kind: 'hello', nodeId: 'shop-1', incarnation: 1 })}\n`);
  await once(lane.resume(), 'close');
  expect(await (await fetch(`${url}/metrics`)).text()).toMatch(/coordinator_lanes_cut_total\S*not-allowed\S* 1/);
  expect((await status()).membership['shop-1']?.status).toBe('HEALTHY');
  expect((await post('/cluster/beats', token, { nodeId: 'billing-1', service: 'billing' })).code).toBe(200);
});

test('no route that reads shows a secret, except the snapshot to an operator', async () => {
  const marker = 'T0PSECRET';
  const secret = `${SECRET} ${marker}`;
  const tokens = ['agent', 'viewer', 'writer', 'gateway', 'operator'].map((role) => [role, `${role}-token-${marker}`]);
  writeFileSync(rolesFile, tokens.map((line) => line.join(' ')).join('\n'));
  const inbox = await Inbox.open();
  const {
    url,
    json,
    until: becomes,
  } = await start(undefined, {
    ...TOKENS_AND_OPEN_READS,
    MUSTER_CLUSTER_SECRET: secret,
    MUSTER_NOTIFY_WEBHOOK_URL: `${inbox.url}/${marker}`,
    MUSTER_NOTIFY_SLACK_URL: `${inbox.url}/slack/${marker}`,
    MUSTER_NOTIFY_ALIVE_URL: `${inbox.url}/alive/${marker}`,
  });
  const check = { url: `${inbox.url.replace('//', `//me:${marker}@`)}/?key=${marker}`, headers: { 'x-key': marker } };
  const body = JSON.stringify({ nodeId: 'web-1', service: 'web', checks: [check] });
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${secret}` };
  await becomes('c1', 'HEALTHY');
  expect((await json('/cluster/registrations/register', { method: 'POST', headers, body })).code).toBe(200);
  await becomes('web-1', 'HEALTHY');
  const { paths } = (await json('/docs-json')).body as { readonly paths: Readonly<Record<string, object>> };
  const reads = Object.keys(paths).filter((path) => 'get' in paths[path]!);
  const shown: string[] = [];
  for (const [role, token] of [['nobody'], ...tokens])
    for (const path of reads) {
      const query = path === '/cluster/events' ? '?format=json&since=0' : '';
      const answer = await fetch(url + path.replace('{nodeId}', 'web-1') + query, {
        headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      });
      let text = '';
      for await (const piece of answer.body!.pipeThrough(new TextDecoderStream()))
        if ((text += piece).includes('web-1') && path === '/cluster/watch') break;
      if (text.includes(marker)) shown.push(`${role} ${path}`);
    }
  await inbox.close();
  expect(shown).toEqual(['operator /raft/snapshot']);
  expect(await json('/raft/snapshot')).toMatchObject({
    code: 401,
    body: { message: expect.stringContaining('secrets of checks') },
  });
});

test('an order is stored with the name of its token, and a name in its body is marked', async () => {
  writeFileSync(rolesFile, `${ROLES}operator,name:deploy the-token-of-deploy\n`);
  const { post, json, bus, until: becomes } = await closed();
  beating({ nodeId: 'n1' }, overBus(bus));
  await becomes('n1', 'HEALTHY');
  await post('/cluster/members/n1/cordon', OPERATOR, { by: 'ada' });
  await post('/cluster/members/n1/uncordon', 'the-token-of-deploy', { by: 'ada', reason: 'done' });
  await post('/cluster/members/n1/drain', 'the-token-of-deploy');
  const events = JSON.stringify((await json('/cluster/events?format=json')).body);
  expect(events).toContain('cordoned by ada (unverified)"');
  expect(events).toContain('uncordoned by ada (unverified) with token deploy: done');
  expect(events).toContain('drained by token deploy');
});

test('the login in the address of a member is shown nowhere', async () => {
  const { post, json, until: becomes } = await start();
  beating({ nodeId: 'n1', httpUrl: 'http://me:hunter2@127.0.0.1:1/base?key=hunter2' }, (one) => post([one]));
  expect((await becomes('n1', 'HEALTHY')).membership['n1']?.httpUrl).toBe('http://127.0.0.1:1/base');
  expect(JSON.stringify((await json('/cluster/events?format=json')).body)).not.toContain('hunter2');
});

test('a lane is for an agent with a token, which can be renewed while both run', async () => {
  const { url, service, status } = await closed();
  const said: string[] = [];
  const log = (_: object, message: string): void => void said.push(message);
  let token: string | undefined;
  const agent = new Agent({
    ...onTimers(timers),
    nodeId: 'n1',
    service: 'billing',
    coordinators: [url],
    token: () => token,
    heartbeat: { intervalMs: 100 },
    worker: false,
    logger: { debug: log, info: log, warn: log, error: log },
  });
  const lanes = async (): Promise<number> =>
    (await service.host.metrics.getSingleMetric('coordinator_lanes_open')?.get())?.values[0]?.value ?? 0;
  try {
    await agent.start();
    await timers.until('the agent says why', () => said.some((line) => /wants a token .*none is set/.test(line)));
    expect(await lanes()).toBe(0);
    token = N1;
    await timers.until('it has a lane', async () => (await lanes()) === 1);
    await timers.until('its word counts', async () => (await status()).membership['n1']?.isAuthenticated === true);
    writeFileSync(rolesFile, ROLES.replace(N1 ?? '', 'another-token-for-n1'));
    await until('it is cut off', async () => (await lanes()) === 0);
    token = 'another-token-for-n1';
    await timers.until('it is back', async () => (await lanes()) === 1);
  } finally {
    agent.stop();
  }
});

test.each([
  ['is not there', null, /ENOENT/],
  ['says nothing', '', /no token/],
])('a coordinator whose file %s does not start open to all', async (_, text, says) => {
  if (text === null) rmSync(rolesFile);
  else writeFileSync(rolesFile, text);
  await expect(closed()).rejects.toThrow(says);
});

test.each([
  ['runs open beyond its machine', { MUSTER_HTTP_HOST: '0.0.0.0', MUSTER_ACCESS_OPEN: 'true' }, true],
  ['has tokens', { MUSTER_HTTP_HOST: '0.0.0.0', ...TOKENS_AND_OPEN_READS }, false],
  ['listens on this machine alone', {}, false],
])('a coordinator that %s says whether others can change members', async (_, env, isExposed) => {
  const { status, service } = await start(undefined, env as Record<string, string>);
  expect((await status()).isExposed ?? false).toBe(isExposed);
  const { values } = (await service.host.metrics.getSingleMetric('coordinator_exposed')?.get()) ?? { values: [] };
  expect(values.map(({ value }) => value)).toEqual([isExposed ? 1 : 0]);
});
