/**
 * Somebody gets the message about a real incident, opens its link, and finds the cause within three clicks.
 *
 * @minutes 3
 */
import { fileURLToPath } from 'node:url';
import type { ClusterProblems, ConsumerGroups, Notification } from '@muster/contracts';
import { Service, WholeCluster } from '@muster/test-cluster';
import { findServer, ownDatabase, type ServerKind } from '@muster/test-servers';
import { Inbox, until } from '@muster/testing';
import type { Browser, Locator, Page } from 'playwright-core';
import { headerSays, launch, open, seriousFindings } from '../testing/browser.ts';

const WAIT_MS = 60_000;
const CLICKS_MAX = 3;
const PROGRAM = fileURLToPath(new URL('../testing/troubled-service.mjs', import.meta.url));
const [TOPIC, GROUP] = [`orders-${process.pid}`, `invoices-${process.pid}`];

const opened: (() => unknown)[] = [];
let inbox: Inbox;
let cluster: WholeCluster;
let browser: Browser;
let troubled: Readonly<Record<'shop' | 'billing' | 'zone', Service>>;

async function serverOf(kind: ServerKind): Promise<string> {
  const server = await findServer(kind, { env: process.env });
  if (!server.found) throw new Error(`no ${kind} was found: ${server.reasons.join('; ')}`);
  opened.push(() => server.stop());
  return server.url;
}

const ask = async <T>(path: string): Promise<T> => (await (await fetch(cluster.gatewayUrl + path)).json()) as T;

function startMembers(brokers: string): typeof troubled {
  const start = (kind: string, zone: string, ...nodeIds: string[]): Service => {
    const args = [PROGRAM, kind, cluster.gatewayUrl, cluster.group.urls.join(','), zone, ...nodeIds];
    const service = Service.start(nodeIds.join(), args, { KAFKA_BROKERS: brokers, TOPIC, GROUP });
    opened.push(() => service.kill());
    return service;
  };
  start('web', 'zone-a', 'shop-1', 'shop-3', 'search-1', 'mail-1');
  return {
    shop: start('web', 'zone-a', 'shop-2'),
    billing: start('consumer', 'zone-a', 'billing-1'),
    zone: start('web', 'zone-b', 'search-2', 'search-3', 'mail-2', 'mail-3'),
  };
}

beforeAll(async () => {
  const [brokers, postgres] = await Promise.all([serverOf('kafka'), serverOf('postgres')]);
  const database = await ownDatabase(postgres);
  opened.push(() => database.drop());
  inbox = await Inbox.open();
  opened.push(() => inbox.close());
  const env = { MUSTER_NOTIFY_WEBHOOK_URL: inbox.url, MUSTER_GROUPS_KAFKA: brokers };
  cluster = await WholeCluster.start({ coordinators: 1, brokers, databaseUrl: database.url, env });
  opened.push(() => cluster.stop());
  troubled = startMembers(brokers);
  const traffic = setInterval(() => void ask('/svc/shop/cart').catch(() => undefined), 50);
  opened.push(() => clearInterval(traffic));
  browser = await launch();
  opened.push(() => browser.close());
  const { page } = await open(browser, cluster.gatewayUrl);
  await headerSays(page, 'All 14 members are healthy.', WAIT_MS);
  const hasCommitted = async (): Promise<boolean> => {
    const { groups } = await ask<ConsumerGroups>(`/cluster/groups?group=${GROUP}`);
    return groups.some(({ partitions = [] }) => partitions.some(({ offset }) => offset !== null));
  };
  await until('the consumer commits', hasCommitted, WAIT_MS);
}, 300_000);
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
afterAll(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
}, WAIT_MS);

/** Without the consumer groups of other suites, which may share the Kafka. */
const messages = (): Notification['data'][] =>
  inbox.received
    .map(({ text }) => (JSON.parse(text) as Notification).data)
    .map((data) => ({ ...data, problems: data.problems.filter(({ group = GROUP }) => group === GROUP) }))
    .filter(({ problems }) => problems.length > 0);
/** No problem is expected to worsen. If one does, the failure shows the message. */
const told = (): string[][] =>
  messages().map(({ text, problems }) =>
    problems.map(({ change, key }) => `${change} ${key}${change === 'worsened' ? `: ${text}` : ''}`),
  );

interface Visit {
  readonly text: string;
  readonly page: Page;
  readonly complaints: readonly string[];
  /** Fails at the fourth click. */
  readonly click: (target: Locator) => Promise<void>;
}

/** Waits for the one message that follows `cause`, and opens the link in its text. */
async function visitAfter(cause: () => void, news: string): Promise<Visit> {
  const before = told();
  cause();
  const { text, problems } = await until(`a message with "${news}"`, () => messages()[before.length], WAIT_MS);
  expect(told()).toEqual([...before, [news]]);
  const link = problems[0]?.link ?? 'no link';
  expect(text.split('\n')).toContain(link);
  const { page, complaints } = await open(browser, link);
  let clickCount = 0;
  const click = (target: Locator): Promise<void> => {
    expect(++clickCount).toBeLessThanOrEqual(CLICKS_MAX);
    return target.click();
  };
  return { text, page, complaints, click };
}

test('an instance that answers 500: the message leads to the log line with the error', async () => {
  const { text, page, complaints, click } = await visitAfter(
    () => troubled.shop.signal('SIGUSR2'),
    'opened service/shop',
  );
  expect(text).toMatch(
    /Warning: shop-2: GET \S+ returns 500\nImpact: .+\nWhat to do: .+\nDetails: .+\n.+ Key: service\/shop\nhttp/,
  );
  await headerSays(page, /^shop-2: GET /);
  expect(await seriousFindings(page)).toEqual([]);
  await click(page.getByRole('link', { name: 'The log of shop-2' }));
  await page.getByText('password authentication failed for user "shop"').first().waitFor();
  expect(complaints).toEqual([]);
}, 120_000);

test('a record that always fails: the message leads to its topic, partition, offset and error', async () => {
  const { billing } = troubled;
  const { text, page, complaints, click } = await visitAfter(() => billing.signal('SIGUSR2'), `opened group/${GROUP}`);
  const [, offset = 'none'] = /bad offset (\d+)\./.exec(billing.output) ?? [];
  // The currency is a value of the record, so only the service's own log has it.
  const error = 'no exchange rate for …';
  for (const part of [
    `Critical: Consumer group ${GROUP} is stuck`,
    `partition 1 of "${TOPIC}"`,
    `offset ${offset}`,
    error,
  ])
    expect(text).toContain(part);
  await headerSays(page, `${GROUP} is stuck`);
  expect(await seriousFindings(page)).toEqual([]);
  await click(page.getByRole('link', { name: `The partitions of ${GROUP}` }));
  const stuck = page.locator('section', { has: page.getByRole('heading', { name: 'billing-1 is stuck' }) });
  await stuck.getByText('Error', { exact: true }).waitFor();
  expect(await stuck.locator('dd').allInnerTexts()).toEqual([TOPIC, '1', offset, expect.stringContaining(error)]);
  await click(stuck.getByRole('link', { name: 'Its logs' }));
  await headerSays(page, 'billing-1');
  await page.getByText('no exchange rate for XXX').first().waitFor();
  expect(complaints).toEqual([]);
}, 120_000);

test('a lost zone: one message leads to the zone and its members', async () => {
  const { text, page, complaints, click } = await visitAfter(() => troubled.zone.pause(), 'opened zone/zone-b');
  expect(text).toMatch(/Critical: All 4 members of .*zone-b[^]*\nDetails: .*They belong to mail and search\./);
  await headerSays(page, /All 4 members of .*zone-b/);
  expect(await seriousFindings(page)).toEqual([]);
  await click(page.getByRole('link', { name: 'The members of zone-b' }));
  await page.waitForURL(/members\?/);
  const listed = page.getByRole('main').getByRole('link', { name: /^(mail|search|shop)-\d/ });
  await until('four members are listed', async () => (await listed.count()) === 4);
  const names = (await listed.allInnerTexts()).map((name) => /\w+-\d/.exec(name)?.[0]);
  expect(new Set(names)).toEqual(new Set(['mail-2', 'mail-3', 'search-2', 'search-3']));
  expect(complaints).toEqual([]);
}, 120_000);

test('a problem is muted on its page, and the mute is ended there', async () => {
  const mutes = async (): Promise<ClusterProblems['mutes']> => (await ask<ClusterProblems>('/cluster/problems')).mutes;
  const { page, complaints } = await open(browser, `${cluster.gatewayUrl}/ui/problem?key=service/shop`);
  await page.getByRole('button', { name: 'Mute…' }).click();
  await page.getByLabel('Reason', { exact: true }).fill('the password is being changed');
  await page.keyboard.press('Enter');
  await page.getByText('the password is being changed.').waitFor();
  await page.getByText(/Open for .*, muted/).waitFor();
  expect(await mutes()).toMatchObject([{ key: 'service/shop' }]);
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'End: Muted' }).click();
  await page.getByText('The mute was ended by').waitFor();
  expect(await mutes()).toEqual([]);
  expect(complaints).toEqual([]);
}, 120_000);

test('the return of the zone is told once, its link still works, and nothing was told twice', async () => {
  troubled.zone.resume();
  await until('the end is told', () => told().flat().includes('closed zone/zone-b'), 2 * WAIT_MS);
  expect(told()).toEqual([
    ['opened service/shop'],
    [`opened group/${GROUP}`],
    ['opened zone/zone-b'],
    ['closed zone/zone-b'],
  ]);
  const { page } = await open(browser, messages()[2]?.problems[0]?.link ?? 'about:blank');
  await headerSays(page, /resolved.*All 4 members of .*zone-b/);
  expect(await seriousFindings(page)).toEqual([]);
}, 180_000);
