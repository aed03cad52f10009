/** From a preloaded service through `muster server` to the page and the command line. */
import { join } from 'node:path';
import { programOf, ROOT, Service, TestServer } from '@muster/test-cluster';
import { Inbox } from '@muster/testing';
import { findChromium, launch, open, seriousFindings } from '../testing/browser.ts';

const ARGS = [
  '--require',
  join(ROOT, 'libs/sdk/agent/dist/register.js'),
  join(ROOT, 'apps/dashboard/testing/timed-service.mjs'),
];
const FIGURES = '/cluster/performance?key=service/orders';
const opened: (() => unknown)[] = [];
afterAll(async () => {
  for (const close of opened.toReversed()) await close();
});

(findChromium() || process.env['CI'] ? describe : describe.skip)('in a browser', () => {
  test('the page says which route is slow and why, and what a rollout did, also after a restart', async () => {
    const [server, api, browser] = await Promise.all([TestServer.plan(), Inbox.open(), launch()]);
    opened.push(() => Promise.all([server.close(), api.close(), browser.close()]));
    api.answer = (response) => void setTimeout(() => response.end(), 250);
    const running = await server.startOpen({});
    const start = (version: number): Service => {
      const env = {
        API_URL: api.url,
        MUSTER_URL: server.url,
        MUSTER_SERVICE: 'orders',
        MUSTER_NODE_ID: `orders-${version}`,
        MUSTER_NODE_TAGS: `version=${version}`,
      };
      const one = Service.start('orders', ARGS, env);
      opened.push(() => one.stop());
      return one;
    };
    start(1);
    await server.answers(FIGURES, 'GET /orders/:id');
    const worse = start(2);
    for (const text of ['"isSlower":true', '"failsMore":true', 'TypeError']) await server.answers(FIGURES, text);
    await server.answers('/cluster/problems', 'GET /tax');
    await worse.stop();
    await running.stop();
    await server.startOpen({});

    const { page, complaints } = await open(browser, `${server.url}/ui/services/orders?minutes=15`, {
      viewport: { width: 390, height: 800 },
    });
    await page.getByText('2 did worse than 1.').waitFor();
    expect((await page.getByRole('rowheader').allTextContents()).slice(0, 2)).toEqual([
      expect.stringContaining('GET /tax'),
      'GET /orders/:id',
    ]);
    await page
      .getByRole('row', { name: /^GET \/orders\/:id/ })
      .getByRole('img', { name: /\d+% on HTTP server at localhost/ })
      .waitFor();
    expect(await page.locator('body').textContent()).not.toMatch(/no route to it|No caller|consumer group/);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(await seriousFindings(page)).toEqual([]);
    // The server is a minute old, and its charts still cover the 15 minutes of their heading, in steps of 15 s.
    const chart = page.locator('section', { hasText: 'Last 15 min' }).getByRole('slider').first();
    expect(await chart.getAttribute('aria-valuemin')).toBe('0');
    expect(Number(await chart.getAttribute('aria-valuemax'))).toBeGreaterThanOrEqual(59);
    await page.getByRole('link', { name: 'GET /orders/:id', exact: true }).click();
    await page.getByText('on average 0%').waitFor();
    await page.getByRole('link', { name: /^HTTP server at/ }).click();
    await page.getByRole('heading', { name: 'Callers', exact: true }).waitFor();
    await page.goto(`${server.url}/ui/problem?key=service/orders`);
    await page.getByRole('slider', { name: 'Failures' }).waitFor();
    expect(complaints).toEqual([]);

    const why = Service.start('why', [programOf('cli'), 'why', 'orders', '--url', server.url], {});
    await why.succeeds(60_000);
    expect(why.output).toMatch(/2 did worse than 1.*GET \/orders\/:id takes/s);
  });
});
