/** Trends on the page of a member: a real gateway, a real browser, made-up members. */
import { reasonFields } from '@muster/explain';
import { until } from '@muster/testing';
import { open, seriousFindings } from '../testing/browser.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';
import { trendsOf } from '../testing/trends.ts';

describeInBrowser('trends', { count: 120, scene: 'failures' }, () => {
  test('a member whose requests fail leads with them; keys and pointer read values, gaps and events', async () => {
    const failing = { cause: 'errors', detail: 'its requests fail', isTotal: false, isOut: false, sinceUnixMs: 0 };
    standIn.change('catalog-2', { status: 'DEGRADED', failing });
    const { page, complaints } = await open(browser, 'about:blank', { timezoneId: 'UTC' });
    await page.route('**/cluster/trends?*', (route) => route.fulfill({ json: trendsOf(Date.UTC(2026, 0, 1, 9)) }));
    await page.goto(`${gateway.url}/ui/members/catalog-2`);
    await page.getByRole('heading', { name: 'The problem over time' }).waitFor();
    const lead = page.getByRole('slider').first();
    const reads = (text: string): Promise<unknown> =>
      until(text, async () => (await lead.getAttribute('aria-valuetext')) === text);
    expect(await lead.getAttribute('aria-label')).toBe('Failed requests over time, highest 66% at 09:59:50');
    await lead.press('ArrowLeft');
    await reads('09:59:40: 64% (128 of 200)');
    const { width, height } = (await lead.boundingBox()) ?? { width: 0, height: 0 };
    await lead.hover({ position: { x: (width * 160.5) / 360, y: height / 2 } });
    await until(
      'the gap is read',
      async () =>
        (await lead.getAttribute('aria-valuetext'))?.startsWith('09:26:40: no requests. catalog-2 down') === true,
    );
    await lead.hover({ position: { x: (width * 331) / 360, y: height / 2 } });
    await lead.getByText('catalog-2 degraded: it says <b>500</b>').waitFor();
    expect(await page.getByRole('heading', { name: 'Time without a heartbeat' }).count()).toBe(0);
    const linkOf = (name: string): Promise<string | null> =>
      page.getByRole('link', { name, exact: true }).getAttribute('href');
    expect(await Promise.all(['catalog', 'billing', 'Its log records'].map(linkOf))).toEqual([
      '/ui/services/catalog',
      '/ui/group?name=billing&kafka=main',
      '/ui/logs?member=catalog-2',
    ]);
    expect(await seriousFindings(page)).toEqual([]);
    expect(complaints).toEqual([]);
  });

  test('a suspected member leads with its silence, has the score that the gateway recorded, and links its events to logs', async () => {
    standIn.logs.add({ service: 'ledger', source: 'ledger-2' });
    const { page } = await open(browser, `${gateway.url}/ui/members/ledger-2`);
    await page.getByRole('slider', { name: 'Health score' }).waitFor();
    await page.getByRole('heading', { name: 'How we know' }).waitFor();
    expect(await page.locator('main h2').nth(1).textContent()).toBe('Time without a heartbeat');
    const href = await page.getByRole('link', { name: 'Logs around' }).first().getAttribute('href');
    expect(href).toMatch(/^\/ui\/logs\?member=ledger-2&around=\d{4}-/);
  });

  test('a member that has left claims no recent sign of life', async () => {
    standIn.change('catalog-3', { status: 'LEFT', ...reasonFields({ kind: 'left' }) });
    const { page } = await open(browser, `${gateway.url}/ui/members/catalog-3`);
    await page.getByText('Marked left').waitFor();
    expect(await page.locator('main').textContent()).not.toMatch(/Last heartbeat|No heartbeat for|Silent for/);
  });
});
