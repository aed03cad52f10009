import type { ClusterProblems, Problem } from '@muster/contracts';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';
import { ofReceivers, ofTeams } from '../../terminal/receiver-findings.js';
import { keyToMute, keyToUnmute } from './mute-key.js';

const visit = new Visit();
const problem: Problem = {
  key: 'service/web',
  kind: 'lost',
  severity: 'warning',
  title: 'web-2 has crashed',
  reason: 'It \u001B[2Jended.',
  advice: 'Start it again.',
  nodeIds: ['web-2'],
  memberCount: 1,
  openedAtUnixMs: 1000,
};
const answer: ClusterProblems = {
  hasQuorum: true,
  problems: [problem],
  omittedCount: 0,
  closed: [{ ...problem, title: 'web-1 hangs', closedAtUnixMs: 41_000 }],
  mutes: [],
  receivers: [{ name: 'slack', fault: 'it answered 404 (no_team)' }],
};
const mute = { key: 'service/web', untilUnixMs: Date.now() + 60_000, reason: 'muted by ada: planned' };

test('a problem is shown with reason, advice and key as plain text, and makes the exit code 4', async () => {
  const { out, code } = await visit.muster(['problems', '--closed', '--url', await visit.serve(() => [200, answer])]);
  expect(out).toMatch(
    /^warning: web-2 has crashed\n {2}What to do: Start it again\.\n {2}Details: It \[2Jended\.\n {2}Key: service\/web, open for /,
  );
  expect(out).toContain('web-1 hangs (resolved after 40 s)');
  expect(out).toContain('The receiver slack is failing: it answered 404 (no_team).');
  expect(code).toBe(EXIT.unhealthy);
  expect(ofReceivers(answer)[0]).toMatchObject({ state: 'wrong', text: 'slack: it answered 404 (no_team)' });
});

test('each advised command stands unwrapped on its own line, and one of muster names this cluster', async () => {
  const query = `SELECT ${'a_long_column_name, '.repeat(9)}pid FROM pg_stat_activity;`;
  const advice = `Find the lock: \`${query}\` If it is gone for good: \`muster forget web-2\``;
  const url = await visit.serve(() => [200, { ...answer, problems: [{ ...problem, advice, impact: 'Some fail.' }] }]);
  const { out } = await visit.muster(['problems', '--url', url]);
  expect(out.split('\n').slice(1, 6)).toEqual([
    '  Impact: Some fail.',
    '  What to do: Find the lock:',
    `    ${query}`,
    '  If it is gone for good:',
    `    muster forget web-2 --url ${url}`,
  ]);
});

test('a muted problem is listed, and is no reason to fail', async () => {
  const url = await visit.serve(() => [200, { ...answer, mutes: [mute] }]);
  expect(await visit.muster(['problems', '--url', url])).toMatchObject({
    code: EXIT.ok,
    out: expect.stringContaining('planned'),
  });
});

test('a mute ahead of time says which problems are open instead', async () => {
  const url = await visit.serve(() => [200, { ...answer, mute, isOpen: false }]);
  const { out } = await visit.muster(['mute', 'wep', '--for', '2h', '--url', url]);
  expect(out).toMatch(/^service\/wep is muted until .*\nNo problem with that key is open now\. Open: service\/web\./);
  expect((await visit.muster(['mute', 'job/web/send mail', '--url', url])).out).toContain("unmute 'job/web/send mail'");
  expect(await visit.muster(['mute', 'web', '--for', '31d', '--url', url])).toMatchObject({ code: EXIT.usage });
});

test.each(['0s', '0.0001s'])('a mute for %s is refused, and does not end the one that holds', async (time) => {
  const asked: string[] = [];
  const url = await visit.serve(({ path }) => {
    asked.push(path);
    return [200, { ...answer, mutes: [mute], mute: null }];
  });
  expect(await visit.muster(['mute', 'web', '--for', time, '--url', url])).toMatchObject({
    code: EXIT.usage,
    err: expect.stringContaining('To end a mute, use `unmute`'),
  });
  expect(asked).toEqual([]);
});

test('a member stands for its problem, and a typo ends no mute', () => {
  const known = { ...answer, problems: [problem, { ...problem, key: 'group/a/b', nodeIds: [] }], mutes: [mute] };
  expect(['web-2', 'web', 'a/b', 'zone/x'].map((given) => keyToMute(given, known))).toEqual([
    'service/web',
    'service/web',
    'group/a/b',
    'zone/x',
  ]);
  expect(() => keyToMute('servce/web', known)).toThrow('is not a key');
  for (const given of ['Web', 'service/Web', 'job/Web/a', 'script/Web/a'])
    expect(() => keyToMute(given, known)).toThrow(/^no service can be called 'Web': .* Did you mean web\?$/);
  expect(keyToMute('job/web/Any name/at all', known)).toBe('job/web/Any name/at all');
  for (const given of ['script/backup', 'job/web/']) expect(() => keyToMute(given, known)).toThrow('/SERVICE/NAME');
  expect(() => keyToMute(`job/web/${'a'.repeat(1001)}`, known)).toThrow('at most 1000 characters');
  expect(keyToUnmute('web', known)).toBe('service/web');
  expect(() => keyToUnmute('wep', known)).toThrow('service/wep is not muted. Muted: service/web.');
});

test('doctor names teams without a receiver, receivers without a service, and the lack of a default', () => {
  const pay = { name: 'pay/email', fault: '', route: { teams: ['payments'], minSeverity: 'warning' as const } };
  const texts = (other: string, team: string): string[] =>
    ofTeams({ ...answer, receivers: [pay, { name: other, fault: '' }] }, new Map([['billing', team]])).map(
      ({ text }) => text,
    );
  expect(texts('slack', 'payments')).toEqual([]);
  expect(texts('alive', 'paymnets')).toEqual([
    expect.stringContaining('nobody is notified'),
    'no receiver has the team of billing (paymnets)',
    'no service has the team payments',
  ]);
});

test('doctor says when nothing watches Muster itself, and when nobody is notified', () => {
  const lines = (names: string[] | null): string[] =>
    ofReceivers({ ...answer, receivers: names && names.map((name) => ({ name, fault: '' })) }).map(
      ({ state, text }) => `${state} ${text}`,
    );
  expect(lines(['slack'])).toEqual([
    'ok problems are sent to slack',
    expect.stringMatching(/^unknown nothing watches Muster itself/),
  ]);
  expect(lines(['slack', 'alive'])).toEqual(['ok problems are sent to slack']);
  expect(lines(['alive'])).toEqual(['unknown problems are sent to nobody']);
  expect(lines(null)).toEqual([]);
});

test('a trial fails if one receiver does, or if there is none', async () => {
  const trial = async (receivers: object[]) =>
    visit.muster(['notify', 'test', '--url', await visit.serve(() => [200, { sentBy: 'c1', receivers }])]);
  const good = { name: 'webhook', fault: '', tookMs: 12 };
  expect(await trial([good])).toMatchObject({
    code: EXIT.ok,
    out: expect.stringContaining('✓ webhook  delivered in 12 ms'),
  });
  expect((await trial([good, { ...good, fault: 'it answered 500' }])).code).toBe(EXIT.failed);
  expect(await trial([])).toMatchObject({
    code: EXIT.failed,
    err: expect.stringContaining('MUSTER_NOTIFY_WEBHOOK_URL'),
  });
});

test('an address names a dependency, also ahead of time and as an error prints it', () => {
  const none = { hasQuorum: true, problems: [], omittedCount: 0, closed: [], mutes: [], receivers: [] };
  expect(['DB:5432', '127.0.0.1:6379'].map((given) => keyToMute(given, none))).toEqual([
    'dependency/db:5432',
    'dependency/localhost:6379',
  ]);
});

test('erase-texts needs either a key or --all, says what remains, and fails for a key without problems', async () => {
  const bodies: unknown[] = [];
  const url = await visit.serve(({ body }) => [
    200,
    { erasedCount: bodies.push(body) === 1 ? 2 : 0, remains: ['Backups.'] },
  ]);
  const erase = (...args: string[]) => visit.muster(['erase-texts', ...args, '--url', url]);
  expect([(await erase()).code, (await erase('service/web', '--all')).code]).toEqual([EXIT.usage, EXIT.usage]);
  expect((await erase('--all')).out).toContain('2 problems are erased. Copies may remain:\n  - Backups.');
  expect((await erase('service/wep')).code).toBe(EXIT.failed);
  expect(bodies).toMatchObject([{ key: null }, { key: 'service/wep' }]);
});
