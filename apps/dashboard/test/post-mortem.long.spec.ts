/**
 * Incidents in a small shop on real PostgreSQL, and what the page keeps of them. The tests build on each other.
 *
 * @minutes 6
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProblems, MemberStatusView, Notification, Performance } from '@muster/contracts';
import { programOf, ROOT, Service, TestServer } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { freePort, Inbox, until as untilWithin } from '@muster/testing';
import type { Browser, Page } from 'playwright-core';
import { headerSays, launch, open } from '../testing/browser.ts';

const WAIT_MS = 180_000;
const ARGS = [
  '--require',
  join(ROOT, 'libs/sdk/agent/dist/register.js'),
  join(ROOT, 'apps/dashboard/testing/shop-service.mjs'),
];

const opened: (() => unknown)[] = [];
let server: TestServer;
let running: Service;
let postgres: OwnPostgres;
let inbox: Inbox;
let browser: Browser;
let orders: Service;
let startOrders: () => Service;
let firstLink: string;

const until: typeof untilWithin = (claim, read) => untilWithin(claim, read, WAIT_MS, () => sleep(500));
const ask = async <T>(path: string): Promise<T> => JSON.parse(await server.read(path)) as T;
const startServer = (): Promise<Service> => server.startOpen({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
const listed = (): Promise<ClusterProblems> => ask('/cluster/problems');
const isCalm = async (): Promise<boolean> => (await listed()).problems.length === 0;
const knownIn = async (line: 'failedShare' | 'perSecond'): Promise<number[]> =>
  (await ask<Performance>('/cluster/performance?key=service/orders&minutes=15')).lines[line].filter(
    (value) => value !== null,
  );
async function visit(url: string): Promise<Page> {
  const { page } = await open(browser, new URL(url, `${server.url}/ui/`).href);
  page.setDefaultTimeout(WAIT_MS);
  return page;
}

beforeAll(async () => {
  [server, postgres, inbox, browser] = await Promise.all([
    TestServer.plan(),
    OwnPostgres.start(),
    Inbox.open(),
    launch(),
  ]);
  opened.push(() => Promise.all([server.close(), postgres.stop(), inbox.close(), browser.close()]));
  running = await startServer();
  const ports = { orders: await freePort(), web: await freePort(), mobile: await freePort() };
  const start = (name: keyof typeof ports, env: Record<string, string>): Service => {
    const identity = { MUSTER_URL: server.url, MUSTER_SERVICE: name, MUSTER_NODE_ID: `${name}-1` };
    const service = Service.start(name, ARGS, { ...identity, ...env, NODE_ENV: 'test', PORT: String(ports[name]) });
    opened.push(() => service.stop());
    return service;
  };
  startOrders = () => start('orders', { DATABASE_URL: postgres.url });
  orders = startOrders();
  for (const name of ['web', 'mobile'] as const) start(name, { ORDERS_URL: `http://127.0.0.1:${ports.orders}` });
  const call = (name: keyof typeof ports, path: string): void =>
    void fetch(`http://127.0.0.1:${ports[name]}${path}`).then((answer) => answer.arrayBuffer(), String);
  let round = 0;
  const traffic = setInterval(() => {
    call('orders', '/flaky');
    for (const name of ['web', 'mobile'] as const) call(name, '/orders');
    if (round++ % 10 === 0) for (const name of ['web', 'mobile', 'orders'] as const) call(name, '/home');
  }, 200);
  opened.push(() => clearInterval(traffic));
  await until('a minute of figures', async () => (await knownIn('perSecond')).length >= 4);
}, 300_000);
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
afterAll(async () => {
  for (const close of opened.toReversed()) await close();
}, WAIT_MS);

test('overview, topology and the problem agree on the cause, and its callers are affected, with their shares', async () => {
  process.kill(orders.pid, 'SIGUSR2');
  const page = await visit('');
  await page.getByRole('row', { name: /^orders failing cause/ }).waitFor();
  await page.getByRole('row', { name: /^web affected .* [89]\d%/ }).waitFor();
  await page.getByRole('link', { name: 'Topology', exact: true }).click();
  for (const name of [/^orders cause: failing/, /^web affected/, /^mobile affected/])
    await page.getByRole('link', { name }).first().waitFor();
  const { text } = await until('the message', () =>
    inbox.received.find((sent) => sent.text.includes('service/orders')),
  );
  firstLink = (JSON.parse(text) as Notification).data.problems.find(({ key }) => key === 'service/orders')?.link ?? '';
  await page.goto(firstLink);
  await page.getByText(/mobile( and web)?: \d+% of requests failing$/).waitFor();
  await page.getByRole('heading', { name: /^orders: HEAD \/orders$/ }).waitFor();
}, 300_000);

test('a restart of Muster during the outage draws no recovery, and no "since" starts anew', async () => {
  const sinces = async (): Promise<unknown[]> => {
    const { failing, changedAtUnixMs } = await ask<MemberStatusView>('/cluster/members/web-1');
    return [
      (await listed()).problems.find(({ key }) => key === 'service/orders')?.openedAtUnixMs,
      failing?.sinceUnixMs,
      changedAtUnixMs,
    ];
  };
  const sinceOutage = async (): Promise<number[]> => {
    const shares = await knownIn('failedShare');
    return shares.slice(
      Math.max(
        0,
        shares.findIndex((share) => share > 0.5),
      ),
    );
  };
  await until('the outage is charted', async () => (await knownIn('failedShare')).some((share) => share > 0.5));
  const [before, { length }] = [await sinces(), await sinceOutage()];
  await running.stop();
  running = await startServer();
  await until('the chart goes on', async () => (await sinceOutage()).length >= length + 3);
  expect([await sinces(), (await sinceOutage()).filter((share) => share < 0.3)]).toEqual([before, []]);
  process.kill(orders.pid, 'SIGUSR2');
  await until('the repair', isCalm);
}, 400_000);

test('a crash is charted for the whole service, and the first message still leads to its own problem', async () => {
  process.kill(orders.pid, 'SIGKILL');
  const crash = await until('the crash', async () => (await listed()).problems.find(({ downCount }) => downCount));
  orders = startOrders();
  await until('the return', isCalm);
  const page = await visit(`problem?key=service/orders&opened=${crash.openedAtUnixMs}`);
  await page.getByRole('heading', { name: /^orders, \d+ \w+$/ }).waitFor();
  await page.goto(firstLink);
  await headerSays(page, /resolved.*HEAD \/orders returns 500/);
}, 400_000);

test('the queries of a database that is stopped stay listed, beside the calls that never reached it', async () => {
  const { port } = new URL(postgres.url);
  await postgres.stop();
  const page = await visit(`dependency?address=127.0.0.1:${port}`);
  await page.getByRole('row', { name: /^calls that failed before an operation was sent.* 100%/ }).waitFor();
  await page.getByRole('row', { name: /^orders .* 100%/ }).waitFor();
  expect(await page.getByRole('rowheader', { name: /^SELECT pg_database/ }).count()).toBe(1);
}, 300_000);

test('a service that has only jobs is listed by the command line, and its page says so', async () => {
  const muster = (...args: string[]): Service =>
    Service.start('muster', [programOf('cli'), ...args], { MUSTER_URL: server.url });
  await muster('run', '--service', 'backups', '--job', 'nightly', '--', process.execPath, '-e', '').succeeds(WAIT_MS);
  await server.answers('/cluster/dependencies', 'backups');
  const services = muster('services');
  await until('the list', () => /backups +only jobs/.test(services.output));
  await headerSays(await visit('services/backups'), 'backups only jobs');
}, 300_000);
