import 'reflect-metadata';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { digestOfKey, drawApiKey, editUsers, hashPassword, withUser } from '@muster/accounts';
import { type RunningService, startService } from '@muster/service-host';
import { until } from '@muster/testing';
import { gatewayService } from '../src/gateway-service.js';
import { Browser } from '../testing/browser.js';
import { FakeCoordinator } from '../testing/fake-coordinator.js';
import { memberOf, statusOf } from '../testing/members.js';

const PASSWORD = 'correct horse battery';
const KEY = drawApiKey();
const [OWN, OPERATOR, VIEWER] = ['token-of-this-gateway', 'token-of-an-operator', 'token-of-a-viewer'];

interface Order {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
}

let folder = '';
let coordinator: FakeCoordinator;
const orders: Order[] = [];
const running: RunningService[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'muster-orders-'));
  writeFileSync(join(folder, 'roles'), `operator ${OPERATOR}\nviewer ${VIEWER}\n`);
  const proof = await hashPassword(PASSWORD);
  for (const [name, role, proven] of [
    ['ümit', 'operator', proof],
    ['bob', 'viewer', proof],
    ['ci', 'operator', digestOfKey(KEY)],
  ] as const)
    await editUsers(join(folder, 'users'), (text) => withUser(text, { name, role, proof: proven }));
  coordinator = await FakeCoordinator.start(statusOf(memberOf('orders-1', {})));
  coordinator.answer = (url, response) => {
    let text = '';
    response.req.setEncoding('utf8').on('data', (piece: string) => (text += piece));
    response.req.on('end', () => {
      orders.push({ url, headers: response.req.headers, body: text === '' ? null : JSON.parse(text) });
      response.writeHead(200, { 'content-type': 'application/json' }).end('{"changed":true}');
    });
  };
});
afterEach(async () => {
  orders.length = 0;
  await Promise.all(running.splice(0).map((one) => one.close()));
});
afterAll(async () => {
  await coordinator.close();
  rmSync(folder, { recursive: true, force: true });
});

async function gateway(env: Record<string, string> = {}): Promise<string> {
  const one = await startService(
    gatewayService({
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_HTTP_HOST: '0.0.0.0',
      MUSTER_HTTP_PORT: '0',
      MUSTER_LOG_LEVEL: 'silent',
      MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: coordinator.url,
      MUSTER_ACCESS_ROLES_FILE: join(folder, 'roles'),
      MUSTER_TOKEN: OWN,
      ...env,
    }),
  );
  running.push(one);
  const url = `http://127.0.0.1:${one.port}`;
  await until('it is ready', async () => (await fetch(`${url}/health/ready`)).status === 200);
  return url;
}

async function signedIn(base: string, name: string): Promise<{ browser: Browser; csrf: Record<string, string> }> {
  const browser = new Browser(base);
  const answer = await browser.post('/login', { name, password: PASSWORD });
  const { csrfToken } = (await answer.json()) as { csrfToken: string };
  return { browser, csrf: { 'x-csrf-token': csrfToken } };
}
const DRAIN = '/cluster/members/orders-1/drain';

test('an order is given in the name of who is signed in, whatever the body says, with the token of the gateway', async () => {
  const { browser, csrf } = await signedIn(await gateway(), 'ümit');
  const answer = await browser.post(DRAIN, { reason: 'new kernel', by: 'somebody else' }, csrf);
  expect([answer.status, await answer.json()]).toEqual([200, { changed: true }]);
  expect(orders).toMatchObject([
    {
      url: DRAIN,
      headers: { authorization: `Bearer ${OWN}`, 'x-muster-speaks-for': '%C3%BCmit' },
      body: { reason: 'new kernel', by: 'ümit' },
    },
  ]);
  expect(orders[0]?.headers.cookie).toBeUndefined();
});

test('without the token of the session, for viewers and for nobody, no coordinator hears of it', async () => {
  const base = await gateway();
  const [operator, viewer] = [await signedIn(base, 'ümit'), await signedIn(base, 'bob')];
  expect(await (await operator.browser.post(DRAIN, {})).json()).toMatchObject({ code: 'CSRF_TOKEN_WRONG' });
  expect((await operator.browser.post(DRAIN, {}, viewer.csrf)).status).toBe(403);
  expect((await viewer.browser.post(DRAIN, {}, viewer.csrf)).status).toBe(403);
  expect((await new Browser(base).post(DRAIN, {})).status).toBe(401);
  const foreign = { ...operator.csrf, origin: 'https://evil.example', 'sec-fetch-site': 'cross-site' };
  expect((await operator.browser.post(DRAIN, {}, foreign)).status).toBe(403);
  expect((await new Browser(base).post(DRAIN, {}, { 'x-muster-speaks-for': 'ümit' })).status).toBe(401);
  expect(orders).toEqual([]);
});

test('programs give orders by API key in their name, and by token as before', async () => {
  const browser = new Browser(await gateway());
  const as = (token: string): Promise<Response> =>
    browser.post(DRAIN, { by: 'a script' }, { authorization: `Bearer ${token}` });
  expect((await as(KEY)).status).toBe(200);
  expect((await as(OPERATOR)).status).toBe(200);
  for (const [token, status] of [
    [VIEWER, 403],
    ['a-token-that-nobody-knows', 401],
  ] as const)
    expect((await as(token)).status).toBe(status);
  expect(orders.map(({ headers, body }) => [headers.authorization, headers['x-muster-speaks-for'], body])).toEqual([
    [`Bearer ${OWN}`, 'ci', { by: 'ci' }],
    [`Bearer ${OPERATOR}`, undefined, { by: 'a script (unverified)' }],
  ]);
});

test('on the machine itself nobody has to sign in, and the gateway lends its token to nobody', async () => {
  const base = await gateway({ MUSTER_HTTP_HOST: '127.0.0.1', MUSTER_ACCESS_ROLES_FILE: '' });
  expect(await (await fetch(`${base}/api/session`)).json()).toMatchObject({ user: 'local', role: 'operator' });
  expect((await new Browser(base).post(DRAIN, { by: 'me' })).status).toBe(200);
  expect(orders).toMatchObject([{ body: { by: 'me' } }]);
  expect(orders[0]?.headers.authorization).toBeUndefined();
});

test('where reading is closed, people who are signed in read, also what only coordinators know', async () => {
  const base = await gateway();
  const { browser } = await signedIn(base, 'bob');
  const why = '/cluster/members/orders-1/why';
  for (const path of ['/cluster/status', why]) {
    expect((await fetch(base + path)).status).toBe(401);
    expect((await browser.get(path)).status).toBe(200);
    expect((await fetch(base + path, { headers: { authorization: `Bearer ${VIEWER}` } })).status).toBe(200);
  }
  expect(orders.map(({ url, headers }) => [url, headers.authorization])).toEqual([
    [why, `Bearer ${OWN}`],
    [why, `Bearer ${VIEWER}`],
  ]);
});

test('B4, B6, C1: where there are users and no tokens, the fleet is shown after a sign-in or with an API key', async () => {
  const base = await gateway({ MUSTER_ACCESS_ROLES_FILE: '' });
  const { browser } = await signedIn(base, 'bob');
  for (const path of ['/api/cluster/status', '/api/fleet/cluster/nodes', '/api/cluster/health-check']) {
    expect((await fetch(base + path)).status).toBe(401);
    expect((await browser.get(path)).status).toBe(200);
    expect((await fetch(base + path, { headers: { authorization: `Bearer ${KEY}` } })).status).toBe(200);
  }
  for (const path of ['/api/cluster/health', '/cluster/status']) expect((await fetch(base + path)).status).toBe(200);
});

test('where reading is closed, a live view ends with its session, and those of others go on', async () => {
  const base = await gateway({ MUSTER_ACCESS_OPEN_METRICS: 'true' });
  const [staying, leaving] = [await signedIn(base, 'ümit'), await signedIn(base, 'bob')];
  const kept = await staying.browser.get('/cluster/watch?detail=brief');
  const ended = await leaving.browser.get('/cluster/watch?detail=brief');
  await leaving.browser.post('/logout', {}, leaving.csrf);
  await expect(ended.text()).rejects.toMatchObject({ message: 'terminated' });
  expect(await (await fetch(`${base}/metrics`)).text()).toMatch(/^gateway_watchers(\{.*\})? 1$/m);
  await kept.body?.cancel();
});
