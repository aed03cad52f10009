import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';
import { comingTimeOf } from '../../options/time-option.js';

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
  ['maintenance web --every Monday,thu --at 2:30', { schedule: { days: ['mon', 'thu'], time: '2:30' } }],
  ['maintenance web --every sat-mon,wed --at 2:30', { schedule: { days: ['sat', 'sun', 'mon', 'wed'] } }],
  ['maintenance web --every daily --at 2:30', { schedule: { time: '2:30' } }],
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
  ['maintenance web --at 2:30 --time-zone UTC', '--time-zone needs --every'],
  ['maintenance web --for 0s', 'from 1s to 30d'],
  ['unsilence mail', "'mail' names no"],
])('%s is refused with %s', async (line, text) => {
  expect(await run(line)).toEqual({ code: EXIT.usage, text: expect.stringContaining(text), posted: [] });
});

test('an older leader is not asked for a silence', async () => {
  expect(await run('ack web', { silences: undefined })).toMatchObject({ code: EXIT.failed, posted: [] });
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

test('a time of day that has passed is tomorrow', () => {
  const at = (day: number, hour: number): number => new Date(2027, 0, day, hour).getTime();
  const times = ['11:00', '12:00', '13:00'].map((time) => comingTimeOf(time, at(31, 12) + 30_000));
  expect(times).toEqual([at(32, 11), at(31, 12), at(31, 13)]);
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
