/** The page as people see it: a real gateway, a real browser, made-up members. */
import { createServer, request } from 'node:http';
import { faultFields, reasonFields } from '@muster/explain';
import { freePort, until } from '@muster/testing';
import { headerSays, open, seriousFindings } from '../testing/browser.ts';
import { CRASHED, fleetOf } from '../testing/fleet.ts';
import { runGateway } from '../testing/gateway.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';
import { StandIn } from '../testing/stand-in.ts';

describeInBrowser('the page', { count: 120, scene: 'failures' }, () => {
  test('who opens the gateway is led to the page, which says what is wrong, and why', async () => {
    const { page, complaints } = await open(browser, gateway.url);
    expect(new URL(page.url()).pathname).toBe('/ui/');
    await headerSays(page, /^Overview \d+ problems.*2 members are down\./);
    const changedAtUnixMs = Date.now();
    standIn.change('orders-4', { status: 'DOWN', healthScore: 0, ...reasonFields(CRASHED), changedAtUnixMs });
    const row = page.getByRole('listitem').filter({ hasText: 'Its process has ended' }).filter({ hasText: 'orders-4' });
    await row.first().waitFor();
    await page.getByText('3 members are down.').waitFor();
    expect(await page.title()).toBe('(4) Overview · Muster');
    expect(complaints).toEqual([]);
  });

  test('below a path of a proxy, the page loads, follows the cluster and links only below that path', async () => {
    const outside: string[] = [];
    const proxy = createServer(({ url = '', headers }, response) => {
      if (!url.startsWith('/muster/')) return void (outside.push(url), response.writeHead(404).end());
      const options = { headers: { ...headers, 'x-forwarded-prefix': '/muster' } };
      const upstream = request(gateway.url + url.slice('/muster'.length), options, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      upstream.on('error', () => response.destroy()).end();
      response.on('close', () => upstream.destroy());
    });
    const port = await freePort();
    await new Promise<void>((resolve) => proxy.listen(port, '127.0.0.1', resolve));
    try {
      const { page, complaints } = await open(browser, `http://127.0.0.1:${port}/muster/`);
      await page
        .locator('main header')
        .getByText(/members are down/)
        .waitFor();
      const links = await page.locator('a[href^="/"]').evaluateAll((all) => all.map((a) => a.getAttribute('href')));
      expect(links.filter((link) => !link?.startsWith('/muster/'))).toEqual([]);
      await page.goto(`http://127.0.0.1:${port}/muster/ui/members/orders-1`);
      await page.getByRole('heading', { name: /orders-1/ }).waitFor();
      await page.getByRole('link', { name: 'Members', exact: true }).first().click();
      expect(new URL(page.url()).pathname).toBe('/muster/ui/members');
      expect([outside, complaints]).toEqual([[], []]);
    } finally {
      proxy.closeAllConnections();
      proxy.close();
    }
  });

  test('the overview names a failing member and its cause, and the service that is down by it', async () => {
    const own = await StandIn.start(fleetOf(8, 'well', Date.now()));
    const front = await runGateway([own.url], await freePort());
    try {
      const { page } = await open(browser, `${front.url}/ui/`);
      await headerSays(page, 'All 8 members are healthy.');
      const fault = { kind: 'check', name: 'database', detail: 'connection refused' } as const;
      const failing = { cause: 'check', ...faultFields(fault), isTotal: true, isOut: true, sinceUnixMs: Date.now() };
      own.change('billing-1', { status: 'DEGRADED', ...reasonFields({ kind: 'failing', fault }), failing });
      await page
        .getByRole('row', { name: /^billing billing-1 fails the check database: connection refused degraded/ })
        .waitFor();
      own.change('billing-2', { status: 'DEGRADED', ...reasonFields({ kind: 'failing', fault }), failing });
      await headerSays(page, /billing/);
      await page.reload();
      await page.getByRole('row', { name: /^billing down/ }).waitFor();
      await page
        .getByRole('listitem')
        .filter({ hasText: /billing.*database: connection refused/ })
        .first()
        .waitFor({ state: 'attached' });
      expect(await (await fetch(`${front.url}/cluster/services`)).json()).toMatchObject({
        services: [{ name: 'billing', state: 'down', faultyNodeIds: ['billing-1', 'billing-2'] }, {}, {}, {}],
      });
    } finally {
      await front.close();
      await own.close();
    }
  });

  test("the overview folds Muster's own services away until they are asked for, or unwell", async () => {
    const { page } = await open(browser, `${gateway.url}/ui/`);
    await page.getByRole('button', { name: /consumer and gateway are healthy/ }).waitFor();
    const shown = page.locator('a[data-node="consumer-1"], a[href="/ui/services/consumer"]');
    expect(await shown.count()).toBe(0);
    await page.getByRole('button', { name: /Muster’s own/ }).click();
    await until('row and tile are shown', async () => (await shown.count()) === 2);
    await page.getByRole('button', { name: /Muster’s own/ }).click();
    standIn.change('consumer-2', { status: 'DOWN', ...reasonFields(CRASHED) });
    await page
      .getByRole('row', { name: /^consumer .*degraded/ })
      .first()
      .waitFor();
    await page.getByRole('button', { name: /Muster’s own: gateway is healthy/ }).waitFor();
    standIn.change('consumer-2', { status: 'HEALTHY', ...reasonFields({ kind: 'stable', forMs: 30000 }) });
  });

  test('the topology leads to a service, its callers and its groups; the finder and the table lead there too', async () => {
    const { page, complaints } = await open(browser, `${gateway.url}/ui/topology`);
    const box = page.getByRole('figure').getByRole('link', { name: 'billing degraded, 14 of 15' });
    await box.waitFor();
    expect(await seriousFindings(page)).toEqual([]);
    await box.click();
    await headerSays(page, 'billing degraded');
    await page.getByRole('definition').getByText('14 / 15').waitFor();
    await page.getByRole('link', { name: /billing-4 .*Down\. Its process has ended/ }).waitFor();
    await page.getByText(/^billing was up [\d.]+% of the time\. 1 outage\.$/).waitFor();
    await page.locator('aside a[href="/ui/group?name=billing&kafka=main"]').waitFor();
    expect(await seriousFindings(page)).toEqual([]);
    await page.locator('section', { hasText: 'Called by' }).getByRole('link', { name: 'orders' }).click();
    await headerSays(page, /^orders /);
    await page.getByRole('searchbox').fill('mailer');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'As a table' }).click();
    await page.getByRole('link', { name: 'mailer', exact: true }).first().click();
    await headerSays(page, 'mailer serving');
    expect(complaints).toEqual([]);
  });

  test('a lease shows its holder, its token and why the last holder lost it, and its name stays text', async () => {
    const { page, complaints } = await open(browser, `${gateway.url}/ui/leases`);
    await headerSays(page, 'Leases 2 held');
    const row = page.getByRole('row', { name: /^invoices/ });
    expect(await row.innerText()).toMatch(/billing-2[^]*1841470000000123[^]*billing-4 crashed/);
    await page.getByText('<b>export</b>').waitFor();
    expect(await seriousFindings(page)).toEqual([]);
    await row.getByRole('link', { name: 'billing-2' }).click();
    await page.waitForURL(/members\/billing-2/);
    expect(complaints).toEqual([]);
  });

  test('on a phone no reason is cut, and no page is wider than the screen', async () => {
    const { page } = await open(browser, 'about:blank', { viewport: { width: 390, height: 844 } });
    for (const [path, text] of [
      ['', /billing-4/],
      ['members', /Its process has ended/],
      ['services/billing', /Its process has ended/],
      ['topology', /declared by a tag/],
      ['leases', /billing-4 crashed/],
    ] as const) {
      await page.goto(`${gateway.url}/ui/${path}`);
      const reason = page.getByText(text).first();
      const isCut = await reason.evaluate((one) => {
        const box = one.closest('td') ?? one;
        return box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight;
      });
      expect([path, isCut, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([path, false, 390]);
    }
  });

  test('overview and members have no serious finding of axe, light or dark', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/`);
    for (const name of ['Overview', 'Members']) {
      await page.getByRole('link', { name, exact: true }).click();
      await page
        .getByRole('link', { name: /^billing-4/ })
        .first()
        .waitFor();
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect([name, colorScheme, ...(await seriousFindings(page))]).toEqual([name, colorScheme]);
      }
    }
  });

  test('the history leads from all services to one outage, and to who was up then', async () => {
    const { page, complaints } = await open(browser, `${gateway.url}/ui/history`);
    await headerSays(page, 'billing had downtime.');
    await page.getByRole('link', { name: '30 days' }).click();
    await page.getByText('40 h of this period is unknown').waitFor();
    await page.getByRole('link', { name: 'billing', exact: true }).click();
    await headerSays(page, 'billing was up 99.94% of the known time.');
    await page.getByRole('listitem').filter({ hasText: '12 min' }).locator('time').first().click();
    await page.getByText(/^0 of \d+ up$/).waitFor();
    await page.getByRole('button', { name: 'Who was up at' }).click();
    await page.getByLabel('Date and time').fill('2001-02-03T03:12');
    await page.getByRole('button', { name: 'Show' }).click();
    await headerSays(page, 'Nothing is known about that moment.');
    expect(complaints).toEqual([]);
  });

  test('an order is given with a reason, and taken back in place', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/members?q=catalog-2`);
    await page.getByRole('checkbox', { name: 'Pick catalog-2', exact: true }).check();
    await page.getByRole('button', { name: 'Drain', exact: true }).click();
    await page.getByLabel('Reason').fill('new kernel');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Undo' }).click();
    await until('both orders came', () => standIn.actions.length === 2);
    expect(standIn.actions).toMatchObject([
      { path: '/cluster/members/catalog-2/drain', body: { reason: 'new kernel' } },
      { path: '/cluster/members/catalog-2/uncordon' },
    ]);
  });

  test('a script that a gateway of another version lacks is asked for once more, and then told of', async () => {
    const page = await browser.newPage();
    let lacking = 1;
    let asked = 0;
    await page.route('**/assets/index-*.js', (route) => {
      asked += 1;
      return asked <= lacking ? route.fulfill({ status: 404 }) : route.continue();
    });
    await page.goto(`${gateway.url}/ui/`);
    await page
      .locator('main header')
      .getByText(/members are down/)
      .waitFor();
    expect(asked).toBe(2);
    lacking = 4;
    await page.reload();
    await page.getByText('A part of this page could not be loaded.').waitFor();
    expect(asked).toBe(4);
  });
});
