/** Tests that the severity follows from what users suffer, whatever the cause. */
import type { CallReport, Failures, Results, RouteReport } from '@muster/contracts';
import { TimedWorld } from '../testing/timed-world.js';
import { CRASH, World } from '../testing/world.js';

const [CACHE, KAFKA] = ['redis://cache:6379', 'kafka://k:9092'];
const BUG = { code: '500', class: 'bug', via: '', error: 'TypeError: no rate', at: 'tax.ts:41' };
const failures = (failed: number, more: Partial<Failures>): Failures => ({
  failed,
  streak: 0,
  streakMs: 0,
  lastMs: 0,
  code: '500',
  ...more,
});
const route = (failed: number, n: number, more: Partial<Failures> = BUG): RouteReport => ({
  route: 'GET /a',
  n,
  failures: failures(failed, more),
});
const refused = (to: string, more: Partial<Failures> = {}): CallReport => ({
  to,
  n: 20,
  ms: 1,
  failures: failures(20, { streak: 20, streakMs: 5000, code: 'ECONNREFUSED', class: 'connect', ...more }),
});

let world: World;
let totals: Map<string, { count: number; failed: number }>;
beforeEach(() => ([world, totals] = [new World(), new Map()]));

/** For 15 s each member gets `rate` requests a second, and the requests to its listed routes fail. */
function serve(members: Record<string, Partial<Results> & { rate: number }>): string[] {
  for (let second = 0; second < 15; second++) {
    for (const [nodeId, { rate, ...results }] of Object.entries(members)) {
      const { count = 0, failed = 0 } = totals.get(nodeId) ?? {};
      const now = { count: count + rate, failed: failed + (results.routes?.[0]?.failures.failed ?? 0) / 10 };
      totals.set(nodeId, now);
      world.report(nodeId, { results: { ...now, ...results } });
    }
    world.run(1);
  }
  return world.open.map(({ severity, impact }) => `${severity}: ${impact}`);
}

test.each([
  ['two in five requests fail', 10, route(40, 100), 'critical: 40% of requests to shop are failing.'],
  ['a small route fails a third of its requests', 100, route(20, 60), 'warning: 2% of requests to shop are failing.'],
  ['a small route mostly fails', 100, route(20, 30), 'critical: Most requests are failing for GET /a in shop.'],
])('the severity follows from the harm: %s', (_, rate, failing, expected) => {
  world.add('shop', 1);
  expect(serve({ 'shop-1': { rate, routes: [failing] } })).toEqual([expected]);
});

test.each([
  [0, 'critical: 100% of requests to shop are failing.'],
  [200, 'warning: 5% of requests to shop are failing.'],
])(
  'the severity follows the share of all requests when one member fails and the other gets %d a second',
  (rate, expected) => {
    world.add('shop', 2);
    const failing = route(100, 100, { class: 'other', via: '', streak: 100, streakMs: 10_000 });
    expect(serve({ 'shop-1': { rate: 10, routes: [failing] }, 'shop-2': { rate } })).toEqual([expected]);
    expect(world.open[0]?.advice.includes('The other members are working')).toBe(rate > 0);
  },
);

test.each<[string, Partial<Results> & { rate: number }, string]>([
  [
    'whose callers stay well',
    { rate: 10, calls: [refused(CACHE)] },
    'warning: Calls from shop are failing, but Muster sees no harm from that to its own requests or jobs.',
  ],
  [
    'whose callers show no work',
    { rate: 0, calls: [refused(CACHE)] },
    'critical: Unknown, because Muster sees none of the work of shop.',
  ],
  [
    'on which requests fail',
    { rate: 10, calls: [refused(CACHE)], routes: [route(50, 100, { class: 'connect', via: CACHE })] },
    'critical: 50% of requests to shop are failing.',
  ],
  [
    'for which requests wait',
    { rate: 10, calls: [{ to: CACHE, n: 0, ms: 0, slow: 9, overdue: 9 }], waiting: [{ route: 'GET /a', via: CACHE }] },
    'critical: Requests or jobs in shop are hanging.',
  ],
  [
    'that takes no messages',
    { rate: 10, calls: [refused(KAFKA, { topic: 'paid' })] },
    'critical: Messages from shop are not being delivered.',
  ],
  [
    'that holds the queue of a worker',
    { rate: 10, subscriptions: 'abc123', calls: [refused(CACHE)] },
    'critical: Messages for shop are not being processed.',
  ],
  [
    'that is the cache of a consumer',
    { rate: 10, subscriptions: 'abc123', calls: [refused(CACHE), { to: KAFKA, n: 1, ms: 1 }] },
    'warning: Calls from shop are failing, but Muster sees no harm from that to its own requests or jobs.',
  ],
])('the severity follows from the harm when a server %s', (_, results, expected) => {
  world.add('shop', 1);
  expect(serve({ 'shop-1': results })).toEqual([expected]);
});

test('the share of an affected service covers one window, however the windows of agent and coordinator differ', () => {
  world.add('shop', 1);
  const routes = [route(100, 100, { class: 'connect', via: CACHE })];
  for (let second = 1; second <= 15; second++) {
    world.report('shop-1', { results: { count: 12 * second, failed: 12 * second, calls: [refused(CACHE)], routes } });
    world.run(1);
  }
  expect(world.open).toMatchObject([{ failedShare: 1, affected: [{ effect: '100% of requests failing' }] }]);
});

test.each([
  ['another server', {}, 'warning'],
  ['only a worker', { httpUrl: null }, 'critical'],
])('the severity of a crashed server depends on what is left: %s', (_, other, severity) => {
  world.add('shop', 1, other);
  world.set(world.add('shop', 1), 'DOWN', CRASH);
  world.run(1);
  expect(world.open).toMatchObject([{ severity }]);
});

test('the loss of one coordinator of three counts as lost reserve', () => {
  world.facts = { ...world.facts, minMembers: { coordinator: 3 } };
  world.set(world.add('coordinator', 3)[0]!, 'DOWN', CRASH);
  world.run(1);
  expect(world.open).toMatchObject([{ severity: 'warning' }]);
});

describe('the tag paging', () => {
  test.each([
    [' Never', 2, 'warning'],
    ['always', 1, 'critical'],
    ['sometimes', 1, 'warning'],
  ])('the tag paging=%s decides the severity with %d of two members down', (paging, count, severity) => {
    world.set(world.add('shop', 2, { tags: { paging } }).slice(0, count), 'DOWN', CRASH);
    world.run(1);
    expect(world.open).toMatchObject([{ severity }]);
  });

  test('the tag paging of one service does not keep the harm to another service from paging', () => {
    world.add('lab', 1, { tags: { paging: 'never' } });
    world.add('shop', 1);
    const failing = { rate: 10, calls: [refused(CACHE)], routes: [route(50, 100, { class: 'connect', via: CACHE })] };
    expect(serve({ 'lab-1': failing })).toEqual(['warning: 50% of requests to lab are failing.']);
    expect(serve({ 'lab-1': failing, 'shop-1': failing })).toEqual(['critical: 50% of requests to shop are failing.']);
  });

  test('the tag paging=always also pages for a server that fails without failing any work', () => {
    world.add('shop', 1, { tags: { paging: 'always' } });
    expect(serve({ 'shop-1': { rate: 10, calls: [refused(CACHE)] } })).toEqual([
      'critical: Calls from shop are failing, but Muster sees no harm from that to its own requests or jobs.',
    ]);
  });
});

test.each([
  [700, 'warning'],
  [6000, 'critical'],
])('work that takes %d ms is a %s', (idleMs, severity) => {
  const timed = new TimedWorld();
  timed.start('shop', 1);
  for (const piece of [{}, { idleMs }]) {
    timed.programs['shop'] = { perSecond: 3, piece: () => piece };
    timed.run(70);
  }
  expect(timed.open).toMatchObject([{ kind: 'degraded', severity }]);
});
