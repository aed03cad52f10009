/** The pages that explain, as people see them: a real gateway, a real browser, made-up members. */
import { reasonFields } from '@muster/explain';
import { until } from '@muster/testing';
import type { Page } from 'playwright-core';
import { headerSays, open, seriousFindings } from '../testing/browser.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';

const heading = (page: Page, name: string): Promise<void> => page.getByRole('heading', { name }).waitFor();

describeInBrowser('the pages that explain', { count: 120, scene: 'failures' }, () => {
  test.each(['light', 'dark'] as const)('have no serious finding of axe, %s', async (colorScheme) => {
    const { page } = await open(browser, `${gateway.url}/ui/members/ledger-2`, { colorScheme });
    await headerSays(page, 'ledger-2 suspected');
    await page.getByText('Its process exists but is not responding.').waitFor();
    await heading(page, 'How we know');
    await heading(page, 'Health score 41 of 100');
    await page.getByText('Details').click();
    await page.getByRole('button', { name: 'Evict' }).click();
    expect(await seriousFindings(page)).toEqual([]);
    for (const [name, answer] of [
      ['Consumer groups', 'Consumer groups 1 stuck'],
      ['Events', 'The last change was'],
      ['Coordinators', 'is the leader.'],
      ['Gateways', 'Gateways healthy'],
    ] as const) {
      await page.getByRole('navigation').getByRole('link', { name, exact: true }).click();
      await headerSays(page, answer);
      expect(await seriousFindings(page)).toEqual([]);
    }
  });

  test('a member is drained with a reason and taken back in place, by keyboard alone', async () => {
    const { page, complaints } = await open(browser, `${gateway.url}/ui/members/catalog-2`);
    await page.getByRole('button', { name: 'Drain' }).focus();
    await page.keyboard.press('Enter');
    await page.keyboard.type('new kernel');
    await page.keyboard.press('Enter');
    await headerSays(page, 'catalog-2 out of rotation');
    await page.getByRole('button', { name: 'Undo' }).press('Enter');
    await headerSays(page, 'catalog-2 healthy');
    await until('both orders came', () => standIn.actions.length === 2);
    expect(standIn.actions).toMatchObject([
      { path: '/cluster/members/catalog-2/drain', body: { reason: 'new kernel' } },
      { path: '/cluster/members/catalog-2/uncordon' },
    ]);
    expect(complaints).toEqual([]);
  });

  test('C4: "Run health check" checks anew, and "Refresh" shows the newest result', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/gateways`);
    await page.getByRole('row', { name: /gateway-1.*This node/ }).waitFor();
    for (const [name, query] of [
      ['Refresh', '?fresh=false'],
      ['Run health check', '?fresh=true'],
    ] as const) {
      const [answer] = await Promise.all([
        page.waitForResponse(/health-check/),
        page.getByRole('button', { name }).click(),
      ]);
      expect([new URL(answer.url()).search, answer.status()]).toEqual([query, 200]);
    }
  });

  test('who evicts types the name of the member', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/members/orders-5`);
    await page.getByRole('button', { name: 'Evict' }).click();
    const form = page.getByRole('form', { name: 'Evict orders-5' });
    await form.getByLabel('Type orders-5').fill('orders-4');
    expect(await form.getByRole('button', { name: 'Evict' }).isDisabled()).toBe(true);
    await form.getByLabel('Type orders-5').fill('orders-5');
    await form.getByRole('button', { name: 'Evict' }).click();
    await headerSays(page, 'orders-5 down');
    await page
      .getByText(/^Evicted by/)
      .first()
      .waitFor();
  });

  test('new events wait behind a button, and a filter stays in the address', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/events?service=billing`);
    const rows = page.getByRole('main').getByRole('listitem');
    await rows.first().waitFor();
    const count = await rows.count();
    standIn.change('search-3', {
      status: 'DOWN',
      ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 15000 }),
      changedAtUnixMs: Date.now(),
    });
    standIn.change('billing-7', {
      status: 'DOWN',
      ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 15000 }),
      changedAtUnixMs: Date.now(),
    });
    const button = page.getByRole('button', { name: '1 new event' });
    await button.waitFor();
    expect(await rows.count()).toBe(count);
    await button.click();
    await rows.first().getByText('billing-7').waitFor();
    await page.getByRole('combobox', { name: 'All states' }).selectOption('down');
    expect(new URL(page.url()).search).toBe('?service=billing&status=down');
    await page.reload();
    await rows.first().getByText('billing-7').waitFor();
    expect(await page.getByRole('combobox', { name: 'All states' }).inputValue()).toBe('down');
  });
});
