/** The logs page where reading needs a sign-in, and where a search is slow. */
import { freePort, until } from '@muster/testing';
import type { Page } from 'playwright-core';
import { launch, open } from '../testing/browser.ts';
import { fleetOf } from '../testing/fleet.ts';
import { runGateway } from '../testing/gateway.ts';
import { closedTo, PASSWORD } from '../testing/people.ts';
import { StandIn } from '../testing/stand-in.ts';

const opened: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
});

async function visit(
  path: string,
  env: Readonly<Record<string, string>> = {},
): Promise<{ standIn: StandIn; page: Page }> {
  const standIn = await StandIn.start(fleetOf(12, 'well', Date.now()));
  opened.push(() => standIn.close());
  const gateway = await runGateway([standIn.url], await freePort(), env);
  opened.push(() => gateway.close());
  const browser = await launch();
  opened.push(() => browser.close());
  return { standIn, page: (await open(browser, gateway.url + path)).page };
}

test('records and the tail come with a sign-in, and go with the sign-out', async () => {
  const closed = closedTo({ bob: 'viewer' });
  opened.push(() => closed.remove());
  const { standIn, page } = await visit('/ui/logs?live=1', closed.env);
  await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
  await page.getByLabel('Name').fill('bob');
  await page.getByLabel('Password').fill(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByText(/^Live\. /).waitFor();
  standIn.logs.add({ message: 'for viewers only' });
  await page.getByText('for viewers only').waitFor();
  await page.getByRole('button', { name: 'bob' }).click();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByRole('dialog', { name: 'Sign in' }).waitFor();
  expect(await page.locator('main summary').count()).toBe(0);
  await until('the tail is closed', () => standIn.logs.tailCount === 0);
}, 120_000);

test('a slow search says so, and another one takes its place', async () => {
  const { page } = await visit('/ui/logs');
  await page.route('**/api/logs?q=slow*', () => {});
  const search = async (text: string): Promise<void> => {
    await page.getByRole('searchbox', { name: 'Text' }).fill(text);
    await page.keyboard.press('Enter');
  };
  await search('slow');
  await page.getByText('Still searching.').waitFor();
  await search('accepted');
  await page.getByText('order accepted').first().waitFor();
  expect(await page.getByText('Still searching.').count()).toBe(0);
}, 120_000);
