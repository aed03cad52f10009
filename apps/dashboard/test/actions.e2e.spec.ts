/** Actions against `muster server`: each is done, refused or of unknown outcome, and the page then shows what is so. */
import type { MemberStatusView, Why } from '@muster/contracts';
import { type Service, TestServer } from '@muster/test-cluster';
import type { Browser, Page } from 'playwright-core';
import { findChromium, headerSays, launch, open, seriousFindings } from '../testing/browser.ts';

let server: TestServer;
let browser: Browser;
let members: Record<string, Service>;

/** Each member here is the only one of its service. */
const STILL = ', but takes requests because no other member can.';

const marksOf = async (nodeId: string): Promise<string[]> =>
  (JSON.parse(await server.read(`/cluster/members/${nodeId}`)) as MemberStatusView).marks;
const order = (nodeId: string, action: string, reason = ''): Promise<Response> =>
  fetch(`${server.url}/cluster/members/${nodeId}/${action}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ reason }),
  });
const visit = async (path: string, width = 1280): Promise<Page> =>
  (await open(browser, `${server.url}/ui/${path}`, { viewport: { width, height: 844 } })).page;
const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
const says = (page: Page, text: string | RegExp): Promise<void> =>
  page.getByRole('status').filter({ hasText: text }).waitFor();
async function give(page: Page, name: string): Promise<void> {
  await click(page, name);
  await page.getByLabel('Reason').press('Enter');
}
/** The request arrives, and its answer does not. */
const loseAnswer = (page: Page, path: string): Promise<unknown> =>
  page.route(path, (route) => route.fetch().then(() => route.abort()), { times: 1 });

(findChromium() || process.env['CI'] ? describe : describe.skip)('in a browser', () => {
  beforeAll(async () => {
    [server, browser] = await Promise.all([TestServer.plan(), launch()]);
    await server.startOpen({});
    const names = ['alpha', 'beta', 'gamma', 'delta'];
    members = Object.fromEntries(
      await Promise.all(names.map(async (name) => [name, await server.join(name)] as const)),
    );
  }, 120_000);
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  afterAll(() => Promise.all([browser.close(), server.close()]));

  test('a bulk drain names a member that the search hides, and its undo keeps a cordon with its reason', async () => {
    await order('alpha', 'cordon', 'bad disk');
    const page = await visit('members?q=alpha');
    await page.getByLabel('Pick alpha').check();
    await page.getByRole('searchbox').fill('beta');
    await page.getByLabel('Pick beta').check();
    await page.getByText('2 members picked: alpha, beta').waitFor();
    await click(page, 'Drain');
    await page.getByText('Drain alpha and beta?').waitFor();
    await page.keyboard.press('Enter');
    await says(page, `alpha is cordoned and drained${STILL} beta is drained${STILL}`);
    expect(await seriousFindings(page)).toEqual([]);
    await click(page, 'Undo drain');
    await says(page, `alpha is cordoned${STILL} beta takes requests.`);
    expect([await marksOf('alpha'), await marksOf('beta')]).toEqual([['cordoned'], []]);
    const { marked } = JSON.parse(await server.read('/cluster/members/alpha/why')) as Why;
    expect(marked).toMatchObject([{ mark: 'cordoned', reason: expect.stringContaining('bad disk') }]);

    await click(page, 'Lift cordon');
    await says(page, 'alpha and beta take requests.');
    await click(page, 'Undo');
    await says(page, new RegExp(`^alpha is cordoned${STILL}$`));
    expect(await marksOf('beta')).toEqual([]);
  });

  test('a drain whose answer is lost is shown as it is, without an undo; a drained member can be cordoned, and that undone', async () => {
    const page = await visit('members/beta');
    await loseAnswer(page, '**/drain');
    await give(page, 'Drain');
    await says(page, new RegExp(`^beta is drained${STILL}$`));
    expect(await page.getByRole('alert').innerText()).toMatch(/^No answer came, so it may have been done to beta/);
    await give(page, 'Cordon');
    await says(page, `beta is cordoned and drained${STILL}`);
    await click(page, 'Undo cordon');
    await says(page, new RegExp(`^beta is drained${STILL}$`));
    expect(await marksOf('beta')).toEqual(['draining']);
  });

  test('an undo is refused after somebody else has lifted the cordon and set it again', async () => {
    const page = await visit('members/delta');
    await give(page, 'Cordon');
    await says(page, `delta is cordoned${STILL} Undo cordon`);
    await order('delta', 'uncordon', '');
    await order('delta', 'cordon', 'bad disk');
    await click(page, 'Undo cordon');
    await page.getByRole('alert').getByText('a later action has changed delta').waitFor();
    expect(await marksOf('delta')).toEqual(['cordoned']);
    await order('delta', 'uncordon', '');
  });

  test('the result follows a restart and a death, a dead member can be cordoned, and a refusal names its member', async () => {
    const page = await visit('members/gamma');
    await give(page, 'Drain');
    await says(page, `gamma is drained${STILL} Undo drain`);
    await members['gamma']?.stop();
    const again = await server.join('gamma');
    await says(page, /^gamma takes requests\.$/);
    process.kill(again.pid, 'SIGKILL');
    await headerSays(page, 'gamma down');
    await give(page, 'Cordon');
    await says(page, 'gamma is down and cordoned.');
    await click(page, 'Lift cordon');
    await says(page, /^gamma is down\./);

    await page.goto(`${server.url}/ui/members?q=gamma`);
    await page.getByLabel('Pick gamma').check();
    await give(page, 'Drain');
    await page.getByText(/^gamma was not drained: .*Only a running member can be drained/).waitFor();
  }, 120_000);

  test('on a phone a problem is acknowledged and muted, also without an answer, and its timeline keeps who did', async () => {
    process.kill(members['delta']!.pid, 'SIGKILL');
    await server.answers('/cluster/problems', '"key":"service/delta"');
    const page = await visit('problem?key=service/delta', 390);
    const [mute, timeline] = [
      page.getByRole('button', { name: 'Mute…' }),
      page.getByRole('heading', { name: 'Timeline' }),
    ];
    expect((await mute.boundingBox())?.y).toBeLessThan((await timeline.boundingBox())?.y ?? 0);
    for (const [button, name] of [
      ['Acknowledge…', 'ada'],
      ['Mute…', 'bob'],
    ] as const) {
      if (name === 'bob') await loseAnswer(page, '**/mute');
      await click(page, button);
      await page.getByLabel('Your name').fill(name);
      await page.keyboard.press('Enter');
      await page.getByRole('button', { name: `End: ${name === 'ada' ? 'Acknowledged' : 'Muted'}` }).waitFor();
    }
    expect(await page.getByRole('alert').innerText()).toMatch(/^No answer came, so it may have been done\./);
    for (const kind of ['Acknowledged', 'Muted']) {
      const end = page.getByRole('button', { name: `End: ${kind}` });
      await end.click();
      await end.waitFor({ state: 'detached' });
    }
    expect(await page.locator('section', { has: timeline }).innerText()).toMatch(
      /Acknowledged by ada[^]*Muted by bob \(for .+\)[^]*The acknowledgement was ended by[^]*The mute was ended by/,
    );
  }, 120_000);
});
