/** Sign-in at a real OpenID Connect provider, with the sessions in Redis where the tests have one. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { freePort } from '@muster/testing';
import { Provider } from 'oidc-provider';
import { runGateway } from '../testing/gateway.ts';
import { browser, describeInBrowser, standIn } from '../testing/in-browser.ts';
import { closedTo } from '../testing/people.ts';

const SECRET = 'secret-of-the-gateways';
const { warn, info } = console;
// The provider warns that it is set up for a test.
beforeAll(() => void (console.warn = console.info = () => {}));
afterAll(() => void Object.assign(console, { warn, info }));

describeInBrowser('a provider', { count: 8, scene: 'well', hasQuietLogs: true }, () => {
  test('a link leads through the provider to its loaded page, and a sign-out leaves nothing of it', async () => {
    const [port, gatewayPort, { REDIS_URL }] = [await freePort(), await freePort(), process.env];
    const [issuer, people] = [`http://127.0.0.1:${port}`, closedTo({ eve: 'viewer' })];
    const provider = new Provider(issuer, {
      clients: [
        {
          client_id: 'muster',
          client_secret: SECRET,
          redirect_uris: [`http://127.0.0.1:${gatewayPort}/login/oidc/callback`],
        },
      ],
      claims: { openid: ['sub'], email: ['email', 'email_verified'], profile: ['groups'] },
      findAccount: (_: unknown, id: string) => ({
        accountId: id,
        claims: () => ({ sub: id, email: `${id}@example.com`, email_verified: true, groups: ['admins'] }),
      }),
    });
    const server = createServer(provider.callback()).listen(port, '127.0.0.1');
    await once(server, 'listening');
    const closed = await runGateway([standIn.url], gatewayPort, {
      ...people.env,
      ...(REDIS_URL && { REDIS_URL }),
      MUSTER_OIDC_ISSUER: issuer,
      MUSTER_OIDC_CLIENT_SECRET: SECRET,
      MUSTER_OIDC_OPERATORS: 'admins',
    });
    try {
      const page = await (await browser.newContext()).newPage();
      // The provider's own pages ask for a font from elsewhere.
      await page.route(
        ({ hostname }) => hostname !== '127.0.0.1',
        (route) => route.abort(),
      );
      await page.goto(`${closed.url}/ui/events?service=orders`);
      await page.getByRole('link', { name: 'Other ways to sign in' }).click();
      await page.getByRole('link', { name: 'Use your company account' }).click();
      await page.locator('[name=login]').fill('ada');
      await page.locator('[name=password]').fill('any');
      await page.keyboard.press('Enter');
      await page.getByRole('button', { name: 'Continue' }).click();
      await page.getByText(/^The last change was/).waitFor();
      expect(page.url()).toBe(`${closed.url}/ui/events?service=orders`);
      await page.getByRole('button', { name: /^ada/ }).click();
      await page.getByText('Your provider keeps your password.').waitFor();
      await page.getByRole('button', { name: 'Sign out' }).click();
      await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
      expect(await page.locator('main').innerText()).toBe('');
    } finally {
      await closed.close();
      server.closeAllConnections();
      server.close();
      people.remove();
    }
  });
});
