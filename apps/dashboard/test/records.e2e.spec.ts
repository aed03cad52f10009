/** The page of a problem that has left the list, and of one that cannot be read. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { headerSays, open, seriousFindings } from '../testing/browser.ts';
import { browser, describeInBrowser, gateway } from '../testing/in-browser.ts';

const KEY = 'dependency/db:5432';
const OPENED = 60_000 * Math.floor(Date.now() / 60_000) - 7 * 86_400_000;
const LINK = `ui/problem?key=${KEY}&opened=${OPENED}`;
const RECORD = '**/cluster/problems/record?*';
const LAST_WEEK: Problem = {
  key: KEY,
  kind: 'failing',
  severity: 'critical',
  title: 'PostgreSQL at db:5432 refuses connections',
  reason: '369 of 369 queries failed.',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: OPENED,
  endedAtUnixMs: OPENED + 43_000,
  closedAtUnixMs: OPENED + 57_000,
  lastedMs: 43_000,
  timeline: [{ atUnixMs: OPENED + 57_000, kind: 'over', text: 'Resolved' }],
  acknowledged: { id: 'a', kind: 'acknowledged', by: 'linus', reason: 'restarting it', createdAtUnixMs: OPENED },
};

describeInBrowser('records', { count: 21, scene: 'oncall' }, () => {
  test("a week-old problem has one duration and its own acknowledgement, and cannot end today's", async () => {
    const { page } = await open(browser, gateway.url);
    await page.route(RECORD, (route) => route.fulfill({ json: LAST_WEEK }));
    await page.goto(`${gateway.url}/${LINK}`);
    await headerSays(page, 'had a problem resolved');
    const text = await page.getByRole('main').innerText();
    expect(text).toMatch(/Lasted\s+43 s[^]*Started\s.*:00\b[^]*Ended\s.*:43\b[^]*by linus/);
    expect(text).not.toContain('failing over to the replica');
    expect(await page.getByRole('button', { name: 'End:' }).count()).toBe(0);
    expect(await seriousFindings(page)).toEqual([]);
  });

  test('a problem that cannot be read is not called resolved, and neither is an unknown one', async () => {
    const { page } = await open(browser, `${gateway.url}/${LINK}`);
    await headerSays(page, 'No such problem is known.');
    expect(await page.getByRole('main').innerText()).not.toMatch(/resolved/i);
    const fromView: ClusterProblems = {
      hasQuorum: true,
      problems: [],
      omittedCount: 0,
      closed: [],
      mutes: [],
      receivers: null,
    };
    await page.route('**/cluster/problems', (route) => route.fulfill({ json: fromView }));
    await page.route(RECORD, (route) =>
      route.fulfill({ status: 503, json: { code: 'NO_COORDINATOR', message: 'none answers' } }),
    );
    await page.reload();
    await headerSays(page, 'This problem cannot be read right now.');
    expect(await page.getByRole('main').innerText()).not.toMatch(/resolved/i);
  });
});
