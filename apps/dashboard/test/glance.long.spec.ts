/** What a reader meets at a glance, on a desk and on a phone: a real gateway, a real browser, made-up members. */
import type { ClusterProblems, Why } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import { eventually } from '@muster/testing';
import type { Locator, Page } from 'playwright-core';
import { headerSays, open } from '../testing/browser.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';

const TITLE = 'PostgreSQL at db:5432 refuses connections';
const DESK = { viewport: { width: 1280, height: 800 } };
const PHONE = { viewport: { width: 390, height: 844 } };

const visit = async (path: string, options: Parameters<typeof open>[2] = DESK): Promise<Page> =>
  (await open(browser, `${gateway.url}/ui/${path}`, options)).page;
/** Without a reload, which would cost more than most of these tests. */
const go = (page: Page, path: string): Promise<unknown> => page.evaluate(`history.pushState(null, '', '/ui/${path}')`);
const bottomOf = async (part: Locator): Promise<number> => {
  const { y = Infinity, height = 0 } = (await part.boundingBox()) ?? {};
  return y + height;
};
const countIn = async (page: Page, text: string): Promise<number> =>
  (await page.locator('main').innerText()).split(text).length - 1;
const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });
const styleOf = (part: Locator, name: string): Promise<string> =>
  part.evaluate((element, property) => getComputedStyle(element).getPropertyValue(property), name);
const problems = async (): Promise<ClusterProblems> =>
  (await (await fetch(`${gateway.url}/cluster/problems`)).json()) as ClusterProblems;

describeInBrowser('at a glance', { count: 21, scene: 'cause', hasQuietLogs: true }, () => {
  beforeAll(() => void (standIn.hasFigures = true));

  test('the overview names a problem once, counts a mass failure, and gives every service its figures on the first screen', async () => {
    const page = await visit('');
    const services = page.getByRole('table').first();
    const search = services.getByRole('row', { name: /^search .*52\/s/ });
    await search.getByRole('img', { name: 'Rate and failures over time' }).waitFor();
    expect(await services.getByRole('link').allInnerTexts()).toEqual([
      'orders',
      'web-storefront',
      'billing',
      'ledger',
      'search',
    ]);
    expect(await services.getByRole('row', { name: /^web/ }).innerText()).toMatch(
      /affected\s+3\/3\s+31\/s\s+62%\s+160 ms/,
    );
    expect(await search.innerText()).toMatch(/100% with an unknown outcome[^]*52\/s\s+unknown/);
    expect(await bottomOf(search)).toBeLessThan(800);
    expect((await page.locator('main').innerText()).split('Past problems')[0]?.split(TITLE)).toHaveLength(2);

    const all = await problems();
    const json = { ...all, problems: [{ ...all.problems[0], affected: all.closed[0]?.affected }] };
    await page.route('**/cluster/problems', (route) => route.fulfill({ json }));
    await page.getByLabel('Details of dependency/db:5432').click();
    await page.getByText('Affected: shop-0, shop-1, shop-2 and 37 more.').waitFor();
    expect(await countIn(page, 'shop-')).toBe(3);
  });

  test('a service shows figures and sortable routes first, with bars for the time, and names unknown outcomes', async () => {
    const page = await visit('services/search');
    const names = page.getByRole('table').first().getByRole('rowheader');
    await names.first().waitFor();
    expect(await names.allInnerTexts()).toEqual(['POST /charges', 'GET /invoices', 'GET /version']);
    expect(await bottomOf(names.last())).toBeLessThan(800);
    expect(await page.locator('main > dl').innerText()).toMatch(/Failed\s+unknown\s+Unknown outcome\s+100%/);
    expect(await page.getByRole('table').getByRole('img', { name: '93% on something unobserved' }).count()).toBe(3);
    expect(await countIn(page, 'on something unobserved')).toBe(1);
    await button(page, 'Rate').click();
    expect(await names.first().innerText()).toBe('GET /invoices');
    await button(page, 'Rate').click();
    expect(await names.first().innerText()).toBe('GET /version');
  });

  test('an open problem says each thing once, leads with Acknowledge, and charts the callers of a crash; a closed one is past', async () => {
    const page = await visit('members', { ...DESK, timezoneId: 'Asia/Tokyo' });
    const all = await problems();
    const acknowledged = { id: 'a', kind: 'acknowledged', by: 'ada', reason: '', createdAtUnixMs: 0 };
    const json = {
      ...all,
      problems: [
        { ...all.problems[0], downCount: 2 },
        { ...all.problems[1], acknowledged },
      ],
    };
    await page.route('**/cluster/problems', (route) => route.fulfill({ json }));
    await page.route('**/api/session', (route) =>
      route.fulfill({ json: { user: 'ada', role: 'operator', csrfToken: 'x' } }),
    );
    await page.goto(`${gateway.url}/ui/problem?key=dependency/db:5432`);
    await page.getByRole('slider', { name: 'Failures of web-storefront' }).waitFor();
    const counts = [TITLE, '2 members crashed', 'billing'].map((text) => countIn(page, text));
    // The title is also that of the two past problems.
    expect(await Promise.all(counts)).toEqual([3, 1, 1]);
    expect(await bottomOf(page.locator('main'))).toBeLessThan(1700);
    const grounds = ['Acknowledge…', 'Mute…'].map((name) => styleOf(button(page, name), 'background-color'));
    expect(new Set(await Promise.all(grounds)).size).toBe(2);
    expect(await page.locator('main').innerText()).toMatch(/Started\s.*\d GMT\+9 \(\d\d:\d\d UTC\)/);
    expect(await page.getByRole('banner').innerText()).toContain('GMT+9');

    await button(page, 'Maintenance…').click();
    await page.getByLabel('Reason', { exact: true }).fill('   ');
    expect(await page.locator('[name=reason]:invalid').count()).toBe(1);

    await go(page, 'problem?key=service/ledger');
    await headerSays(page, 'acknowledged by ada');
    expect(await page.getByRole('button', { name: '…' }).allInnerTexts()).toEqual([
      'Expected…',
      'Maintenance…',
      'Mute…',
    ]);

    await go(page, `problem?key=dependency/db:5432&opened=${all.closed[1]?.openedAtUnixMs}`);
    await headerSays(page, 'PostgreSQL at db:5432 had a problem resolved');
    expect(await page.locator('main').innerText()).not.toMatch(/are failing|What to do|Silences|Mute|Members\n|Trends/);
  });

  test('a state has a badge of its own, figures come first, and each mark is shown and lifted by itself', async () => {
    const page = await visit('members/orders-1');
    const badge = page.locator('h1 > span').last();
    const lookOf = async (): Promise<unknown[]> => [
      await styleOf(badge, 'color'),
      await badge.locator('i').getAttribute('class'),
    ];
    await headerSays(page, /^orders-1 down/);
    const down = await lookOf();
    expect(await bottomOf(page.locator('main > dl'))).toBeLessThan(
      await bottomOf(page.getByText('Its process has ended').first()),
    );
    await page.clock.install();
    await go(page, 'members/search-1');
    await headerSays(page, /^search-1 healthy/);
    expect((await lookOf()).filter((part) => down.includes(part))).toEqual([]);

    standIn.change('search-1', { marks: ['cordoned', 'draining'] });
    await button(page, 'Lift cordon').waitFor();
    // The first click moves the other button under the pointer.
    await button(page, 'Lift cordon').dblclick({ delay: 100 });
    await button(page, 'Undo').waitFor();
    expect(standIn.actions.splice(0)).toMatchObject([
      { path: '/cluster/members/search-1/uncordon', body: { keep: 'draining' } },
    ]);
    await button(page, 'End drain').waitFor();
    await page.clock.fastForward(61_000);
    await button(page, 'Undo').waitFor({ state: 'detached' });
  });

  test('the list of members cuts no state, dates a drain, and counts within the filter; events agree with their labels', async () => {
    const symptom = { kind: 'check', name: 'database', detail: 'the connection was refused, '.repeat(6) } as const;
    standIn.change('search-2', { status: 'DEGRADED', ...reasonFields({ kind: 'score', score: 40, symptom }) });
    standIn.change('search-1', { marks: ['cordoned', 'draining'] });
    const page = await visit('leases');
    await page.route('**/search-1/why', async (route) => {
      const why = (await (await route.fetch()).json()) as Why;
      await route.fulfill({
        json: { ...why, marked: why.marked?.map((mark) => ({ ...mark, atUnixMs: Date.now() - 300_000 })) },
      });
    });
    await go(page, 'members?service=search');
    await page.getByRole('row', { name: /search-1 cordoned drained .* 5 min/ }).waitFor();
    const cell = page.getByRole('cell', { name: /refused/ });
    expect(await cell.evaluate((td) => [td.scrollWidth - td.clientWidth, td.scrollHeight - td.clientHeight])).toEqual([
      0, 0,
    ]);
    const counts = await page.getByRole('list', { name: 'Filter by state' }).getByRole('button').allInnerTexts();
    expect(counts).toEqual(['1 degraded', '1 out of rotation', '1 healthy']);

    // One entry of the log changes both members.
    await page.route('**/cluster/events?*', async (route) => {
      const past = (await (await route.fetch()).json()) as { events: { data: { member: { nodeId: string } } }[] };
      const changed = (nodeId: string, status: string): object => {
        const [event] = past.events;
        return {
          ...event,
          data: { from: null, member: { ...event?.data.member, nodeId, status, marks: [], index: 9000 } },
        };
      };
      const added = route.request().url().includes('status=')
        ? []
        : [changed('old-1', 'DOWN'), changed('new-1', 'JOINING')];
      await route.fulfill({ json: { ...past, events: [...added, ...past.events] } });
    });
    await go(page, 'events');
    const rows = page.getByRole('main').getByRole('listitem');
    expect(await rows.filter({ hasText: 'new-1' }).innerText()).toMatch(/joining\s+new-1/);
    const overlaps = await rows
      .filter({ hasText: 'out of rotation' })
      .evaluate((row) =>
        [...row.children]
          .filter((column) => column.scrollWidth > column.clientWidth)
          .map((column) => column.textContent),
      );
    expect(overlaps).toEqual([]);
    await page.getByLabel('All states').selectOption('healthy');
    await rows.filter({ hasText: 'new-1' }).waitFor({ state: 'detached' });
    await rows.first().waitFor();
    expect((await rows.allInnerTexts()).filter((text) => !text.includes('healthy'))).toEqual([]);
    standIn.change('search-1', { marks: [] });
  });

  test('adopting, and draining the last member, say what will happen to the traffic', async () => {
    const excluded = { cause: 'environment', detail: 'it names staging', environment: 'production' };
    for (const nodeId of ['ledger-2', 'ledger-3'])
      standIn.change(nodeId, { tags: { 'muster-environment': 'production' } });
    standIn.change('ledger-1', { tags: { 'muster-environment': 'staging' }, excluded });
    const page = await visit('members/ledger-1');
    await button(page, 'Adopt').click();
    expect(await page.locator('main > header').getByRole('button').allInnerTexts()).toEqual([
      'Cordon',
      'Evict',
      'Adopt',
    ]);
    const reach = page.getByRole('list', { name: 'Effect on the traffic' });
    expect(await reach.innerText()).toContain(
      'ledger moves from production to staging. All its work will go to ledger-1. ledger-2 and ledger-3 will get no more',
    );
    expect(await page.getByRole('form').getByRole('button', { name: 'Adopt' }).isDisabled()).toBe(true);
    standIn.change('ledger-1', { tags: {}, excluded: undefined });
    await go(page, 'members/orders-3');
    await headerSays(page, 'orders-3');
    await button(page, 'Drain').click();
    expect(await reach.innerText()).toContain('No other member of orders can take over');
    expect(standIn.actions).toEqual([]);
  });

  test('the logs count and mark matches, give milliseconds, and zoom by range, pointer and keys', async () => {
    const startUnixMs = Date.parse('2020-01-01T00:00:00Z');
    for (let at = 0; at < 90; at += 1)
      standIn.logs.add({ message: `Took (1+${at})`, time: new Date(startUnixMs + at * 1000 + 7).toISOString() });
    const page = await visit('logs?q=took%20(1%2B', { ...DESK, timezoneId: 'UTC' });
    await page.getByText('90 records').waitFor();
    expect(await page.locator('summary').first().innerText()).toMatch(/00:01:29\.007/);
    expect(await page.locator('summary mark').first().innerText()).toBe('Took (1+');
    await page.getByLabel('Time', { exact: true }).selectOption('Other period…');
    await page.getByLabel('From').fill('2020-01-01T00:00');
    await page.getByLabel('To', { exact: true }).fill('2020-01-01T00:01');
    await button(page, 'Show').click();
    await page.getByText('60 records').waitFor();
    const bars = page.getByRole('slider');
    const { x = 0, y = 0, width = 0 } = (await bars.boundingBox()) ?? {};
    await page.mouse.move(x + 2, y + 9);
    await page.mouse.down();
    await page.mouse.move(x + width / 2 - 2, y + 9);
    await page.mouse.up();
    await page.getByText('30 records').waitFor();
    await bars.press('Home');
    await bars.press('Enter');
    await page.getByText('1 record', { exact: true }).waitFor();
    expect(await page.locator('summary code').allInnerTexts()).toEqual(['Took (1+0)']);
    await page.getByLabel('Time', { exact: true }).selectOption('Last 1 h');
    await headerSays(page, 'No record matches.');
  });

  test('a phone has one row of tabs, targets of 44 px, and the answer on its first screen', async () => {
    const page = await visit('', PHONE);
    const answers = [
      ['', page.getByRole('link', { name: TITLE }).first(), 422],
      ['topology', page.getByRole('list', { name: 'In trouble' }).getByRole('link').first(), 211],
      ['topology', page.getByRole('figure').getByRole('link').first(), 844],
      ['logs', page.locator('summary').first(), 422],
      ['services/search', page.getByRole('link', { name: 'POST /charges' }), 844],
      ['members/orders-1', page.getByText('Its process has ended').first(), 422],
    ] as const;
    for (const [path, answer, bottomMax] of answers) {
      await go(page, path);
      expect([path, (await bottomOf(answer)) < bottomMax]).toEqual([path, true]);
      const small = await page
        .locator('a:visible, button:visible, select:visible, summary:visible')
        .evaluateAll((all) =>
          all
            .filter((target) => !target.matches('[data-node], [href^="#"]'))
            .filter(
              (target) => Math.min(target.getBoundingClientRect().width, target.getBoundingClientRect().height) < 43.5,
            )
            .map((target) => target.textContent),
        );
      expect([path, small]).toEqual([path, []]);
    }
    const tops = await page
      .getByRole('navigation')
      .getByRole('link')
      .evaluateAll((all) => all.map((tab) => tab.getBoundingClientRect().y));
    expect(new Set(tops).size).toBe(1);
  });

  test('on a phone, the topology is scrolled to the cause, and a group is told from the service of its name', async () => {
    const page = await visit('topology', PHONE);
    const cause = page.getByRole('figure').getByRole('link', { name: 'db:5432' });
    const isOnScreen = (box: { x: number; width: number } | null): boolean =>
      box !== null && box.x >= 0 && box.x + box.width <= PHONE.viewport.width;
    await eventually('the cause is on the screen', () => cause.boundingBox(), isOnScreen);
    const names = await page.getByRole('list', { name: 'In trouble' }).getByRole('link').allInnerTexts();
    expect(names.map((name) => name.trim())).toEqual(expect.arrayContaining(['billing (Kafka)', 'billing']));
  });

  test('small things: no raw error, no empty dependency, no lecture, and a required sign-in stays', async () => {
    const page = await visit('dependency');
    await headerSays(page, /^Topology/);
    await go(page, 'coordinators');
    await headerSays(page, 'is the leader');
    expect(await countIn(page, 'heartbeats to all coordinators')).toBe(0);
    await page.getByLabel('About this page').click();
    expect(await countIn(page, 'heartbeats to all coordinators')).toBe(1);

    const refusal = { statusCode: 400, code: 'QUERY_INVALID', message: 'from: is "2999": must be in the past' };
    await page.route('**/cluster/history/services?*', (route) => route.fulfill({ status: 400, json: refusal }));
    await go(page, 'history?from=2999');
    await page.getByRole('alert').getByText('cannot be shown for this address').waitFor();
    expect(await countIn(page, 'from: is')).toBe(0);
    await button(page, 'Other period…').click();
    await page.getByLabel('From').fill('2999-01-01T00:00');
    expect(await page.locator('[name=from]:invalid').count()).toBe(1);

    // Requests of a shared worker cannot be intercepted.
    await page.addInitScript('delete globalThis.SharedWorker');
    await page.route(/cluster\/watch|api\/session$/, (route) => route.fulfill({ status: 401, json: {} }));
    await Promise.all([page.waitForResponse('**/api/session/methods'), page.reload()]);
    for (let count = 0; count < 3; count += 1) await page.keyboard.press('Escape');
    await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
    expect(await page.getByRole('link', { name: 'Other ways' }).count()).toBe(0);
  });
});
