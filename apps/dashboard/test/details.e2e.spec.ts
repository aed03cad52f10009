/** Keys, fields and addresses of the page: a real gateway, a real browser, made-up members. */
import { reasonFields } from '@muster/explain';
import { eventually } from '@muster/testing';
import { headerSays, open } from '../testing/browser.ts';
import { CRASHED } from '../testing/fleet.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';

describeInBrowser('details', { count: 21, scene: 'oncall', hasQuietLogs: true }, () => {
  test('the overview leads with a problem that nobody has, before a worse one that is acknowledged', async () => {
    const { page } = await open(browser, gateway.url);
    await headerSays(page, 'Overview 2 problems');
    expect(await page.locator('main a[href*="/problem?"] b').first().innerText()).toBe('ledger is slow');
  });

  test('a filter of events that matches nothing shows the first event that it matches', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/events?status=down`);
    await headerSays(page, 'No events match.');
    standIn.change('search-1', {
      status: 'DOWN',
      healthScore: 0,
      ...reasonFields(CRASHED),
      changedAtUnixMs: Date.now(),
    });
    await page.getByRole('link', { name: 'search-1', exact: true }).waitFor();
  });

  test('the logs offer a service that has only old records, and a level applies the text that is typed', async () => {
    const time = new Date(Date.now() - 30 * 86_400_000).toISOString();
    for (const message of ['the tape is full', 'the tape has ended'])
      standIn.logs.add({ time, level: 'error', message, service: 'archive', source: 'host-9', attributes: {} });
    const { page } = await open(browser, `${gateway.url}/ui/logs`);
    await page.getByLabel('All services').selectOption('archive');
    await page.getByText('the tape has ended').waitFor();
    await page.getByLabel('Text', { exact: true }).fill('is full');
    await page.getByRole('button', { name: 'error' }).click();
    const messages = () => page.locator('summary code').allInnerTexts();
    await eventually('the rows to fit the text', messages, (all) => all.join() === 'the tape is full');
  });

  test('a dependency on this machine is found by any of its names', async () => {
    const page = await (await browser.newContext()).newPage();
    const asked = page.waitForRequest(/performance\?key=dependency%2Flocalhost%3A5432/);
    await page.goto(`${gateway.url}/ui/dependency?address=127.0.0.1:5432`);
    await asked;
    expect(await page.locator('h1').innerText()).toContain('localhost:5432');
  });

  test('the search follows the address, and "/" is a single key like the others', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/leases`);
    await page.getByRole('status').filter({ hasText: 'Live' }).waitFor();
    const search = page.getByRole('searchbox');
    const isEmptied = () =>
      eventually(
        'an empty search',
        () => search.inputValue(),
        (text) => text === '',
      );
    await search.fill('billing');
    await search.press('Enter');
    await page.waitForURL(/services\/billing/);
    await isEmptied();
    await page.goto(`${gateway.url}/ui/members?q=orders`);
    await page.getByRole('button', { name: 'Show all' }).click();
    await isEmptied();
    await page.keyboard.press('?');
    await page.getByRole('button', { name: 'Switch single keys off' }).click();
    await page.getByRole('button', { name: 'Close' }).click();
    await page.keyboard.press('/');
    expect(await page.locator('input:focus').count()).toBe(0);
  });

  test('Esc closes the menu of the user, and leaves the filter', async () => {
    const page = await (await browser.newContext()).newPage();
    await page.route('**/api/session', (route) =>
      route.fulfill({ json: { user: 'eve', role: 'viewer', csrfToken: 'x' } }),
    );
    await page.goto(`${gateway.url}/ui/members?q=orders`);
    await page.getByRole('button', { name: 'eve' }).click();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Sign out' }).waitFor({ state: 'detached' });
    expect(page.url()).toContain('q=orders');
  });

  test('work that is not observed is named on the page of its service, and no share of failures is claimed', async () => {
    const page = await (await browser.newContext()).newPage();
    const uncounted = 'Muster cannot see work that comes through the package socket.io.';
    const names = ['perSecond', 'failedShare', 'p50Ms', 'p95Ms', 'meanMs'];
    const json = {
      key: 'service/search',
      name: 'search',
      fromUnixMs: 0,
      untilUnixMs: 900_000,
      stepMs: 15_000,
      uncounted,
      lines: Object.fromEntries(names.map((name) => [name, [null]])),
      total: { count: 0, failed: 0, parts: [] },
      rows: [],
      calls: [],
      errors: [],
      rollouts: [],
      lastRollout: null,
      unobserved: [],
    };
    await page.route('**/cluster/performance?*', (route) => route.fulfill({ json }));
    await page.goto(`${gateway.url}/ui/services/search`);
    await page.getByText(/^search was up/).waitFor();
    const section = page.locator('main', { hasText: uncounted });
    expect(await section.innerText()).not.toMatch(/(?<![\d.])0%|No traffic/);
  });

  test('a time tomorrow has its date', async () => {
    const page = await (await browser.newContext()).newPage();
    await page.route('**/why*', async (route) => {
      const why = (await (await route.fetch()).json()) as { damping: object };
      const damping = { ...why.damping, penalty: 9000, untilUnixMs: Date.now() + 86_400_000 };
      await route.fulfill({ json: { ...why, marks: ['damped'], damping } });
    });
    await page.goto(`${gateway.url}/ui/members/orders-2`);
    const changes = page.locator('details', { has: page.getByRole('heading', { name: 'What would change it' }) });
    expect(await changes.innerText()).toMatch(/\d+ \w{3,4}, \d\d:\d\d/);
  });
});
