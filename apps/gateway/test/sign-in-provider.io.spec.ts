import 'reflect-metadata';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startService } from '@muster/service-host';
import { freePort } from '@muster/testing';
import { Provider } from 'oidc-provider';
import { gatewayService } from '../src/gateway-service.js';
import { Browser } from '../testing/browser.js';

const SECRET = 'secret of+the/gateways';
const { warn, info } = console;
let issuer = '';
let close = async (): Promise<void> => {};

// The provider warns that it is set up for a test.
beforeAll(() => void (console.warn = console.info = () => {}));
afterAll(() => void Object.assign(console, { warn, info }));
afterEach(() => close());

type Fault = (response: ServerResponse) => unknown;

/** A provider with its defaults, where groups and address come from UserInfo, and a browser at a gateway. */
async function start({
  provider = {},
  env = {},
  prefix = '',
  atUserInfo = null as Fault | null,
} = {}): Promise<Browser> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-oidc-'));
  const [port, gatewayPort] = [await freePort(), await freePort()];
  const base = `http://127.0.0.1:${gatewayPort}`;
  issuer = `http://127.0.0.1:${port}`;
  const oidc = new Provider(issuer, {
    clients: [{ client_id: 'muster', client_secret: SECRET, redirect_uris: [`${base}${prefix}/login/oidc/callback`] }],
    claims: { openid: ['sub'], email: ['email', 'email_verified'], profile: ['groups'] },
    findAccount: (_: unknown, id: string) => ({
      accountId: id,
      claims: () => ({
        sub: id,
        email: `${id}@example.com`,
        email_verified: true,
        groups: id === 'ada' ? ['admins'] : [],
      }),
    }),
    ...provider,
  });
  const serve = oidc.callback();
  const server = createServer((request, response) =>
    atUserInfo !== null && request.url === '/me' ? void atUserInfo(response) : serve(request, response),
  );
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const gateway = await startService(
    gatewayService({
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(gatewayPort),
      MUSTER_LOG_LEVEL: 'silent',
      MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
      MUSTER_OIDC_ISSUER: issuer,
      MUSTER_OIDC_CLIENT_SECRET: SECRET,
      MUSTER_OIDC_OPERATORS: 'admins',
      ...env,
    }),
  );
  close = async () => {
    await gateway.close();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    rmSync(folder, { recursive: true, force: true });
  };
  return new Browser(base);
}

const locationOf = (answer: Response, base: string): string => new URL(answer.headers.get('location') ?? '', base).href;

/** Signs in through the provider's pages under this name. Returns the callback URL. */
async function throughProvider(first: string, name: string): Promise<string> {
  const there = new Browser(issuer);
  let url = first;
  for (let step = 0; step < 12; step++) {
    if (!url.startsWith(issuer)) return url;
    const page = await there.get(url);
    if (page.headers.get('location') !== null) {
      url = locationOf(page, url);
      continue;
    }
    const html = await page.text();
    const action = /action="([^"]+)"/.exec(html)?.[1] ?? '';
    const prompt = /name="prompt" value="(\w+)"/.exec(html)?.[1] ?? '';
    url = locationOf(await there.submit(new URL(action, url).href, { prompt, login: name, password: 'x' }), url);
  }
  throw new Error(`the provider leads nowhere: ${url}`);
}

const begin = async (browser: Browser, query = ''): Promise<string> =>
  locationOf(await browser.get(`/login/oidc${query}`), browser.base);
const signIn = async (browser: Browser, name: string): Promise<Response> =>
  browser.get(await throughProvider(await begin(browser), name));
const sessionOf = async (browser: Browser): Promise<unknown> => (await browser.get('/api/session')).json();

test('B7: people sign in at a provider and come back to where they wanted to go', async () => {
  const browser = await start();
  expect(await (await browser.get('/login?next=/ui/x')).text()).toContain('href="/login/oidc?next=%2Fui%2Fx"');
  const back = await throughProvider(await begin(browser, '?next=/ui/x'), 'ada');
  const stranger = new Browser(browser.base);
  expect((await stranger.get(back)).status).toBe(401);
  const arrived = await browser.get(back);
  expect([arrived.status, arrived.headers.get('location')]).toEqual([303, '/ui/x']);
  expect(await sessionOf(browser)).toMatchObject({ user: 'ada@example.com', role: 'operator' });
  expect((await browser.get(back)).status).toBe(401);
});

test('whoever signed in at a provider is sent there to change their password', async () => {
  const browser = await start();
  await signIn(browser, 'ada');
  const { csrfToken } = (await sessionOf(browser)) as { csrfToken: string };
  const change = { password: 'any', newPassword: 'another long password' };
  const answer = await browser.post('/api/session/password', change, { 'x-csrf-token': csrfToken });
  expect(await answer.json()).toMatchObject({ statusCode: 409, message: expect.stringContaining('at a provider') });
});

test.each([
  ['puts the claims into the ID token', { conformIdTokenClaims: false }],
  ['takes the secret only by HTTP Basic', { clientAuthMethods: ['client_secret_basic'] }],
])('a provider that %s signs people in', async (_, provider) => {
  const browser = await start({ provider });
  await signIn(browser, 'ada');
  expect(await sessionOf(browser)).toMatchObject({ user: 'ada@example.com', role: 'operator' });
});

test("a wrong client secret is reported in the provider's words", async () => {
  const answer = await signIn(await start({ env: { MUSTER_OIDC_CLIENT_SECRET: 'wrong' } }), 'ada');
  expect(answer.status).toBe(401);
  expect(await answer.text()).toContain('invalid_client: client authentication failed');
});

test('whom the provider knows and nobody let in is told so', async () => {
  const browser = await start();
  const answer = await signIn(browser, 'eve');
  expect(answer.status).toBe(403);
  expect(await answer.text()).toContain('have no role here');
  expect(browser.cookies.size).toBe(0);
});

test('two tabs that begin to sign in both arrive, and abandoned beginnings do not pile up', async () => {
  const browser = await start();
  for (let abandoned = 0; abandoned < 40; abandoned++) await begin(browser);
  expect([...browser.cookies].flat().join('').length).toBeLessThan(4500);
  const tabs = [await begin(browser, '?next=/ui/a'), await begin(browser, '?next=/ui/b')];
  const arrivals = [];
  for (const tab of tabs) arrivals.push((await browser.get(await throughProvider(tab, 'ada'))).headers.get('location'));
  expect(arrivals).toEqual(['/ui/a', '/ui/b']);
});

test('below a path of a proxy, the provider sends people back to that path', async () => {
  const browser = await start({ prefix: '/muster' });
  const proxied = { 'x-forwarded-prefix': '/muster/' };
  expect(await (await browser.get('/login', proxied)).text()).toContain('href="/muster/login/oidc"');
  const back = await throughProvider(
    locationOf(await browser.get('/login/oidc?next=/ui/x', proxied), browser.base),
    'ada',
  );
  expect((await browser.get(back.replace('/muster', ''), proxied)).headers.get('location')).toBe('/muster/ui/x');
});

test('a browser that opens a closed route is sent to sign in, and a program gets 401', async () => {
  const { base } = await start({ env: { MUSTER_HTTP_HOST: '0.0.0.0' } });
  const open = (path: string, accept: string) => fetch(base + path, { headers: { accept }, redirect: 'manual' });
  for (const path of ['/svc/shop/orders/7?a=b', '/api/cluster/health-check']) {
    const answer = await open(path, 'text/html,application/xhtml+xml,*/*;q=0.8');
    expect([answer.status, answer.headers.get('location')]).toEqual([303, `/login?next=${encodeURIComponent(path)}`]);
    expect((await open(path, 'text/html, image/gif, */*')).status).toBe(401);
  }
});

test.each<[string, Fault]>([
  ['answers 500', (response) => response.writeHead(500).end()],
  ['never answers', () => {}],
])('a provider whose UserInfo %s is called away, and nobody is told that they have no role', async (_, atUserInfo) => {
  const browser = await start({ atUserInfo });
  const answer = await signIn(browser, 'ada');
  expect([answer.status, await answer.text()]).toEqual([503, expect.stringContaining('try again')]);
});
