import type { Affected, Problem, ServiceStatus } from '@muster/contracts';
import { findProblem, withProblems } from './problem-lookup.js';
import { problemMarkdown } from './problem-markdown.js';
import { affectedTree, rootOf } from './problem-tree.js';

const KEY = 'dependency/db:5432';
const hit = (name: string, through: string): Affected => ({
  key: `service/${name}`,
  name,
  through,
  evidence: '3 of 4 calls fail',
  effect: '',
});
const problem: Problem = {
  key: KEY,
  kind: 'failing',
  severity: 'critical',
  title: 'db fails',
  reason: 'Nobody connects.',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: 9000,
  cause: { kind: 'dependency', name: 'db' },
  affected: [hit('orders', KEY), hit('web', 'service/orders')],
};
const markdown = (given: Partial<Problem>): string =>
  problemMarkdown({ ...problem, ...given }, (unixMs) => new Date(unixMs).toISOString());

test('entries that name each other are all in the tree, once', () => {
  expect(affectedTree({ key: KEY, affected: [hit('a', 'service/b'), hit('b', 'service/a')] })).toMatchObject([
    { name: 'a', children: [{ name: 'b', children: [] }] },
  ]);
});

test('an unknown cause is not named as one', () => {
  expect(rootOf({ ...problem, cause: { kind: 'unknown', name: 'web' } })).toEqual({
    label: 'Traced to',
    name: 'web',
    isKnown: false,
  });
});

test('a key leads to the open cause before its own closed problem, and with a time to that problem alone', () => {
  const old = { ...problem, key: 'service/web', affected: [], openedAtUnixMs: 1234, closedAtUnixMs: 2000 };
  const all = { problems: [problem], closed: [old] };
  expect([undefined, 1000, 5000].map((at) => findProblem(all, 'service/web', at))).toEqual([problem, old, undefined]);
});

test.each<[Partial<Problem>, string, string]>([
  [{}, 'affected', '3 of 4 calls fail (db fails)'],
  [{ service: 'web', affected: [] }, 'degraded', 'db fails'],
  [{ kind: 'back', title: 'db is back' }, 'recovering', '3 of 4 calls fail (db is back)'],
])('with %j a serving service is %s, and comes first', (given, trouble, reason) => {
  const services = ['mail', 'web'].map((name) => ({ name, state: 'serving', faultyCount: 0 }) as ServiceStatus);
  expect(withProblems(services, [{ ...problem, ...given }])).toEqual([
    { ...services[1], trouble, reason },
    services[0],
  ]);
});

test.each([
  ['start', 'down'],
  ['slow-calls', undefined],
])('a stopped service with the fault %s is shown as %s', (fault, trouble) => {
  const stopped = { name: 'web', state: 'down', faultyCount: 0 } as ServiceStatus;
  expect(withProblems([stopped], [{ ...problem, service: 'web', affected: [], fault }])[0]?.trouble).toBe(trouble);
});

test('Markdown has the end, the tree and the timeline, and no empty section', () => {
  const text = markdown({ closedAtUnixMs: 50_000, timeline: [{ atUnixMs: 9000, kind: 'opened', text: 'db fails' }] });
  expect(text).toContain('- **Resolved:** 1970-01-01 00:00:50 UTC, after 41 s');
  expect(text).toContain('- **orders**: 3 of 4 calls fail\n  - **web**: 3 of 4 calls fail');
  expect(text).toMatch(/## Timeline\n\n- 1970-01-01 00:00:09 UTC: db fails$/);
  expect(markdown({ closedAtUnixMs: 50_000, partOf: 'zone/b' })).not.toContain('Resolved');
});

test('Markdown has the impact, and the symptoms if there are several', () => {
  const symptoms = ['db fails', 'web fails GET /*'].map((title) => ({ id: title, title }));
  const text = markdown({ impact: 'GET /* of web mostly fails.', symptoms });
  expect(text).toContain('- **Impact:** GET /\\* of web mostly fails.');
  expect(text).toContain('## Symptoms\n\n- db fails\n- web fails GET /\\*\n');
  expect(markdown({ symptoms: symptoms.slice(1) })).not.toMatch(/Impact|Symptoms/);
});

test.each([
  ['<b>\n# *a* [b](c)', '\\<b\\> \\# \\*a\\* \\[b\\](c)'],
  ['1. ask @all at http://a.example/`x', "1\\. ask `@all` at `http://a.example/'x`"],
  ['---', '\\---'],
])('%j stays text in Markdown', (reason, line) => {
  expect(markdown({ reason }).split('\n')).toContain(line);
});

test('a lost majority is found although each coordinator has its own opening time for it', () => {
  const all = { problems: [{ ...problem, key: 'cluster/majority' }], closed: [] };
  expect([12_000, 99_000].map((at) => findProblem(all, 'cluster/majority', at))).toEqual([all.problems[0], undefined]);
});

test.each([
  ['DEGRADED', 'affected'],
  ['DOWN', undefined],
] as const)('the cause comes first and is failing, and a caller whose member is %s is %s', (status, trouble) => {
  const services = [
    { name: 'web', state: 'down', faultyCount: 1, servingCount: 0, reason: 'it fails' },
    { name: 'orders', state: 'impaired', faultyCount: 1 },
  ] as ServiceStatus[];
  const ofOrders = { ...problem, key: 'service/orders', service: 'orders', affected: [hit('web', 'service/orders')] };
  const [cause, caller] = withProblems(services, [ofOrders], [{ service: 'web', status, marks: [] }]);
  expect(cause).toMatchObject({ name: 'orders', trouble: 'failing', isCause: true });
  expect(caller?.trouble).toBe(trouble);
});
