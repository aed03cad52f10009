import type { ClusterProblems, Problem } from '@muster/contracts';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';
import { keyToMute } from './mute-key.js';

const visit = new Visit();
const KEY = 'dependency/db:5432';
const problem: Problem = {
  key: KEY,
  kind: 'failing',
  severity: 'critical',
  title: 'db fails',
  reason: 'Nobody connects.',
  advice: 'Start it.',
  impact: 'Work of web hangs.',
  symptoms: ['db fails', 'db is slow'].map((title) => ({ id: title, title })),
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: 90_000,
  cause: { kind: 'dependency', name: 'db' },
  affected: [
    {
      key: 'service/orders',
      name: 'orders',
      through: KEY,
      evidence: '4 of 5 queries fail',
      effect: '2 members crashed',
    },
    { key: 'group/mail', name: 'mail', through: KEY, evidence: '', effect: 'it is stuck' },
    { key: 'service/web', name: 'web', through: 'service/orders', evidence: '3 of 3 calls fail', effect: '' },
  ],
  timeline: [{ atUnixMs: 90_000, kind: 'affected', text: 'web is hit' }],
};
const closed = [{ ...problem, title: 'db hangs', openedAtUnixMs: 1500, closedAtUnixMs: 41_500 }];
const answer: ClusterProblems = {
  hasQuorum: true,
  problems: [problem],
  omittedCount: 0,
  closed,
  mutes: [],
  receivers: null,
};
const membership = { 'web-1': { nodeId: 'web-1', service: 'web', status: 'HEALTHY', marks: [] } };
const TREE = `
  Impact: Work of web hangs.
  Affected:
  ├─ orders (4 of 5 queries fail): 2 members crashed
  │  └─ web (3 of 3 calls fail)
  └─ group mail: it is stuck
`;
const SYMPTOMS = '\n  Symptoms:\n  - db fails\n  - db is slow\n';

async function muster(...args: string[]): ReturnType<Visit['muster']> {
  const url = await visit.serve(({ path }) => {
    if (path.includes('/why')) return [404, { code: 'MEMBER_UNKNOWN' }];
    if (path.endsWith('/mute')) return [200, { mute: { untilUnixMs: 0 }, isOpen: false }];
    return [200, path.endsWith('/problems') ? answer : { totalNodes: 1, healthyNodes: 1, hasQuorum: true, membership }];
  });
  return visit.muster([...args, '--url', url]);
}

test.each(['problems', 'problems web', 'problems db:5432', 'why web'])(
  '`%s` shows impact, symptoms and tree',
  async (words) => {
    const { out } = await muster(...words.split(' '));
    expect(out).toContain(`${TREE}  What to do: `);
    expect(out).toContain(SYMPTOMS);
  },
);

test('an older problem of a key is found by its opening, and has a timeline and no advice', async () => {
  const [, opened = ''] = /--opened '(.+)'/.exec((await muster('problems', KEY)).out) ?? [];
  const { out, code } = await muster('problems', KEY, '--opened', opened);
  expect(out).toMatch(/^resolved after 40 s: db hangs\n[^]*Timeline\n.*web is hit/);
  expect(out).not.toContain('Start it');
  expect(code).toBe(EXIT.ok);
  expect((await muster('problems', KEY, '--closed', '--markdown')).out).toMatch(/^# db hangs\n\n- /);
});

test.each(['problems wep', 'problems --markdown', 'problems web --markdown --json', 'why wep'])(
  '`%s` is refused',
  async (words) => {
    expect(await muster(...words.split(' '))).toMatchObject({ code: EXIT.usage, out: '' });
  },
);

test('an affected service is not shown as serving, and programs get the state of its members', async () => {
  expect((await muster('services')).out).toMatch(/web +affected +1 of 1 +3 of 3 calls fail \(db fails\)/);
  expect(JSON.parse((await muster('services', '--json')).out)).toMatchObject({ services: [{ state: 'serving' }] });
});

test('checks, hosts and those affected can be muted', async () => {
  expect(['check/db', 'host/n3', 'mail'].map((given) => keyToMute(given, answer))).toEqual([
    'check/db',
    'host/n3',
    'group/mail',
  ]);
  expect((await muster('mute', 'web')).out).toContain(`It is affected by ${KEY}`);
});
