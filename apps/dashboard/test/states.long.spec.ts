/**
 * Every page in every state in which it lacks data. What is not loaded or cannot be read is shown as that, and never as
 * a fact. The pages are tabs of one window, so each state is brought about only once.
 */
import { eventually, freePort } from '@muster/testing';
import type { Page, Route } from 'playwright-core';
import { runGateway, type RunningGateway } from '../testing/gateway.ts';
import { browser, describeInBrowser, gateway, standIn } from '../testing/in-browser.ts';
import { closedTo, PASSWORD } from '../testing/people.ts';
import { Wire } from '../testing/wire.ts';

interface Row {
  readonly path: string;
  /** The title alone: without a badge or a finding, it claims nothing. */
  readonly blank: string;
  /** A text that only its data can bring. */
  readonly data: RegExp;
  /** `live`: its headline rests on the stream alone. `once`: it reads again seldom or never. */
  readonly kind?: 'live' | 'once';
}

const PAGES: readonly Row[] = [
  { path: '', blank: 'Overview', data: /refuses connections/ },
  { path: 'problems', blank: 'Problems', data: /2 open/ },
  { path: 'problem?key=service/ledger', blank: 'Problem', data: /ledger is slow/ },
  { path: 'topology', blank: 'Topology', data: /web-storefront/ },
  { path: 'services/billing', blank: 'billing', data: /billing\s+affected/ },
  { path: 'dependency?address=db:5432', blank: 'db:5432', data: /refuses connections/ },
  { path: 'members', blank: 'Members', data: /21 members/, kind: 'live' },
  { path: 'members?status=down', blank: 'Members', data: /2 of 21 members/, kind: 'live' },
  { path: 'members/orders-1', blank: 'orders-1', data: /orders-1\s+down/, kind: 'live' },
  { path: 'groups', blank: 'Consumer groups', data: /search-index/ },
  { path: 'group?name=billing', blank: 'Group billing', data: /90210/ },
  { path: 'leases', blank: 'Leases', data: /invoices/ },
  { path: 'logs', blank: 'Logs', data: /Older records|Nothing older/, kind: 'once' },
  { path: 'events', blank: 'Events', data: /The last change was/, kind: 'once' },
  { path: 'history?from=24h', blank: 'History', data: /Member failures/, kind: 'once' },
  { path: 'history?at=1h', blank: 'History', data: /Members by service/, kind: 'once' },
  { path: 'coordinators', blank: 'Coordinators', data: /coordinator-2 is the leader/ },
  { path: 'gateways', blank: 'Gateways', data: /Each gateway/, kind: 'once' },
];

/** Sentences that are true only of data that has been read. */
const CLAIMS = /no quorum|\b0 of 0\b|No [\w ]+ (is|are|has|match)|Check these first|All [\w ]+ (healthy|available)/i;
const READS = /\/(cluster\/(?!watch)|api\/(?!session))/;
const WAIT_MS = 30_000;
const refuse = (route: Route): Promise<void> =>
  route.fulfill({ status: 503, json: { statusCode: 503, code: 'NO_COORDINATOR', message: 'nobody is home' } });

type Tab = readonly [Row, Page];
interface Seen {
  readonly headline: string;
  readonly text: string;
}

const look = (page: Page): Promise<Seen> =>
  page.evaluate(`({
    headline: [...document.querySelectorAll('main > header :is(h1, p)')].map((part) => part.textContent.trim()).join(' '),
    text: document.title + '\\n' + (document.querySelector('main')?.innerText ?? ''),
  })`);

async function expectAll(tabs: readonly Tab[], state: string, holds: (seen: Seen, row: Row) => boolean): Promise<void> {
  for (const [row, page] of tabs)
    await eventually(
      `/ui/${row.path} to show that it is ${state}`,
      () => look(page),
      (seen) => holds(seen, row),
      WAIT_MS,
    );
}

const isLoaded = ({ text }: Seen, { data }: Row): boolean =>
  data.test(text) && !/could not be read|cannot be read|lost its connection|Loading…/.test(text);
const claimsNothing = ({ headline, text }: Seen, { blank, data }: Row): boolean =>
  headline === blank && !data.test(text) && !CLAIMS.test(text);

describeInBrowser('every page', { count: 21, scene: 'cause', hasQuietLogs: true }, () => {
  test('says that it is loading while nothing arrives, and claims nothing of members while only the stream is missing', async () => {
    const page = await (await browser.newContext()).newPage();
    let isHeld = true;
    // Requests of a shared worker cannot be intercepted.
    await page.addInitScript('delete globalThis.SharedWorker');
    await page.route('**/cluster/watch*', () => undefined);
    await page.route(READS, (route) => (isHeld ? undefined : route.continue()));
    async function walk(state: string, holds: (seen: Seen, row: Row) => boolean): Promise<void> {
      await page.goto(`${gateway.url}/ui/nowhere`);
      for (const row of PAGES) {
        await page.evaluate(`history.pushState(null, '', '/ui/${row.path}')`);
        await expectAll([[row, page]], state, holds);
      }
    }
    const isWaiting = /Loading…|Searching…|The members could not be read/;
    await walk('loading', (seen, row) => claimsNothing(seen, row) && isWaiting.test(seen.text));
    isHeld = false;
    const needsMembers = /^$|^(topology|members|services)/;
    await walk(
      'without members',
      (seen, row) =>
        seen.text.includes('The members could not be read.') &&
        (needsMembers.test(row.path)
          ? claimsNothing(seen, row)
          : row.data.test(seen.text) && !/no quorum|no longer listed/.test(seen.text)),
    );
  }, 120_000);

  describe('of a closed cluster', () => {
    const { REDIS_URL } = process.env;
    let closed: RunningGateway;
    let wire: Wire;
    beforeAll(async () => {
      const people = closedTo({ ada: 'operator' });
      // The sessions are in Redis where the tests have one.
      closed = await runGateway([standIn.url], await freePort(), { ...people.env, ...(REDIS_URL && { REDIS_URL }) });
      closed.process.once('exit', () => people.remove());
      wire = await Wire.to(closed.url);
    });
    afterAll(() => Promise.all([closed.close(), wire.close()]));

    const isEmpty = ({ text }: Seen): boolean => text.trim() === 'Sign in · Muster';
    async function signIn(page: Page): Promise<void> {
      await page.getByLabel('Name', { exact: true }).fill('ada');
      await page.getByLabel('Password').fill(PASSWORD);
      await page.keyboard.press('Enter');
    }
    async function signOut(page: Page): Promise<void> {
      await page.getByRole('button', { name: 'ada' }).click();
      await page.getByRole('button', { name: 'Sign out' }).click();
    }

    test('is true when signed out, unreadable, loaded, old, cut off, without a quorum, and signed out again', async () => {
      const context = await browser.newContext();
      const tabs: Tab[] = [];
      for (const row of PAGES) {
        const page = await context.newPage();
        await page.goto(`${wire.url}/ui/${row.path}`);
        tabs.push([row, page]);
      }
      const tabOf = (path: string): Page => tabs.find(([row]) => row.path === path)![1];
      const reading = tabs.filter(([{ blank }]) => blank !== 'Members');
      await expectAll(tabs, 'signed out', isEmpty);

      await context.route(READS, refuse);
      await signIn(tabOf('events'));
      await expectAll(
        reading,
        'unreadable',
        (seen, row) =>
          /nobody is home/i.test(seen.text) &&
          (row.kind === 'live' || claimsNothing(seen, row) || seen.headline === 'Logs The logs cannot be read.'),
      );

      await context.unroute(READS);
      // A search of the logs can be costly, so only a person repeats it.
      await tabOf('logs').getByRole('button', { name: 'Refresh' }).click();
      await expectAll(tabs, 'loaded', isLoaded);

      await context.route(READS, refuse);
      await expectAll(
        reading.filter(([{ kind }]) => kind !== 'once'),
        'old',
        ({ text }, { data }) =>
          data.test(text) && /could not be read: nobody is home\. What you see is [^.]+ old/.test(text),
      );
      await context.unroute(READS);

      wire.cut();
      await expectAll(
        tabs,
        'cut off',
        ({ text }, { data }) => data.test(text) && /lost its connection[^]*What you see is .+ old/.test(text),
      );
      Object.assign(standIn.fleet, { hasQuorum: false });
      wire.mend();
      await expectAll(tabs, 'without a quorum', ({ text }) => text.includes('no quorum'));
      Object.assign(standIn.fleet, { hasQuorum: true });

      await signOut(tabOf('leases'));
      await expectAll(tabs, 'signed out', isEmpty);
    }, 300_000);

    test('hides its data at a sign-out without the gateway, says so, and ends the session when the gateway is back', async () => {
      const page = await (await browser.newContext()).newPage();
      await page.goto(`${wire.url}/ui/leases`);
      await signIn(page);
      await page.getByText('invoices').waitFor();
      const cookie = (await page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join('; ');
      const statusOfSession = async () => (await fetch(`${closed.url}/api/session`, { headers: { cookie } })).status;
      wire.cut();
      await signOut(page);
      await page.getByRole('heading', { name: 'You are not signed out yet.' }).waitFor();
      expect([await page.getByText('invoices').count(), await statusOfSession()]).toEqual([0, 200]);
      wire.mend();
      await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
      expect(await statusOfSession()).toBe(401);
    });

    // The last of these tests, because the others sign in with the first password.
    test('changes a password, says what is wrong with a try, and stays signed in', async () => {
      const page = await (await browser.newContext()).newPage();
      await page.goto(`${wire.url}/ui/leases`);
      await signIn(page);
      await page.getByRole('button', { name: 'ada' }).click();
      await page.getByRole('button', { name: 'Change password' }).click();
      const dialog = page.getByRole('dialog', { name: 'Change password' });
      const change = async (current: string, again: string): Promise<void> => {
        await dialog.getByLabel('Current password').fill(current);
        await dialog.getByLabel('New password', { exact: true }).fill('another long password');
        await dialog.getByLabel('New password again').fill(again);
        await page.keyboard.press('Enter');
      };
      await change(PASSWORD, 'mistyped');
      await dialog.getByText('The two new passwords differ.').waitFor();
      await change('a guess', 'another long password');
      await dialog.getByText('The current password is wrong.').waitFor();
      await change(PASSWORD, 'another long password');
      await dialog.getByRole('button', { name: 'Close' }).click();
      await page.reload();
      await page.getByText('invoices').waitFor();
      expect(await page.getByRole('dialog').count()).toBe(0);
    });
  });
});
