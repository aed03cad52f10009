/** The page while real processes are killed and frozen: members, a whole zone, coordinators, the shared backend. */
import { CoordinatorGroup, Member } from '@muster/test-cluster';
import { Cable, freePort } from '@muster/testing';
import type { Browser, Page } from 'playwright-core';
import { headerSays, launch, open, seriousFindings } from '../testing/browser.ts';
import { runGateway } from '../testing/gateway.ts';

const WAIT_MS = 60_000;

let browser: Browser;
const opened: (() => unknown)[] = [];
beforeEach(async () => {
  browser = await launch();
});
afterEach(async () => {
  await browser.close();
  for (const close of opened.splice(0).toReversed()) await close();
}, WAIT_MS);

const heading = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('heading', { name }).waitFor({ timeout: WAIT_MS });
const row = (page: Page, text: RegExp): Promise<void> =>
  page.getByRole('listitem').filter({ hasText: text }).first().waitFor({ timeout: WAIT_MS });

test('a kill, a freeze, a lost zone and a lost quorum are each shown with their cause', async () => {
  const group = await CoordinatorGroup.start({
    count: 3,
    isApart: false,
    env: { MUSTER_STABILISATION_PERIOD_MS: '0' },
  });
  opened.push(() => group.stop());
  const gateway = await runGateway(group.urls, await freePort(), { MUSTER_BUS_URL: group.busUrl });
  opened.push(() => gateway.close());
  const { page } = await open(browser, gateway.url);
  await heading(page, 'Let a service join');
  for (const url of group.urls) expect(await page.locator('pre').innerText()).toContain(url);

  const leader = await group.leader(WAIT_MS);
  const { hostname: address } = new URL(leader.url);
  const join = async (at: number, zone: string): Promise<Member> => {
    const options = { nodeId: `orders-${at}`, service: 'orders', intervalMs: 1000, linkSlot: null };
    const member = await Member.start(options, { busUrl: group.busUrl, address, coordinators: [leader.url], zone });
    opened.push(() => member.kill());
    return member;
  };
  const [killed, frozen] = await Promise.all([join(1, 'zone-a'), join(2, 'zone-a')]);
  const zone = await Promise.all([3, 4, 5].map((at) => join(at, 'zone-b')));
  await page.getByRole('button', { name: '9 healthy' }).waitFor({ timeout: WAIT_MS });

  const killedMs = performance.now();
  killed.kill();
  await row(page, /orders-1.*Its process has ended/);
  console.log(`kill -9 until the page says why: ${Math.round(performance.now() - killedMs)} ms`);

  frozen.pause();
  await row(page, /orders-2.*Its process exists but is not responding/);
  await page.goto(`${gateway.url}/ui/members/orders-2`);
  await heading(page, 'How we know');
  await page.getByText('It accepted connections, but did not answer').first().waitFor();
  frozen.resume();
  await headerSays(page, 'orders-2 healthy', WAIT_MS);

  await page.getByRole('link', { name: 'Overview' }).click();
  for (const member of zone) member.pause();
  await headerSays(page, /zone-b.* at once\. All services are still available/, WAIT_MS);
  for (const member of zone) member.resume();
  await page.locator('main header').getByText('1 member is down.').waitFor({ timeout: 60_000 });

  for (const seat of group.seats) if (seat !== leader) seat.kill();
  await row(page, /coordinator-\d.*It is unreachable/);
  await headerSays(page, 'The coordinators have no quorum. Requests are still routed.', WAIT_MS);
  expect(await seriousFindings(page)).toEqual([]);
  await page.goto(`${gateway.url}/ui/members/orders-2`);
  await heading(page, 'How we know');
  expect(await page.getByRole('button', { name: 'Drain' }).isDisabled()).toBe(true);
}, 300_000);

const redisUrl = process.env['REDIS_URL'] ?? '';
if (redisUrl === '') test.todo('the page without coordinators (set REDIS_URL=redis://host:port to run it)');
else
  test('without coordinators, agents are sent to the gateway, and a lost backend is named', async () => {
    const redis = new URL(redisUrl);
    const cable = new Cable(new URL(redisUrl));
    await cable.mend();
    opened.push(() => cable.cut());
    redis.host = `127.0.0.1:${cable.port}`;
    const env = { MUSTER_CLUSTER_BACKEND: 'redis', MUSTER_CLUSTER_NAME: `page-${process.pid}`, REDIS_URL: redis.href };
    const gateway = await runGateway([], await freePort(), env);
    opened.push(() => gateway.close());
    const { page } = await open(browser, gateway.url);
    await page.getByRole('button', { name: '1 healthy' }).waitFor();
    await headerSays(page, 'No service has joined yet.', WAIT_MS);
    expect(await page.locator('pre').innerText()).toContain(`'${gateway.url}'`);
    cable.cut();
    await headerSays(page, 'The shared backend is failing. Requests are still routed.', WAIT_MS);
    await page.goto(`${gateway.url}/ui/members/gateway-1`);
    await heading(page, 'How we know');
    await page.getByRole('link', { name: 'Gateways', exact: true }).click();
    await headerSays(page, /^Gateways critical.*The Redis server is not responding/, WAIT_MS);
  }, 120_000);
