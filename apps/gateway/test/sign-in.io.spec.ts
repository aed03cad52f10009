import 'reflect-metadata';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  digestOfKey,
  drawApiKey,
  editUsers,
  hashPassword,
  type UserRole,
  withoutUser,
  withUser,
} from '@muster/accounts';
import { type RunningService, startService } from '@muster/service-host';
import { eventually } from '@muster/testing';
import { gatewayService } from '../src/gateway-service.js';
import { Browser } from '../testing/browser.js';

const PASSWORD = 'correct horse battery';
const KEY = drawApiKey();
const OPERATOR = 'token-of-an-operator';
let folder = '';
let one: RunningService;
let two: RunningService;
let proof = '';

const usersFile = (): string => join(folder, 'users');
const add = (name: string, role: UserRole, proven = proof): Promise<void> =>
  editUsers(usersFile(), (text) => withUser(text, { name, role, proof: proven }));

/** As compose runs them: reached by others, with one store of sessions. */
const gateway = (name: string): Promise<RunningService> =>
  startService(
    gatewayService({
      MUSTER_NODE_ID: name,
      MUSTER_NODE_DATA_DIR: join(folder, name),
      MUSTER_HTTP_HOST: '0.0.0.0',
      MUSTER_HTTP_PORT: '0',
      MUSTER_LOG_LEVEL: 'silent',
      MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
      MUSTER_SESSIONS_DB_PATH: join(folder, 'sessions.db'),
      MUSTER_ACCOUNTS_USERS_FILE: usersFile(),
    }),
  );

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'muster-sign-in-'));
  proof = await hashPassword(PASSWORD);
  await add('ada', 'operator');
  await add('bob', 'viewer');
  for (const name of ['operator', 'guessed']) await add(name, 'viewer');
  await add('ci', 'operator', digestOfKey(KEY));
  [one, two] = await Promise.all([gateway('gateway-1'), gateway('gateway-2')]);
});
afterAll(async () => {
  await Promise.all([one.close(), two.close()]);
  rmSync(folder, { recursive: true, force: true });
});

const browserAt = (running: RunningService, host = '127.0.0.1'): Browser =>
  new Browser(`http://${host}:${running.port}`);
/** The same person, led to another gateway. */
function movedTo(running: RunningService, browser: Browser): Browser {
  const moved = browserAt(running);
  for (const [name, value] of browser.cookies) moved.cookies.set(name, value);
  return moved;
}
async function signedIn(name = 'ada'): Promise<Browser> {
  const browser = browserAt(one);
  expect((await browser.submit('/login', { name, password: PASSWORD })).status).toBe(303);
  return browser;
}
const sessionOf = async (browser: Browser): Promise<Record<string, unknown>> =>
  (await (await browser.get('/api/session', { accept: '*/*' })).json()) as Record<string, unknown>;

test('B3/B7: who signs in at one gateway by the form is signed in at the other, and signed out at both', async () => {
  const browser = browserAt(one);
  expect(await (await browser.get('/login?next=/ui/x')).text()).toContain('value="/ui/x"');
  const answer = await browser.submit('/login', { name: ' Ada', password: PASSWORD, next: '/ui/x' });
  expect([answer.status, answer.headers.get('location')]).toEqual([303, '/ui/x']);
  const other = movedTo(two, browser);
  const session = await sessionOf(other);
  expect(session).toMatchObject({ user: 'ada', role: 'operator' });
  expect(Number(session['expiresAtUnixMs']) - Date.now()).toBeGreaterThan(3_500_000);
  expect((await other.submit('/logout', { csrfToken: 'guessed' })).status).toBe(403);
  expect((await other.submit('/logout', { csrfToken: String(session['csrfToken']) })).headers.get('location')).toBe(
    '/login?out',
  );
  expect(other.cookies.size).toBe(0);
  expect(await sessionOf(browser)).toMatchObject({ statusCode: 401, code: 'UNAUTHENTICATED' });
});

test('who opened /login by hand is led to the cluster, and from there on too', async () => {
  const browser = browserAt(one);
  const answer = await browser.submit('/login', { name: 'ada', password: PASSWORD });
  expect([answer.status, answer.headers.get('location')]).toEqual([303, '/']);
  expect(await (await browser.get('/login')).text()).toContain('href="/ui/"');
});

test('B7: programs sign in with JSON, and get what the page needs to know', async () => {
  const browser = browserAt(one);
  const answer = await browser.post('/login', { name: 'bob', password: PASSWORD });
  const session = (await answer.json()) as { csrfToken: string };
  expect(session).toMatchObject({ user: 'bob', role: 'viewer', csrfToken: expect.any(String) });
  expect((await browser.post('/logout', {})).status).toBe(403);
  expect((await browser.post('/logout', {}, { 'x-csrf-token': session.csrfToken })).status).toBe(204);
});

test('C5: a cookie over plain HTTP works by an address that is not loopback', async () => {
  const address = Object.values(networkInterfaces())
    .flat()
    .find((found) => found?.internal === false && found.family === 'IPv4')?.address;
  const browser = browserAt(one, address ?? '127.0.0.2');
  expect(
    (await browser.submit('/login', { name: 'ada', password: PASSWORD }, { 'sec-fetch-site': 'same-origin' })).status,
  ).toBe(303);
  expect(await sessionOf(browser)).toMatchObject({ user: 'ada' });
  expect(await (await browser.get('/login')).text()).toContain('signed in as <strong>ada</strong>');
});

test('a wrong password and an unknown name get the same page, with the name to correct', async () => {
  const pages = await Promise.all(
    ['bob', 'nobody'].map(async (name) => {
      const answer = await browserAt(one).submit('/login', { name, password: 'wrong', next: '/ui' });
      return [answer.status, (await answer.text()).replaceAll(name, 'NAME')];
    }),
  );
  expect(pages[0]).toEqual(pages[1]);
  expect(pages[0]?.[0]).toBe(401);
  expect(pages[0]?.[1]).toContain('Name or password is wrong.');
});

test('what people type is text in the page', async () => {
  const answer = await browserAt(one).submit('/login', { name: '"><script>alert(1)</script>', password: 'x' });
  expect(await answer.text()).toContain('value="&quot;&gt;&lt;script&gt;alert(1)&lt;/script&gt;"');
  expect(answer.headers.get('content-security-policy')).toContain("default-src 'none'");
});

test('guessing is slowed down at all gateways together, and the message says for how long', async () => {
  const tries = Array.from({ length: 12 }, (_, i) =>
    browserAt(i % 2 === 0 ? one : two).post('/login', { name: 'eve', password: `guess ${i}` }),
  );
  const answers = await Promise.all(tries);
  const refused = answers.filter(({ status }) => status === 429);
  expect(refused).toHaveLength(2);
  expect(Number(refused[0]?.headers.get('retry-after'))).toBeGreaterThan(500);
  expect(await refused[0]?.json()).toMatchObject({
    code: 'TOO_MANY_REQUESTS',
    message: expect.stringContaining('wait 10 minutes'),
  });
});

test('a page of another origin can neither sign in nor sign out', async () => {
  const browser = await signedIn();
  const foreign = { origin: 'https://evil.example', 'sec-fetch-site': 'cross-site' };
  const { csrfToken } = await sessionOf(browser);
  expect((await browser.submit('/logout', { csrfToken: String(csrfToken) }, foreign)).status).toBe(403);
  expect((await browserAt(one).submit('/login', { name: 'ada', password: PASSWORD }, foreign)).status).toBe(403);
  expect(await sessionOf(browser)).toMatchObject({ user: 'ada' });
});

test.each([
  ['no body', undefined, undefined, 400],
  ['no password', 'application/json', '{"name":"ada"}', 400],
  ['fields that are no text', 'application/json', '{"name":["ada"],"password":{}}', 400],
  ['half of a JSON text', 'application/json', '{"name":', 400],
  ['null', 'application/json', 'null', 400],
  ['plain text', 'text/plain', 'name=ada', 415],
  ['a form without end', 'application/x-www-form-urlencoded', `name=${'a'.repeat(20_000)}`, 413],
  ['broken escapes', 'application/x-www-form-urlencoded', 'name=%zz&password=%', 401],
])('a sign-in with %s is refused as such', async (_, type, body, status) => {
  const headers = type === undefined ? {} : { 'content-type': type };
  const answer = await fetch(`http://127.0.0.1:${one.port}/login`, {
    method: 'POST',
    headers,
    ...(body === undefined ? {} : { body }),
  });
  expect(answer.status).toBe(status);
});

test('a forged cookie is nobody, and breaks nothing', async () => {
  const browser = await signedIn();
  const [[name = '', value = ''] = []] = browser.cookies;
  for (const forged of [
    '',
    'x',
    value.replace(/^./, (sign) => (sign === 'A' ? 'B' : 'A')),
    `${'A'.repeat(48)}.${value.split('.').slice(1).join('.')}`,
  ]) {
    browser.cookies.set(name, forged);
    expect(await sessionOf(browser)).toMatchObject({ statusCode: 401 });
    expect((await browser.get('/login')).status).toBe(200);
  }
});

test('who is removed, or gets a new password, is signed out within seconds; a new role holds at once', async () => {
  await add('tom', 'viewer');
  const probe = drawApiKey();
  await add('probe', 'viewer', digestOfKey(probe));
  await eventually(
    'the gateway has read the file: tries to sign in are counted',
    async () => (await browserAt(one).get('/api/session', { authorization: `Bearer ${probe}` })).status,
    (status) => status === 200,
  );
  const browser = await signedIn('tom');
  await add('tom', 'operator');
  await eventually(
    'he is an operator',
    () => sessionOf(browser),
    ({ role }) => role === 'operator',
  );
  await add('tom', 'operator', await hashPassword('another long password'));
  await eventually(
    'he is signed out',
    () => sessionOf(browser),
    ({ statusCode }) => statusCode === 401,
  );
  await editUsers(usersFile(), (text) => withoutUser(text, 'tom'));
});

test('a program is known by its API key, and nobody by a wrong one', async () => {
  const asked = async (authorization: string): Promise<unknown> =>
    (await fetch(`http://127.0.0.1:${one.port}/api/session`, { headers: { authorization } })).json();
  expect(await asked(`Bearer ${KEY}`)).toMatchObject({ user: 'ci', role: 'operator', csrfToken: '' });
  expect(await asked(`Bearer ${KEY}x`)).toMatchObject({ statusCode: 401 });
  expect(await asked(`Bearer ${OPERATOR}`)).toMatchObject({ statusCode: 401 });
});

test('what was open to read stays open, and the metrics count sign-ins', async () => {
  expect((await fetch(`http://127.0.0.1:${one.port}/cluster/status`)).status).not.toBe(401);
  const metrics = await (await fetch(`http://127.0.0.1:${one.port}/metrics`)).text();
  expect(metrics).toMatch(/gateway_sign_ins_total\{.*outcome="done".*\} [1-9]/);
});

test('the page of the API tells of sign-in', async () => {
  const document = (await (await fetch(`http://127.0.0.1:${one.port}/docs-json`)).json()) as { paths: object };
  for (const path of ['/login', '/logout', '/api/session', '/cluster/members/{nodeId}/drain'])
    expect(Object.keys(document.paths)).toContain(path);
});

describe('a change of password', () => {
  const NEW = 'another long password';
  async function change(browser: Browser, password: string, newPassword = NEW): Promise<Response> {
    const { csrfToken = '' } = (await sessionOf(browser)) as { csrfToken?: string };
    return browser.post('/api/session/password', { password, newPassword }, { 'x-csrf-token': csrfToken });
  }
  const codeOf = async (answer: Promise<Response>): Promise<unknown> =>
    ((await (await answer).json()) as { code?: string }).code;

  test('keeps this browser signed in, ends all other sessions, and removes the file of the first password', async () => {
    mkdirSync(join(folder, 'tokens'));
    writeFileSync(join(folder, 'server.lock'), '');
    writeFileSync(join(folder, 'tokens', 'password'), `${PASSWORD}\n`);
    const [here, elsewhere] = [await signedIn('operator'), await signedIn('operator')];
    const copy = movedTo(one, here);
    expect((await change(here, PASSWORD)).status).toBe(200);
    expect(await sessionOf(here)).toMatchObject({ user: 'operator', role: 'viewer', hasPassword: true });
    for (const other of [elsewhere, copy]) expect(await sessionOf(other)).toMatchObject({ statusCode: 401 });
    const signIn = async (password: string) =>
      (await browserAt(one).post('/login', { name: 'operator', password })).status;
    expect([await signIn(PASSWORD), await signIn(NEW)]).toEqual([401, 200]);
    expect(existsSync(join(folder, 'tokens', 'password'))).toBe(false);
  });

  test('needs a session, its CSRF token, a good password and a file that may be written', async () => {
    const browser = await signedIn('bob');
    const body = { password: PASSWORD, newPassword: NEW };
    expect(await codeOf(change(browserAt(one), PASSWORD))).toBe('UNAUTHENTICATED');
    expect(await codeOf(browser.post('/api/session/password', body))).toBe('CSRF_TOKEN_WRONG');
    expect(await codeOf(browser.post('/api/session/password', {}))).toBe('BAD_REQUEST');
    expect(await codeOf(change(browser, PASSWORD, 'short'))).toBe('BAD_REQUEST');
    chmodSync(usersFile(), 0o400);
    expect(await codeOf(change(browser, PASSWORD))).toBe('PASSWORD_NOT_CHANGED');
    chmodSync(usersFile(), 0o600);
    expect(await sessionOf(browser)).toMatchObject({ user: 'bob' });
  });

  test('allows as few guesses of the current one as a sign-in does', async () => {
    const browser = await signedIn('guessed');
    for (let guess = 0; guess < 10; guess++) expect(await codeOf(change(browser, 'a guess'))).toBe('PASSWORD_WRONG');
    const refused = await change(browser, PASSWORD);
    expect([refused.status, refused.headers.has('retry-after')]).toEqual([429, true]);
  });
});
