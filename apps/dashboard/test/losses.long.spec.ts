/**
 * What the page says after members and coordinators are killed, on real Kafka and PostgreSQL.
 *
 * @minutes 4
 */
import { fileURLToPath } from 'node:url';
import type { ServiceHistory } from '@muster/contracts';
import { Service, WholeCluster } from '@muster/test-cluster';
import { findServer, ownDatabase, type ServerKind } from '@muster/test-servers';
import { until } from '@muster/testing';
import type { Page } from 'playwright-core';
import { headerSays, launch, open } from '../testing/browser.ts';

const WAIT_MS = 120_000;
const PROGRAM = fileURLToPath(new URL('../testing/troubled-service.mjs', import.meta.url));

const opened: (() => unknown)[] = [];
let cluster: WholeCluster;
let brokers: string;
let page: Page;

async function serverOf(kind: ServerKind): Promise<string> {
  const server = await findServer(kind, { env: process.env });
  if (!server.found) throw new Error(`no ${kind} was found: ${server.reasons.join('; ')}`);
  opened.push(() => server.stop());
  return server.url;
}
const visit = (path: string): Promise<unknown> => page.goto(`${cluster.gatewayUrl}/ui/${path}`);

beforeAll(async () => {
  const [kafka, postgres] = await Promise.all([serverOf('kafka'), serverOf('postgres')]);
  const database = await ownDatabase(postgres);
  opened.push(() => database.drop());
  brokers = kafka;
  cluster = await WholeCluster.start({
    coordinators: 3,
    brokers,
    databaseUrl: database.url,
    env: { MUSTER_STABILISATION_PERIOD_MS: '0' },
  });
  opened.push(() => cluster.stop());
  const browser = await launch();
  opened.push(() => browser.close());
  ({ page } = await open(browser, 'about:blank'));
  page.setDefaultTimeout(WAIT_MS);
}, 300_000);
afterAll(async () => {
  for (const close of opened.toReversed()) await close();
}, WAIT_MS);

test('the logs offer a service whose records are older than the first hundred', async () => {
  await cluster.post(Array.from({ length: 150 }, (_, at) => ({ service: 'chatty', message: `line ${at}` })));
  await until('they are stored', async () => (await cluster.count('chatty')) === 150, WAIT_MS);
  await visit('logs');
  await page.getByLabel('All services').selectOption('start');
  await page.locator('summary').getByText('first').first().waitFor();
  expect(await page.locator('summary').getByText('line').count()).toBe(0);
}, 300_000);

test('a group whose only consumer is killed stays listed, and leads the page', async () => {
  const group = `invoices-${process.pid}`;
  const args = [PROGRAM, 'consumer', cluster.gatewayUrl, cluster.group.urls.join(), 'zone-a', 'billing-1'];
  const consumer = Service.start('billing-1', args, { KAFKA_BROKERS: brokers, TOPIC: group, GROUP: group });
  opened.push(() => consumer.kill());
  await visit('groups');
  await page.getByRole('row', { name: new RegExp(`^${group} flowing`) }).waitFor();
  await consumer.kill();
  await headerSays(page, 'Consumer groups 1 unassigned');
  expect(await page.getByRole('row').nth(1).innerText()).toMatch(
    new RegExp(`${group}[^]*consumers are down[^]*billing-1`),
  );
}, 300_000);

test('each of three killed coordinators has a failure in the history, and none gets the silence of another', async () => {
  const leader = await cluster.group.leader(WAIT_MS);
  const [first, second] = cluster.group.seats.filter((seat) => seat !== leader);
  await visit(`members/${first?.nodeId}`);
  first?.kill();
  await headerSays(page, `${first?.nodeId} down`);
  second?.kill();
  await visit('members');
  await page.getByText('The cluster has no quorum.').waitFor();
  await visit('coordinators');
  // A gap of more than 90 s is unknown time in the history.
  await page
    .getByText(/No contact for (1\d\d s|2 min)/)
    .nth(1)
    .waitFor({ timeout: 2 * WAIT_MS });
  leader.kill();
  const row = page.getByRole('row', { name: new RegExp(`^${leader.nodeId} unreachable`) });
  expect(await row.innerText()).not.toContain('No contact for');
  await cluster.group.startAll();
  const haveFailed = async (): Promise<boolean> => {
    const answer = await fetch(`${cluster.gatewayUrl}/cluster/history/services/coordinator?from=1h`);
    const { members = [] } = (await answer.json()) as Partial<ServiceHistory>;
    return members.filter(({ failureCount }) => failureCount === 1).length === 3;
  };
  await until('three failures', haveFailed, WAIT_MS);
}, 600_000);
