/** Logs and partitions as people see them: a real gateway, a real browser, made-up records. */
import { reasonFields } from '@muster/explain';
import { until } from '@muster/testing';
import type { Page } from 'playwright-core';
import { headerSays, open, seriousFindings } from '../testing/browser.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';

const PHONE = { viewport: { width: 390, height: 800 } };
const messages = (page: Page): Promise<string[]> => page.locator('summary code').allTextContents();
const isTooWide = (page: Page): Promise<boolean> => page.evaluate('document.documentElement.scrollWidth > innerWidth');

describeInBrowser('logs and groups', { count: 24, scene: 'well', hasQuietLogs: true }, () => {
  test('a page whose code the gateway lacks says so, and a reload brings it', async () => {
    const { page } = await open(browser, gateway.url);
    await page.route('**/assets/page-*.js', (route) => route.fulfill({ status: 404 }), { times: 1 });
    await page.getByRole('link', { name: 'Logs', exact: true }).click();
    await page.getByRole('button', { name: 'Reload' }).click();
    await page.getByText('Follow live').waitFor();
    expect(await page.title()).toContain('Logs');
  });

  test('a moment is marked between its neighbours, and pages in both directions leave no gap', async () => {
    const startUnixMs = Date.parse('2020-01-01T00:00:00Z');
    for (let at = 0; at < 240; at += 1)
      standIn.logs.add({ source: 'busy', message: String(at), time: new Date(startUnixMs + at * 30).toISOString() });
    const { page } = await open(browser, `${gateway.url}/ui/logs?member=busy&around=2020-01-01T00:00:04.500Z`);
    await page.locator('li:has(+ [aria-current])').getByText('151', { exact: true }).waitFor();
    expect(await page.locator('[aria-current] + li code').innerText()).toBe('150');
    for (const name of ['Older records', 'Newer records']) {
      await page.getByRole('button', { name }).click();
      await page.getByRole('button', { name }).waitFor({ state: 'detached' });
    }
    expect(await messages(page)).toEqual(Array.from({ length: 240 }, (_, at) => String(239 - at)));
  });

  test('odd text stays text on a phone, and a trace id leads to its other records', async () => {
    const attributes = { traceId: 'feed1' };
    standIn.logs.add({
      level: 'fatal',
      message: `<img src=x>\u202E\u001B שלום ${'x'.repeat(30_000)}END`,
      attributes: { ...attributes, '<b>': '<i>' },
    });
    standIn.logs.add({ service: 'billing', message: 'the other half', attributes: { trace_id: 'feed1' } });
    const { page, complaints } = await open(browser, `${gateway.url}/ui/logs`, PHONE);
    await page.getByRole('button', { name: 'Filters' }).click();
    await page.getByRole('button', { name: 'fatal', exact: true }).click();
    await page.getByRole('searchbox', { name: 'Text' }).fill('img');
    await page.keyboard.press('Enter');
    expect(new URL(page.url()).search).toBe('?level=fatal&q=img');
    await page
      .locator('summary')
      .getByText(String.raw`<img src=x>\u202e\u001b שלום`)
      .click();
    await page.getByRole('definition').getByText('xEND').waitFor();
    expect([await page.locator('main img').count(), await isTooWide(page), await seriousFindings(page)]).toEqual([
      0,
      false,
      [],
    ]);
    await page.getByRole('link', { name: 'feed1' }).click();
    await page.getByText('the other half').waitFor();
    expect([await page.getByRole('searchbox', { name: 'Text' }).inputValue(), complaints]).toEqual(['', []]);
  });

  test('the tail resumes after a break, keeps 500 rows, and ends with a pause', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/logs?member=tailed&live=1`);
    await page.getByText(/^Live\. /).waitFor();
    await headerSays(page, 'No record of tailed is stored.');
    standIn.logs.breakTails();
    standIn.logs.add({ source: 'tailed', message: 'during the break' });
    await page.waitForFunction("document.body.textContent.includes('Reconnecting')");
    await page.getByText('during the break').waitFor();
    for (let at = 1; at <= 600; at += 1)
      standIn.logs.add({ source: 'tailed', message: `n${at}`, time: new Date(Date.now() + at).toISOString() });
    // Exact, because 'n60' followed by the next row's time contains 'n600' before 10:00.
    await page.getByText('n600', { exact: true }).waitFor();
    expect(await messages(page)).toHaveLength(500);
    await page.getByRole('button', { name: 'Pause' }).click();
    await page.getByText(/^Paused\. /).waitFor();
    await until('the tail is closed', () => standIn.logs.tailCount === 0);
    await page.getByRole('button', { name: 'Older records' }).click();
    await page.getByText('n1', { exact: true }).waitFor();
    expect(await messages(page)).toHaveLength(600);
  });

  test('an event leads to the logs; a member without records says so, and offers those of its service', async () => {
    standIn.change('ledger-1', {
      status: 'DOWN',
      ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 15000 }),
      changedAtUnixMs: Date.now(),
    });
    const { page } = await open(browser, `${gateway.url}/ui/events?nodeId=ledger-1`);
    await page
      .getByRole('link', { name: /^Logs of ledger-1 around/ })
      .first()
      .click();
    await headerSays(page, 'No record of ledger-1 is stored.');
    await page.getByRole('link', { name: 'Records of the service ledger around that time' }).click();
    await page.getByText('host-17').first().waitFor();
  });

  test('a partial answer is not taken for an empty one', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/logs?q=nowhere`);
    await headerSays(page, 'No record matches.');
    const missing = [{ reason: 'unanswered', databases: ['east', 'west'], parts: [1] }];
    await page.route('**/api/logs?*', (route) => route.fulfill({ json: { items: [], nextCursor: null, missing } }));
    await page.getByRole('button', { name: 'Refresh' }).click();
    await page.getByText(/Records may be missing.* east and west/).waitFor();
    expect(await page.locator('main > header').innerText()).not.toContain('No record');
  });

  test('the list of groups leads on to the record that fails, and to the logs of its consumer', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/groups`, PHONE);
    await page.getByRole('link', { name: 'billing', exact: true }).click();
    await headerSays(page, /^Group billing stuck.*A record keeps failing/);
    const stuck = page.locator('section', { hasText: 'billing-1 is stuck' });
    expect(await stuck.locator('dd').allInnerTexts()).toEqual(['orders', '0', '731', 'cannot parse order 7']);
    expect([await isTooWide(page), await seriousFindings(page)]).toEqual([false, []]);
    await stuck.getByRole('link', { name: /Its logs/ }).click();
    await headerSays(page, 'Logs of billing-1');
    expect(page.url()).toContain('around=');
  });

  test('of 1,000 partitions the worst comes first, and all can be shown', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/group?name=search-index`);
    const names = page.locator('tbody th');
    expect(await names.first().innerText()).toBe('orders · 871');
    await page.getByText('Show all 1000').click();
    await names.nth(999).waitFor();
  });
});
