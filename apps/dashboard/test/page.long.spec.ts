/**
 * What the page promises, on a real gateway and in a real browser: keys alone, many tabs, many members, all states.
 *
 * @minutes 13
 */
import { networkInterfaces } from 'node:os';
import { reasonFields } from '@muster/explain';
import { eventually, freePort, until } from '@muster/testing';
import type { Browser, Page } from 'playwright-core';
import { headerSays, launch, open, seriousFindings } from '../testing/browser.ts';
import { CRASHED, fleetOf, type Scene, SCENES } from '../testing/fleet.ts';
import { runGateway, type RunningGateway } from '../testing/gateway.ts';
import { closedTo, PASSWORD, TOKEN } from '../testing/people.ts';
import { seeAs, VISION_DEFICIENCIES, foregroundOf } from '../testing/pixels.ts';
import { StandIn } from '../testing/stand-in.ts';
import { Wire } from '../testing/wire.ts';

let browser: Browser;
const opened: (() => unknown)[] = [];
beforeAll(async () => {
  browser = await launch();
});
afterAll(() => browser?.close());
afterEach(async () => {
  await Promise.all(browser.contexts().map((context) => context.close()));
  for (const close of opened.splice(0).toReversed()) await close();
});

async function cluster(
  members: number,
  scene: Scene,
  env: Readonly<Record<string, string>> = {},
): Promise<{ standIn: StandIn; gateway: RunningGateway }> {
  const standIn = await StandIn.start(fleetOf(members, scene, Date.now()));
  opened.push(() => standIn.close());
  const gateway = await runGateway([standIn.url], await freePort(), env);
  opened.push(() => gateway.close());
  return { standIn, gateway };
}

/** Reachable from other machines, so that people have to sign in. */
function closedCluster(env: Readonly<Record<string, string>> = {}): ReturnType<typeof cluster> {
  const closed = closedTo({ ada: 'operator', bob: 'viewer' });
  opened.push(() => closed.remove());
  return cluster(12, 'well', { ...closed.env, MUSTER_HTTP_HOST: '0.0.0.0', ...env });
}

async function signIn(page: Page, name: string): Promise<void> {
  await page.getByLabel('Name').fill(name);
  await page.getByLabel('Password').fill(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name }).waitFor();
}

async function drain(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Drain' }).click();
  await page.getByLabel('Reason').press('Enter');
}

test('an order after the end of the session asks for a sign-in in place, and a viewer gets no buttons', async () => {
  const { standIn, gateway } = await closedCluster({ MUSTER_ACCESS_OPEN_READS: 'true' });
  const { page } = await open(browser, `${gateway.url}/login?next=/ui/members/billing-1`);
  expect(await seriousFindings(page)).toEqual([]);
  await signIn(page, 'ada');
  await page.context().clearCookies();
  await drain(page);
  await page.getByRole('dialog').getByText('Your session has ended.').waitFor();
  expect(await seriousFindings(page)).toEqual([]);
  await signIn(page, 'bob');
  await headerSays(page, 'billing-1 healthy');
  expect(await page.getByRole('button', { name: 'Drain' }).count()).toBe(0);
  expect(standIn.actions).toEqual([]);
});

test('markup in names stays text, and times are those of the reader', async () => {
  const { standIn, gateway } = await cluster(12, 'odd');
  const { page } = await open(browser, gateway.url, { timezoneId: 'Asia/Kathmandu' });
  await page.getByRole('columnheader', { name: '<img src=x onerror=alert(1)>' }).waitFor();
  expect(await page.locator('main img, main script').count()).toBe(0);
  expect(await page.getByRole('main').innerText()).not.toContain('\u202E');
  const at = '2026-03-01T20:00:00.000Z';
  standIn.change('orders-2', { status: 'DOWN', ...reasonFields(CRASHED), changedAtUnixMs: Date.parse(at) });
  expect(await page.locator(`time[datetime="${at}"]`).first().getAttribute('title')).toMatch(/^2 Mar 2026.* 01:45:00/);
  // The health check gives its times without a zone.
  await page.getByRole('link', { name: 'Gateways', exact: true }).click();
  await page.getByRole('row', { name: /This node.* \d+ s ago/ }).waitFor();
});

test('an answer that takes longer than the pause between two requests is shown', async () => {
  const { gateway } = await cluster(12, 'well');
  const { page } = await open(browser, `${gateway.url}/ui/members`);
  await page.route('**/cluster/coordinators', (route) => setTimeout(() => void route.continue().catch(() => {}), 2500));
  await page.getByRole('link', { name: 'Coordinators' }).click();
  expect(await page.getByText(/\d is the leader/).innerText()).toContain('coordinator-2');
});

test('by keys alone: sign in, find the member that is down, read why, cordon it, take that back, sign out', async () => {
  const closed = closedTo({ ada: 'operator' });
  opened.push(() => closed.remove());
  const { standIn, gateway } = await cluster(120, 'failures', { ...closed.env, MUSTER_HTTP_HOST: '0.0.0.0' });
  const { page } = await open(browser, `${gateway.url}/ui/members?status=down`);
  const { keyboard } = page;
  await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
  const type = async (...texts: string[]): Promise<void> => {
    for (const text of texts) {
      await keyboard.type(text);
      await keyboard.press('Tab');
    }
  };
  await type('ada', 'wrong password');
  await keyboard.press('Enter');
  await page.getByRole('alert').filter({ hasText: 'Name or password is wrong.' }).waitFor();
  await page.getByLabel('Name').focus();
  await keyboard.press('ControlOrMeta+a');
  await type('ada');
  await keyboard.press('ControlOrMeta+a');
  await keyboard.type(PASSWORD);
  await keyboard.press('Enter');
  await headerSays(page, '2 of 120 members.');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(new URL(page.url()).search).toBe('?status=down');
  await keyboard.press('/');
  await keyboard.type('billing-4');
  await headerSays(page, '1 of 120 members.');
  await page.getByRole('searchbox').blur();
  await keyboard.press('j');
  await keyboard.press('Enter');
  await headerSays(page, 'billing-4 down');
  await keyboard.press('g');
  await keyboard.press('m');
  await keyboard.press('/');
  await keyboard.type('catalog-2');
  await headerSays(page, /\d+ of 120 members/);
  await page.getByRole('checkbox', { name: 'Pick catalog-2', exact: true }).focus();
  await keyboard.press('Space');
  await page.getByRole('button', { name: 'Cordon', exact: true }).focus();
  await keyboard.press('Enter');
  await keyboard.type('disk is loud');
  await keyboard.press('Enter');
  await page.getByRole('button', { name: 'Undo' }).focus();
  await keyboard.press('Enter');
  await until('both orders came', () => standIn.actions.length === 2);
  expect(standIn.actions[0]).toMatchObject({ body: { reason: 'disk is loud', by: 'ada' } });
  await page.getByRole('button', { name: 'ada' }).focus();
  await keyboard.press('Enter');
  // "Change password" comes first.
  await keyboard.press('Tab');
  await keyboard.press('Tab');
  await keyboard.press('Enter');
  await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
});

test('eight tabs share one stream by an address that is not loopback, share a sign-in, and outlive the first of them', async () => {
  const { standIn, gateway } = await closedCluster();
  const address = Object.values(networkInterfaces())
    .flatMap((all) => all ?? [])
    .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;
  const url = gateway.url.replace('127.0.0.1', address ?? '127.0.0.1');
  const context = await browser.newContext();
  opened.push(() => context.close());
  const tabs: Page[] = [];
  for (let at = 0; at < 8; at += 1) {
    const page = await context.newPage();
    await page.goto(`${url}/ui/`);
    await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
    tabs.push(page);
    if (at === 7) await signIn(page, 'ada');
  }
  for (const tab of tabs) await headerSays(tab, 'All 12 members are healthy.');
  const headers = { authorization: `Bearer ${TOKEN}` };
  const watchers = async (): Promise<string> =>
    /^gateway_watchers(?:\{[^}]*\})? (\d+)$/m.exec(
      await (await fetch(`${gateway.url}/metrics`, { headers })).text(),
    )?.[1] ?? '';
  await eventually('one stream', watchers, (count) => count === '1');
  await tabs.shift()?.close();
  standIn.change('orders-2', { status: 'DOWN', ...reasonFields(CRASHED), healthScore: 0, changedAtUnixMs: Date.now() });
  for (const tab of tabs) {
    await tab.bringToFront();
    await tab.locator('main header').getByText('1 member is down.').waitFor();
  }
  const [other] = tabs as [Page];
  await other
    .locator('#map')
    .getByRole('link', { name: /billing-1/ })
    .click();
  await drain(other);
  await headerSays(other, 'billing-1 out of rotation');
  await context.close();
  await eventually('nobody watches', watchers, (count) => count === '0');
});

test('the row under the pointer and the scroll position stay through 100 changes', async () => {
  const { standIn, gateway } = await cluster(1000, 'failures');
  const { page } = await open(browser, `${gateway.url}/ui/members`);
  await headerSays(page, '1,000 members');
  expect(await page.locator('tbody tr').count()).toBeLessThan(80);
  await page.mouse.wheel(0, 9000);
  await page.mouse.move(400, 400);
  const seen = (): Promise<string> =>
    page.evaluate(
      () => `${scrollY} ${document.elementFromPoint(400, 400)?.closest('tr')?.querySelector('a')?.textContent}`,
    );
  await eventually('the page scrolled', seen, (text) => !text.startsWith('0 '));
  const before = await seen();
  for (let at = 1; at <= 100; at += 1)
    standIn.change(`search-${at}`, {
      status: 'DOWN',
      ...reasonFields(CRASHED),
      healthScore: 0,
      changedAtUnixMs: Date.now(),
    });
  await page.getByRole('button', { name: 'Sort again' }).waitFor();
  await page
    .getByRole('button', { name: '10 down' })
    .or(page.getByRole('button', { name: /^\d{3} down/ }))
    .first()
    .waitFor();
  expect(await seen()).toBe(before);
});

test('a gateway that stands still is told with the age of what is shown, and all that was missed is there afterwards', async () => {
  const { standIn, gateway } = await cluster(12, 'well');
  const { page } = await open(browser, gateway.url);
  await headerSays(page, 'All 12 members are healthy.');
  gateway.process.kill('SIGSTOP');
  await headerSays(page, 'This page has lost its connection to the gateway.');
  await page
    .getByRole('status')
    .filter({ hasText: /\d+ s old/ })
    .waitFor();
  expect(await seriousFindings(page)).toEqual([]);
  standIn.change('orders-2', { status: 'DOWN', ...reasonFields(CRASHED), healthScore: 0, changedAtUnixMs: Date.now() });
  gateway.process.kill('SIGCONT');
  await page.locator('main header').getByText('1 member is down.').waitFor();
  await page.getByRole('status').filter({ hasText: 'Live' }).waitFor();
});

test('after a stream broke in the middle of a message nothing is missed, with one more snapshot at most', async () => {
  const { standIn, gateway } = await cluster(12, 'well');
  const wire = await Wire.to(gateway.url);
  opened.push(() => wire.close());
  const { page } = await open(browser, wire.url);
  await headerSays(page, 'All 12 members are healthy.');
  expect(wire.count('snapshot')).toBe(1);
  wire.cutBefore('connection refused');
  for (const nodeId of ['orders-1', 'orders-2'])
    standIn.change(nodeId, { status: 'DOWN', ...reasonFields(CRASHED), healthScore: 0, changedAtUnixMs: Date.now() });
  await headerSays(page, 'This page has lost its connection to the gateway.');
  wire.mend();
  await page.locator('main header').getByText('2 members are down.').waitFor();
  await page.getByRole('status').filter({ hasText: 'Live' }).waitFor();
  expect(wire.count('snapshot')).toBeLessThanOrEqual(1);
});

test('every filter is in the address, and survives a reload and the way back', async () => {
  const { gateway } = await cluster(120, 'failures');
  const { page } = await open(browser, `${gateway.url}/ui/members`);
  await page.getByRole('button', { name: '2 degraded' }).click();
  await page.getByRole('button', { name: '2 down' }).click();
  await page.getByRole('combobox', { name: 'All services' }).selectOption('search');
  await page.getByRole('combobox', { name: 'All zones' }).selectOption('zone-b');
  await page.getByRole('searchbox').fill('search-1');
  await page.getByRole('button', { name: 'Score' }).click();
  const wanted = { status: 'degraded,down', service: 'search', zone: 'zone-b', q: 'search-1', sort: 'score' };
  const isKept = async (): Promise<void> => {
    await headerSays(page, '1 of 120 members.');
    expect(Object.fromEntries(new URL(page.url()).searchParams)).toEqual(wanted);
    expect(await page.getByRole('combobox', { name: 'All zones' }).inputValue()).toBe('zone-b');
  };
  await isKept();
  await page.reload();
  await isKept();
  await page.getByRole('link', { name: 'search-11' }).click();
  await headerSays(page, 'search-11 down');
  await page.goBack();
  await isKept();
});

test.each(VISION_DEFICIENCIES)('each state has a shape that tells it from all others, with %s', async (deficiency) => {
  const { gateway } = await cluster(120, 'failures');
  const { page } = await open(browser, gateway.url, { deviceScaleFactor: 3 });
  await page.locator('main header').getByText('2 members are down.').waitFor();
  await seeAs(page, deficiency);
  const shapes = new Map<string, readonly boolean[]>();
  for (const state of ['down', 'suspected', 'degraded', 'joining', 'out of rotation', 'healthy'])
    shapes.set(
      state,
      await foregroundOf(page.getByRole('button', { name: new RegExp(`^\\d+ ${state}$`) }).locator('i')),
    );
  const alike = [...shapes].flatMap(([state, own]) =>
    [...shapes]
      .filter(([other]) => other < state)
      .map(([other, theirs]) => ({
        pair: `${other}, ${state}`,
        share: own.filter((one, at) => one !== theirs[at]).length / own.length,
      }))
      .filter(({ share }) => share < 0.15),
  );
  expect(alike).toEqual([]);
});

const PATHS = ['', 'members', 'members/billing-2', 'groups', 'events', 'coordinators', 'gateways', 'nowhere'];
/** The made-up past, which a service's page shows too, does not depend on the scene, so one with difficult names is enough. */
const HISTORY_PATHS = [
  'history',
  'history?service=billing',
  'history?at=1h',
  'services/billing',
  'topology',
  'logs',
  'leases',
  'group?name=billing',
];
test.each(SCENES)('no page has a serious finding of axe, nor scrolls sideways: %s', async (scene) => {
  const { gateway } = await cluster(40, scene);
  for (const colorScheme of ['light', 'dark'] as const)
    for (const width of [1440, 390]) {
      const { page, complaints } = await open(browser, gateway.url, { colorScheme, viewport: { width, height: 844 } });
      await page
        .getByRole('status')
        .filter({ hasText: /Live|old/ })
        .first()
        .waitFor();
      for (const path of scene === 'odd' ? [...PATHS, ...HISTORY_PATHS] : PATHS) {
        await page.goto(`${gateway.url}/ui/${path}`);
        await page
          .getByRole('status')
          .filter({ hasText: /Live|old/ })
          .first()
          .waitFor();
        const where = `${path} ${colorScheme} ${width}`;
        expect([where, ...(await seriousFindings(page))]).toEqual([where]);
        expect([where, await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)]).toEqual([
          where,
          0,
        ]);
      }
      expect(complaints).toEqual([]);
      await page.context().close();
    }
});
