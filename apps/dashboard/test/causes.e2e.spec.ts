/** A cause and those affected, as people see them: a real gateway, a real browser, made-up problems. */
import { headerSays, open, seriousFindings } from '../testing/browser.ts';
import { COMMANDS } from '../testing/causes.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';

const TITLE = 'PostgreSQL at db:5432 refuses connections';

describeInBrowser('causes', { count: 21, scene: 'cause' }, () => {
  test('the overview leads with the cause, cuts no name, and calls no affected service serving', async () => {
    const { page } = await open(browser, gateway.url);
    await page.getByRole('link', { name: `critical ${TITLE}` }).waitFor();
    const name = page.locator('#map').getByRole('rowheader').getByText('web-storefront');
    expect(await name.evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
    await page
      .getByRole('row', { name: /^web-storefront affected/ })
      .getByRole('link')
      .click();
    await headerSays(page, 'web-storefront affected');
  });

  test('the overview warns while a member is from another environment', async () => {
    const { page } = await open(browser, gateway.url);
    const warning = page.getByText('orders has members in production and in staging.');
    const tags = standIn.fleet.members.get('orders-1')?.tags ?? {};
    standIn.change('orders-2', { tags: { ...tags, 'muster-environment': 'production' } });
    standIn.change('orders-1', { tags: { ...tags, 'muster-environment': 'staging' } });
    await warning.waitFor();
    expect(await page.getByRole('heading', { name: 'Environments are mixed' }).count()).toBe(1);
    for (const nodeId of ['orders-1', 'orders-2']) standIn.change(nodeId, { tags });
    await warning.waitFor({ state: 'detached' });
  });

  test('the overview says why a member gets no requests, and how to adopt it', async () => {
    const { page } = await open(browser, gateway.url);
    const detail = 'it names the environment staging, and billing is in production';
    const warning = page.getByText(`billing-1 gets no requests or leases: ${detail}.`);
    standIn.change('billing-1', { excluded: { cause: 'environment', detail } });
    await warning.waitFor();
    expect(await page.getByText('muster adopt billing-1').count()).toBe(1);
    standIn.change('billing-1', { excluded: undefined });
    await warning.waitFor({ state: 'detached' });
  });

  test('a service has the same shape in the overview and on the path', async () => {
    const { page } = await open(browser, gateway.url);
    const shape = await page
      .getByRole('row', { name: /^web-storefront affected/ })
      .locator('i')
      .getAttribute('class');
    await page.goto(`${gateway.url}/ui/problem?key=service/web-storefront`);
    expect(
      await page
        .getByRole('link', { name: /^affected web-storefront/ })
        .locator('i')
        .getAttribute('class'),
    ).toBe(shape);
  });

  test.each([
    ['light', 1440],
    ['dark', 360],
  ] as const)(
    'the key of an affected service leads to the path from its cause: %s, %i px',
    async (colorScheme, width) => {
      const { page, complaints } = await open(browser, `${gateway.url}/ui/problem?key=service/web-storefront`, {
        colorScheme,
        viewport: { width, height: 900 },
      });
      await page.getByRole('heading', { name: TITLE }).waitFor();
      expect(await page.locator('li li').innerText()).toMatch(/31 of 31 calls fail\s+web-storefront[^]*<b>503/);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      expect([await seriousFindings(page), complaints]).toEqual([[], []]);
    },
  );

  test.each([
    ['light', 1280, 800],
    ['dark', 390, 844],
  ] as const)(
    'the first screen of a problem says what is broken, who is affected and what to do: %s, %i x %i',
    async (colorScheme, width, height) => {
      const { page, complaints } = await open(browser, `${gateway.url}/ui/problem?key=dependency/db:5432`, {
        colorScheme,
        viewport: { width, height },
        permissions: ['clipboard-read'],
      });
      // The buttons are the last part above the advice to load.
      await page.getByRole('button', { name: 'Acknowledge' }).waitFor();
      const buttons = await page.getByRole('button', { name: 'Copy', exact: true }).elementHandles();
      const answers = [TITLE, '62% of web-storefront’s', 'orders: 2 members crashed', 'Then end the oldest.'];
      for (const part of [...answers.map((text) => page.getByText(text).first()), ...buttons]) {
        const box = await part.boundingBox();
        expect(box && box.y + box.height).toBeLessThanOrEqual(height);
        expect(box && box.x + box.width).toBeLessThanOrEqual(width);
      }
      expect(await seriousFindings(page)).toEqual([]);

      // A page on plain HTTP has no Clipboard API.
      await page.evaluate('globalThis.kept = navigator.clipboard; delete Navigator.prototype.clipboard');
      const copied = [];
      for (const button of buttons) {
        await button.click();
        await button.waitForSelector('text=Copied');
        copied.push(await page.evaluate('kept.readText()'));
      }
      expect([copied, complaints]).toEqual([COMMANDS, []]);
    },
  );

  test('a closed problem whose key is open again is read, and copied without the Clipboard API', async () => {
    const { page } = await open(browser, gateway.url, { permissions: ['clipboard-read'] });
    await page.getByRole('link', { name: 'resolved after 4 min' }).first().click();
    await page.getByText(`Open now: ${TITLE}`).waitFor();
    await page.getByText('How it spread').click();
    await page.getByRole('button', { name: 'Show 26 more' }).click();
    await page.getByRole('link', { name: 'shop-29' }).waitFor();
    await page.evaluate('globalThis.kept = navigator.clipboard; delete Navigator.prototype.clipboard');
    await page.getByRole('button', { name: 'Copy as Markdown' }).click();
    await page.getByText('Copied.').waitFor();
    expect(await page.evaluate('kept.readText()')).toMatch(/^# PostgreSQL[^]*after 4 min[^]*shop-39/);
  });

  test('the overview and a problem state the impact, and a problem dates old figures and lists several symptoms', async () => {
    const { page } = await open(browser, gateway.url);
    await page.getByRole('link', { name: '2% of ledger’s requests are failing.' }).click();
    await page.getByText('Evidence').click();
    const symptoms = page.getByRole('list', { name: 'Symptoms' });
    expect(await symptoms.getByRole('listitem').allInnerTexts()).toEqual([
      'ledger is slow',
      'ledger: GET /statements/:id returns 500',
    ]);
    expect(await page.locator('main').innerText()).toMatch(
      /Figures as of \d+ \w+, \d\d:\d\d:\d\d\.[^]*Impact\s+2% of ledger’s requests are failing/,
    );
  });

  test('the external hosts of a service are one calm box, which leads to each of them', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/topology`, { viewport: { width: 1600, height: 900 } });
    await page.getByText('40 external hosts, 6 failing').waitFor();
    expect(await page.getByRole('link', { name: 'customer-' }).count()).toBe(0);
    const box = page.getByRole('link', { name: '40 external hosts' });
    expect(await box.locator('i').count()).toBe(0);
    await box.click();
    expect(await page.getByRole('link', { name: 'customer-0.' }).getAttribute('href')).toContain('/dependency?');
  });

  test('open and closed problems are listed, and an open one offers each kind of silence', async () => {
    const { page, complaints } = await open(browser, `${gateway.url}/ui/problems`);
    await headerSays(page, 'Problems 2 open');
    expect(await page.getByRole('link', { name: 'resolved after 4 min' }).count()).toBe(2);
    await page.getByRole('link', { name: 'ledger is slow' }).click();
    await page.getByRole('button', { name: 'Mute…' }).waitFor();
    const offered = await page.getByRole('button', { name: '…' }).allInnerTexts();
    expect([offered, complaints]).toEqual([['Acknowledge…', 'Expected…', 'Maintenance…', 'Mute…'], []]);
  });

  test('an unknown cause says so, and only a log with records is offered', async () => {
    const { page } = await open(browser, `${gateway.url}/ui/problem?key=service/ledger`);
    await page.getByText('How it spreads').click();
    await page.getByText('Traced to').waitFor();
    await page.getByRole('link', { name: 'The log of ledger when' }).waitFor();
    expect(await page.getByRole('link', { name: 'The log of' }).count()).toBe(1);
  });
});
