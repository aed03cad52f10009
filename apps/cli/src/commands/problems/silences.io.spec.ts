import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const key = 'service/web';
const silence = { id: 'c0ffee00', kind: 'expected', key, by: 'ada', reason: 'old\u001B[2J', createdAtUnixMs: 1000 };
const symptoms = ['a', 'b'].map((id) => ({ id: `${id}1`, title: `web fails GET /${id}` }));
const problem = {
  key,
  severity: 'warning',
  title: 'web fails',
  reason: '',
  advice: '',
  nodeIds: [],
  symptoms,
  openedAtUnixMs: 0,
};
const known = { problems: [problem], closed: [], mutes: [], silences: [silence], receivers: [], omittedCount: 0 };

async function run(line: string, more: object = {}): Promise<{ code: number; text: string; posted: unknown[] }> {
  const posted: unknown[] = [];
  const url = await visit.serve(({ method, body }) => {
    if (method === 'POST') posted.push(body);
    return [200, { ...known, silence, keys: [], ...more }];
  });
  const { code, out, err } = await visit.muster([...line.split(' '), '--url', url]);
  return { code, text: out + err, posted };
}

test.each([
  ['expect web --symptom /b --for 1h', { kind: 'expected', key, symptom: 'b1', forMs: 3_600_000, by: 'ada' }],
  ['expect --hosts *.example.com', { hosts: '*.example.com' }],
  ['maintenance db:5432 --at 2030-01-01T01:00+01:00', { key: 'dependency/db:5432', fromUnixMs: Date.UTC(2030, 0) }],
  ['maintenance web --every Monday,thu --at 2:30', { schedule: { days: ['mon', 'thu'], time: '02:30' } }],
  ['maintenance web --every sat-mon,wed --at 2:30', { schedule: { days: ['sat', 'sun', 'mon', 'wed'] } }],
  ['maintenance web --every daily --at 2:30', { schedule: { time: '02:30' } }],
  [
    'maintenance web --at 2030-01-01T2:30 --time-zone Asia/Tokyo --for 90min',
    { fromUnixMs: Date.UTC(2029, 11, 31, 17, 30), forMs: 5_400_000 },
  ],
  ['unsilence web', { id: silence.id }],
])('%s posts its request', async (line, body) => {
  expect(await run(line)).toMatchObject({ code: EXIT.ok, posted: [body] });
});

test.each([
  ['expect web', '--symptom b1  web fails GET /b'],
  ['expect *.example.com', '--hosts'],
  ['maintenance web --at 2h', "'2h' is not a time"],
  ['maintenance web --at 2030-02-30', "'2030-02-30' is not a time"],
  ['maintenance web --every month', "'month' is not a day"],
  ['maintenance web --every day --at 2:30 --time-zone BST', 'Europe/London'],
  ['maintenance web --for 0s', 'from 1s to 30d'],
  ['unsilence mail', "'mail' names no"],
])('%s is refused with %s', async (line, text) => {
  expect(await run(line)).toEqual({ code: EXIT.usage, text: expect.stringContaining(text), posted: [] });
});

test.each([
  [{ silenced: silence }, EXIT.ok, 'Silenced as expected by ada: old [2J'],
  [{ silenced: { ...silence, kind: 'recurring' } }, EXIT.unhealthy, 'Not sent again'],
  [{ acknowledged: silence }, EXIT.unhealthy, 'Acknowledged at'],
])('a problem with %j has the exit code %d', async (notes, code, text) => {
  expect(await run('problems', { problems: [{ ...problem, ...notes }] })).toMatchObject({
    code,
    text: expect.stringContaining(text),
  });
});

test('the confirmation of a maintenance states its zone, its delay, and how long another one holds', async () => {
  const window = { fromUnixMs: Date.UTC(2090, 0), untilUnixMs: Date.UTC(2090, 0, 1, 1) };
  const { text } = await run('maintenance web --at 2090-01-01T09:00 --time-zone Asia/Tokyo', {
    silence: { ...silence, kind: 'maintenance', window },
    overlapping: [{ ...silence, id: 'beef', by: 'bob', reason: '' }],
    coveredUntilUnixMs: Date.UTC(2090, 0, 1, 4),
  });
  expect(text.replaceAll('\n', ' ')).toMatch(
    /from 2090-01-01 09:00:00 until 2090-01-01 10:00:00 \(Asia\/Tokyo, UTC\+09:00\)\. It begins in .* beef by bob\. .* until 2090-01-01 13:00:00 \(Asia/,
  );
});

test.each([
  [{ receivers: [{ name: 'alertmanager' }, { name: 'alive' }] }, 'repeat_interval', 'reminders'],
  [{ receivers: [{ name: 'alertmanager' }], notifiedReceivers: ['shop/pagerduty'] }, 'PagerDuty', 'Alertmanager'],
])('with %j, ack speaks of %s and not of %s', async (more, said, unsaid) => {
  const { text } = await run('ack web', { ...more, silence: { ...silence, kind: 'acknowledged' } });
  expect([text.includes(said), text.includes(unsaid)]).toEqual([true, false]);
});

test('a mute says so if a longer one stays', async () => {
  const mute = { key, untilUnixMs: Date.UTC(2090, 0), reason: 'muted by bob' };
  const { text } = await run('mute web --for 5m', { mute, isOpen: true, wasMutedForLonger: true });
  expect(text).toMatch(/stays muted until .*UTC.*\), as it was muted by bob/);
});

test('a key with two silences ends both only with --all', async () => {
  const silences = [silence, { ...silence, id: 'beef' }];
  expect(await run('unsilence web', { silences })).toEqual({
    code: EXIT.usage,
    text: expect.stringContaining('beef  expected by ada'),
    posted: [],
  });
  expect((await run('unsilence web --all', { silences })).posted).toMatchObject([{ id: silence.id }, { id: 'beef' }]);
});

test.each([
  ['web', false],
  ['mail', true],
])('maintenance of web, where only %s runs, doubts the name: %s', async (service, isDoubted) => {
  const status = { totalNodes: 1, healthyNodes: 1, hasQuorum: true, membership: { one: { nodeId: 'one', service } } };
  const { code, text } = await run('maintenance web', { ...status, silence: { ...silence, kind: 'maintenance' } });
  expect([code, text.includes("no service is called 'web'")]).toEqual([EXIT.ok, isDoubted]);
});

test.each([
  ['db:5432', false],
  ['10.0.0.7:5432', false],
  ['postgres:5432', true],
])('maintenance of %s doubts the address: %s', async (address, isDoubted) => {
  const status = { totalNodes: 0, healthyNodes: 0, hasQuorum: true, membership: {} };
  const { code, text } = await run(`maintenance ${address}`, {
    ...status,
    dependencies: [{ key: 'dependency/db:5432', aliases: ['dependency/10.0.0.7:5432'] }],
    silence: { ...silence, kind: 'maintenance', key: `dependency/${address}` },
  });
  expect([code, /check the address\.\sThey\scall\sdb:5432/.test(text)]).toEqual([EXIT.ok, isDoubted]);
});
