/** The tasks of the person on call: against `muster server`, and with a made-up month. */
import type { ClusterProblems } from '@muster/contracts';
import { TestServer } from '@muster/test-cluster';
import { open, seriousFindings } from '../testing/browser.ts';
import { browser, describeInBrowser, gateway } from '../testing/in-browser.ts';

describeInBrowser('silences', { count: 21, scene: 'oncall' }, () => {
  test('a phone shows who silenced what and why, and the past problems of the noisiest source', async () => {
    const { page, complaints } = await open(browser, gateway.url, { viewport: { width: 360, height: 800 } });
    await page.getByRole('link', { name: 'Problems', exact: true }).click();
    await page.getByText('Marked as expected by grace: “sandboxes of <b>partners</b>”').waitFor();
    await page.getByRole('link', { name: 'search 20 sent' }).click();
    await page.getByRole('heading', { name: /since .*: only search/ }).waitFor();
    await page.getByRole('button', { name: 'Show more' }).click();
    expect(await page.locator('#closed li').count()).toBe(24);
    await page.getByRole('button', { name: 'Plan maintenance' }).click();
    await page.getByLabel('When').selectOption('Every week');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    expect([await seriousFindings(page), complaints]).toEqual([[], []]);

    await page.route('**/api/session', (route) =>
      route.fulfill({ json: { user: 'eve', role: 'viewer', csrfToken: '' } }),
    );
    await page.reload();
    await page.getByText('Muted by grace: being retired.').waitFor();
    expect(await page.getByRole('button', { name: /^End|…/ }).count()).toBe(0);
  });

  describe('with a real server', () => {
    let server: TestServer;
    beforeAll(async () => void (await (server = await TestServer.plan()).startOpen({})));
    afterAll(() => server.close());
    const silences = async () => (JSON.parse(await server.read('/cluster/problems')) as ClusterProblems).silences;

    test('a problem is acknowledged, expected and given a weekly maintenance, and each is ended', async () => {
      process.kill((await server.join('orders')).pid, 'SIGKILL');
      await server.answers('/cluster/problems', 'service/orders');
      const { page } = await open(browser, `${server.url}/ui/problem?key=service/orders`);
      const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
      async function expectAndEnd(silence: object): Promise<void> {
        const end = page.getByRole('button', { name: 'End:' });
        await end.waitFor();
        expect(await silences()).toMatchObject([silence]);
        await end.click();
        await end.waitFor({ state: 'detached' });
      }

      await click('Acknowledge…');
      await page.getByText('No receiver is configured').waitFor();
      await page.getByLabel('Note').fill('on it');
      await page.getByLabel('Your name').fill('ada');
      await page.keyboard.press('Enter');
      await page.getByText(/Open for .*, acknowledged by ada/).waitFor();
      expect(await silences()).toMatchObject([{ reason: 'on it' }]);
      await click('Take over…');
      await page.getByLabel('Your name').fill('bob');
      await page.keyboard.press('Enter');
      await page.getByText(/Open for .*, acknowledged by bob/).waitFor();
      await expectAndEnd({ kind: 'acknowledged', by: 'bob' });

      await click('Expected…');
      await page.getByLabel('Reason', { exact: true }).fill('retired');
      await click('Mark as expected');
      await expectAndEnd({ kind: 'expected', key: 'service/orders', reason: 'retired' });

      await click('Maintenance…');
      expect(await page.getByLabel('Length in minutes').getAttribute('max')).toBe('43200');
      await page.getByLabel('When').selectOption('Every week');
      await page.getByLabel('Sun', { exact: true }).check();
      await page.getByLabel('Begins at').fill('02:30');
      await page.getByLabel('Time zone').fill('Europe/Berln');
      await page.getByLabel('Reason', { exact: true }).fill('backup');
      await click('Save the maintenance');
      await page.getByText(/Nothing was done.*Europe\/Berln/).waitFor();
      await page.getByLabel('Time zone').fill('BST');
      await click('Save the maintenance');
      await page.getByText(/Nothing was done.*ambiguous.*Europe\/London/).waitFor();
      await page.getByLabel('Time zone').fill('Europe/Berlin');
      await click('Save the maintenance');
      await page.getByText('Every Sun at 02:30 (Europe/Berlin), for 1 h').waitFor();
      await expectAndEnd({ kind: 'maintenance', schedule: { days: ['sun'] } });

      for (const minutes of ['240', '5']) {
        await click('Maintenance…');
        await page.getByLabel('Length in minutes').fill(minutes);
        await page.getByLabel('Reason', { exact: true }).fill('move');
        await click('Save the maintenance');
        await page.getByRole('form').waitFor({ state: 'detached' });
      }
      await page.getByText(/Another silence applies.* service\/orders is covered until .*\d \(.+\)\./).waitFor();
      expect(await silences()).toHaveLength(2);
    });
  });
});
