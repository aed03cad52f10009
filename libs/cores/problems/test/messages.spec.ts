/**
 * Tests causes whose effects spread through messages, jobs and health checks.
 *
 * @slow
 */
import type { Failures, Results } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import { dependenciesOf } from '@muster/report-texts';
import { CRASH, groupIn, World } from '../testing/world.js';

const [DB, PATTERN, HANDLER] = ['mongodb://db:27017', 'msg-dest://abc123', 'handler Stock.reserve'];
const failures = (more: Partial<Failures> = {}): Failures => ({
  failed: 20,
  streak: 20,
  streakMs: 5000,
  lastMs: 0,
  code: 'timeout',
  class: 'timeout',
  ...more,
});
const SENDS = { to: PATTERN, n: 20, ms: 5 };
const HANGS = { to: DB, n: 0, ms: 0, slow: 1, overdue: 1 };
const STUCK = groupIn('stuck', { members: ['stock-1'], reasons: [{ nodeId: 'stock-1', reason: '…' }] });

let world: World;
const report = (nodeId: string, results: Partial<Results>) =>
  world.report(nodeId, { results: { count: 0, failed: 0, ...results } });
const stock = (results: Partial<Results> = {}, nodeId = 'stock-1') =>
  report(nodeId, { subscriptions: 'zzzzzzabc123', ...results });
const apiFails = () =>
  report('api-1', {
    calls: [{ ...SENDS, failures: failures() }],
    routes: [{ route: 'POST /a', n: 20, failures: failures({ via: PATTERN }) }],
  });

function after(seconds: number): string[] {
  world.run(seconds);
  return world.open.map(({ title, affected = [] }) => [title, ...affected.map(({ name }) => name)].join(' > '));
}

beforeEach(() => {
  world = new World();
  for (const service of ['api', 'stock']) world.add(service, 1);
  stock();
});

test.each<[string, Partial<Results>]>([
  [`stock: ${HANDLER} is not responding > api`, { waiting: [{ route: HANDLER, via: '' }] }],
  [
    `stock: ${HANDLER} is failing > api`,
    { routes: [{ route: HANDLER, n: 4, failures: failures({ failed: 4, streak: 4, class: 'bug', via: '' }) }] },
  ],
  ['MongoDB at db:27017 is not responding > stock > api', { waiting: [{ route: HANDLER, via: DB }], calls: [HANGS] }],
  ['MongoDB at db:27017 is not responding > stock > api', { waiting: [{ route: HANDLER }], calls: [HANGS] }],
  [
    'Messages from api to stock get no reply > api',
    { waiting: [{ route: 'handler of queue videos', via: DB }], calls: [HANGS] },
  ],
  ['Messages from api to stock get no reply > api', {}],
])('a sender that gets no reply is traced to its cause: %s', (expected, results) => {
  apiFails();
  stock(results);
  expect(after(6)).toEqual([expected]);
});

test('of two services with the same pattern, the service whose handler waits is blamed', () => {
  stock({ waiting: [{ route: HANDLER, via: '' }] }, world.add('users', 1)[0]);
  apiFails();
  expect(after(6)).toEqual([`users: ${HANDLER} is not responding > api`]);
});

test('a handler that takes long is no problem while nobody waits for it', () => {
  stock({ waiting: [{ route: HANDLER, via: '' }] });
  expect(after(120)).toEqual([]);
});

test.each([
  [DB, 'MongoDB at db:27017 is not responding'],
  ['', 'Consumer group orders is stuck'],
])('a stuck consumer that waits for "%s" is traced to its cause: %s', (via, title) => {
  world.facts = { ...world.facts, groups: [STUCK] };
  stock({ waiting: [{ route: HANDLER, via }], calls: [HANGS] });
  apiFails();
  expect(after(6)).toEqual([expect.stringMatching(`^${title} > .*api`)]);
});

test('one job that stands still is a problem for as long as it does', () => {
  const hung = failures({ failed: 0, streak: 1, lastMs: 3_600_000, code: 'hung', via: '' });
  stock({
    routes: [{ route: 'handler of queue mails', n: 0, isStuck: true, failures: hung }],
    calls: [{ to: 'tcp://nats:4222', n: 0, ms: 0 }],
  });
  expect(after(6)).toEqual(['stock: the handler for queue mails is blocked']);
  expect(world.open[0]?.cause?.kind).toBe('service');
  stock();
  expect(after(1)).toEqual([]);
});

test('an hourly job that fails on a database stays a part of its problem between the runs', () => {
  for (const lastMs of [0, 200_000, 3_000_000]) {
    const old = failures({ failed: 0, streak: 3, streakMs: 7_200_000 + lastMs, lastMs });
    stock({
      routes: [{ route: 'job A.b', n: 0, isStuck: true, failures: { ...old, via: DB } }],
      calls: [{ to: DB, n: 0, ms: 0, failures: old }],
    });
    world.run(100);
  }
  expect(world.sent).toEqual(['opened dependency/db:27017']);
});

test('a job that keeps failing hides no later fault of its service', () => {
  const job = {
    route: 'job A.b',
    n: 0,
    isStuck: true,
    failures: failures({ failed: 0, streak: 99, class: 'bug', via: '' }),
  };
  const lost = failures({ failed: 0, streak: 1, class: 'local', code: 'unsubscribed' });
  stock({ routes: [job] });
  world.run(100);
  stock({ routes: [job, { route: 'handler of queue mails', n: 0, isStuck: true, failures: lost }] });
  expect(after(6)).toEqual(['stock: the handler for queue mails is blocked']);
  expect(world.sent).toEqual(['opened service/stock', 'worsened service/stock']);
});

test('the queue of a last consumer is named', () => {
  // This is the digest of `bullmq invoices`.
  const subscriptions = '773lll';
  stock({ subscriptions, durations: [{ of: 'handler of queue invoices', from: 0, n: '1', ms: 1 }] });
  report('api-1', { calls: [{ ...SENDS, to: `msg-dest://${subscriptions}` }] });
  after(2);
  world.set('stock-1', 'LEFT');
  world.stopHeartbeats('stock-1');
  after(80);
  expect(world.open[0]?.reason).toContain('It worked on the queue invoices.');
});

describe('the last consumer leaves', () => {
  beforeEach(() => {
    report('api-1', { calls: [SENDS] });
    world.run(1);
    world.set('stock-1', 'LEFT');
    world.stopHeartbeats('stock-1');
  });

  test('a queue whose last consumer has left is a problem after a minute of messages, although other workers stay', () => {
    stock({ subscriptions: 'yyyyyy' }, world.add('stock', 1)[0]);
    expect(after(55)).toEqual([]);
    expect(after(10)).toEqual([expect.stringContaining('stock has no consumers left')]);
  });

  test.each<[string, () => unknown]>([
    ['nothing is sent', () => report('api-1', { calls: [{ ...SENDS, n: 0 }] })],
    ['another service takes the messages', () => stock({}, world.add('users', 1)[0])],
    ['a new version has no handlers', () => world.add('stock', 1, { tags: { version: '2' } })],
  ])('a queue whose last consumer has left is no problem if %s', (_, change) => {
    change();
    expect(after(120)).toEqual([]);
  });
});

test('a check belongs to the call on which it fails, whatever it is called', () => {
  const failing = {
    cause: 'check',
    ...faultFields({ kind: 'check', name: 'ready', detail: 'no' }),
    isTotal: true,
    isOut: true,
    sinceUnixMs: world.nowUnixMs,
  } as const;
  world.set('stock-1', 'DEGRADED', undefined, { failing });
  stock({ failedChecks: [{ name: 'ready', via: DB }], calls: [{ to: DB, n: 20, ms: 1, failures: failures() }] });
  expect(after(6)).toEqual(['MongoDB at db:27017 is timing out > stock']);
});

test('a caller that is starved of CPU is blamed instead of its server', () => {
  stock({ calls: [{ to: DB, n: 0, ms: 0, local: { failures: failures({ class: 'starved' }) } }] });
  expect(after(6)).toEqual(['stock is too busy to read responses from MongoDB at db:27017']);
});

test.each([
  [5, true],
  [120, false],
])('a warning of the heap that ended %d s before a crash explains it: %s', (seconds, isExplained) => {
  world.report('stock-1', { nearLimits: [{ resource: 'heap', used: 9, limit: 10 }] });
  world.run(5);
  stock();
  world.run(seconds);
  const down = { kind: 'down', nodeId: 'stock-1', incarnation: 1, failure: 'crashed', reason: CRASH };
  expect(JSON.stringify(world.reports.explained(down as never)).includes('near-limit')).toBe(isExplained);
});

test('the 95th percentile is of the latest calls of all members together', () => {
  world.add('stock', 1);
  const send = (nodeId: string, from: number, n: string) => {
    stock({ calls: [{ to: DB, n: 9, ms: 1 }], durations: [{ of: DB, ms: 0, from, n }] }, nodeId);
    world.run(2);
  };
  send('stock-1', 4, '5000');
  send('stock-1', 4, '5090');
  send('stock-2', 20, '10');
  const { dependencies } = dependenciesOf({
    members: [...world.members.values()],
    reports: world.reports.view(world.nowUnixMs),
    open: new Set(),
  });
  // The expected value lies in bucket 20 of the histogram, which covers 181 to 256 ms.
  expect(dependencies[0]?.callers[0]?.p95Ms).toBe(220);
});
