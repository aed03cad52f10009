import 'reflect-metadata';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningService, startService } from '@muster/observability';
import { freePort } from '@muster/testing';
import { Provider } from 'oidc-provider';
import { gatewayService } from '../src/gateway-service.js';
import { Browser } from '../testing/browser.js';

let folder = '';
let gateway: RunningService;
let provider: Server;
let issuer = '';
const { warn, info } = console;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'muster-oidc-'));
  const [port, gatewayPort] = [await freePort(), await freePort()];
  issuer = `http://127.0.0.1:${port}`;
  // It warns that it is set up for a test.
  console.warn = console.info = () => {};
  const oidc = new Provider(issuer, {
    clients: [
      {
        client_id: 'muster',
        client_secret: 'secret-of-the-gateways',
        redirect_uris: [`http://127.0.0.1:${gatewayPort}/login/oidc/callback`],
      },
    ],
    claims: { openid: ['sub'], email: ['email', 'email_verified'], profile: ['groups'] },
    conformIdTokenClaims: false,
    findAccount: (_: unknown, id: string) => ({
      accountId: id,
      claims: () => ({
        sub: id,
        email: `${id}@example.com`,
        email_verified: true,
        groups: id === 'ada' ? ['admins'] : [],
      }),
    }),
  });
  provider = createServer(oidc.callback());
  await new Promise<void>((resolve) => provider.listen(port, '127.0.0.1', resolve));
  gateway = await startService(
    gatewayService({
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(gatewayPort),
      MUSTER_LOG_LEVEL: 'silent',
      MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
      MUSTER_OIDC_ISSUER: issuer,
      MUSTER_OIDC_CLIENT_SECRET: 'secret-of-the-gateways',
      MUSTER_OIDC_OPERATORS: 'admins',
    }),
  );
});
afterAll(async () => {
  Object.assign(console, { warn, info });
  await gateway.close();
  provider.closeAllConnections();
  await new Promise((resolve) => provider.close(resolve));
  rmSync(folder, { recursive: true, force: true });
});

const locationOf = (answer: Response, base: string): string => new URL(answer.headers.get('location') ?? '', base).href;

/** Signs in through the provider's pages under this name. Returns the callback URL. */
async function throughProvider(start: string, name: string): Promise<string> {
  const there = new Browser(issuer);
  let url = start;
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

test('B7: people sign in at a provider and come back to where they wanted to go', async () => {
  const browser = new Browser(`http://127.0.0.1:${gateway.port}`);
  expect(await (await browser.get('/login?next=/ui/x')).text()).toContain('href="/login/oidc?next=%2Fui%2Fx"');
  const start = locationOf(await browser.get('/login/oidc?next=/ui/x'), browser.base);
  const back = await throughProvider(start, 'ada');
  const stranger = new Browser(browser.base);
  expect((await stranger.get(back)).status).toBe(401);
  const arrived = await browser.get(back);
  expect([arrived.status, arrived.headers.get('location')]).toEqual([303, '/ui/x']);
  expect(await (await browser.get('/api/session')).json()).toMatchObject({ user: 'ada@example.com', role: 'operator' });
  expect((await browser.get(back)).status).toBe(401);
});

test('whom the provider knows and nobody let in is told so', async () => {
  const browser = new Browser(`http://127.0.0.1:${gateway.port}`);
  const start = locationOf(await browser.get('/login/oidc'), browser.base);
  const answer = await browser.get(await throughProvider(start, 'eve'));
  expect(answer.status).toBe(403);
  expect(await answer.text()).toContain('have no role here');
  expect(browser.cookies.size).toBe(0);
});
