/**
 * Tests the problems that follow from what members report of their calls, routes, limits and exits.
 *
 * @slow
 */
import type { Beat, CallReport, Failures } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import { CRASH, World } from '../testing/world.js';

const DB = 'postgres://db:5432';
const streak = (count: number, streakMs: number, more: Partial<Failures> = {}): Failures => ({
  failed: count,
  streak: count,
  streakMs,
  lastMs: 0,
  code: 'ECONNREFUSED',
  ...more,
});
const calling = (to: string, more: Partial<CallReport> = {}): Partial<Beat> => ({
  results: { count: 0, failed: 0, calls: [{ to, n: 20, ms: 1, ...more }] },
});
const routing = (n: number, failures: Failures): Partial<Beat> => ({
  results: {
    count: 0,
    failed: 0,
    routes: [{ route: 'POST /pay', n, failures: { ...failures, code: '500', error: 'TypeError: no rate' } }],
  },
});

let world: World;
const titles = (): string[] => (world.run(1), world.open.map(({ severity, title }) => `${severity}: ${title}`));
beforeEach(() => {
  world = new World();
  for (const service of ['orders', 'billing'])
    for (const at of [1, 2]) world.add(service, 1, { httpUrl: `http://${service}-host-${at}:3000` });
  for (const nodeId of world.members.keys()) world.report(nodeId, calling(DB));
  world.run(60);
});

test('a database that all callers fail to reach is one problem, which outlasts their crashes', () => {
  const all = [...world.members.keys()];
  world.report(all, calling(DB, { failures: streak(20, 5000) }));
  expect(titles()).toEqual(['critical: PostgreSQL at db:5432 refuses connections']);
  expect(world.open[0]?.reason).toBe(
    '80 queries failed in billing and orders (4 of 4 calling members). Error: ECONNREFUSED.',
  );
  world.set(all, 'DOWN', CRASH);
  expect(titles()).toContain('critical: PostgreSQL at db:5432 refuses connections');
  world.set(all, 'HEALTHY');
  world.report(all, calling(DB));
  expect(titles()).toEqual([]);
});

test('queries of one service that hang do not blame the database', () => {
  world.report(['orders-1', 'orders-2'], calling(DB, { n: 0, overdue: 15, queued: 5 }));
  expect(titles()).toEqual(['critical: Queries from orders to PostgreSQL at db:5432 are blocked']);
  expect(world.open[0]?.reason).toMatch(/pool is exhausted: 10 queries .* Queries from billing succeed/);
  world.report(['billing-1', 'billing-2'], calling(DB, { old: true }));
  expect(titles()).toEqual(['critical: PostgreSQL at db:5432 is not responding']);
});

test("a consumer's failed connections are not counted as sends", () => {
  world.report('orders-1', calling('kafka://k:9092', { failures: streak(20, 5000, { topic: 'paid' }) }));
  world.report('billing-1', calling('kafka://k:9092', { failures: streak(7, 5000) }));
  world.run(1);
  expect(world.open[0]?.reason).toMatch(
    /^20 sends to the topic paid failed in orders, and the connections of billing fail too \((\d) of \1 calling/,
  );
});

test.each<[string, Partial<Beat>]>([
  ['5 % of calls that fail', calling(DB, { n: 1000, failures: streak(1, 0, { failed: 50 }) })],
  ['one long query each', calling(DB, { n: 0, overdue: 1 })],
  ['idle connections that break together', calling('tcp://db:3306', { failures: streak(20, 5) })],
  ['a streak of long ago', calling(DB, { n: 0, failures: streak(9, 400_000, { failed: 0, lastMs: 300_000 }) })],
  ['5 % of a route that fail', routing(1000, streak(1, 0, { failed: 50 }))],
])('no problem opens in this case: %s', (_, beat) => {
  world.report(['orders-1', 'orders-2'], beat);
  expect(titles()).toEqual([]);
});

test.each([
  ['tcp://db:3306', 'critical: MySQL at db:3306 refuses connections'],
  ['https://billing.example.com:443', 'warning: HTTP server at billing.example.com:443 refuses connections'],
  ['http://billing.shop.svc.cluster.local:80', 'warning: Calls from orders to billing are failing'],
  ['http://billing-host-1:3000', 'warning: Calls from orders to billing are failing'],
])('calls to %s are named', (to, title) => {
  world.report('orders-1', calling(to, { failures: streak(20, 5000) }));
  world.run(3);
  expect(titles()).toEqual([title]);
});

test('a service that has left is a problem only if it has no member left and is still called', () => {
  const failing = calling('http://billing-host-1:3000', { failures: streak(20, 5000) });
  world.set('billing-1', 'LEFT');
  world.report('orders-1', failing);
  expect(titles()).toEqual([]);
  world.set('billing-2', 'LEFT');
  expect(titles()).toEqual(['critical: billing is down: it has no working member, and is still being called']);
  world.report('orders-1', calling(DB));
  expect(titles()).toEqual([]);
});

test('a quiet service that fails its three requests of a minute is reported with route and error', () => {
  world.report('orders-1', routing(1, streak(2, 60_000, { failed: 1 })));
  expect(titles()).toEqual([]);
  world.report('orders-2', routing(0, streak(1, 30_000, { failed: 0, lastMs: 30_000 })));
  expect(titles()).toEqual(['warning: orders: POST /pay returns 500']);
  expect(world.open[0]?.reason).toContain(
    '3 of its last 3 requests on orders-1 and orders-2: TypeError: no rate (status 500).',
  );
});

test.each([
  ['1.0', 1],
  ['1.1', 0],
])('100 s after rare crashes of 1.0, a service that runs %s has %i problems', (version, count) => {
  const [nodeId = ''] = world.add('leaky', 1, { tags: { version: '1.0' } });
  for (const incarnation of [1, 2, 3]) {
    world.run(160, 5);
    const crash = { isAtStart: false, cause: 'exception', error: 'RangeError: no memory', version: '1.0' } as const;
    world.reports.takeExit({ nodeId, service: 'leaky', incarnation, ...crash }, world.nowUnixMs);
  }
  world.run(10);
  expect(world.open).toMatchObject([{ key: 'service/leaky' }]);
  world.set(nodeId, 'HEALTHY', undefined, { tags: { version } });
  world.run(90, 5);
  expect(world.open).toHaveLength(count);
});

test("crashes at start are one problem through Kubernetes' back-off, also of a service that never joined", () => {
  for (const [incarnation, seconds] of [10, 20, 40, 80, 160, 300, 300].entries()) {
    world.reports.takeExit(
      { nodeId: 'new-1', service: 'new', incarnation, isAtStart: true, cause: 'exception', error: 'Error: no URL' },
      world.nowUnixMs,
    );
    world.run(seconds);
  }
  expect(world.open).toMatchObject([
    {
      title: 'new is down: new-1 crashes on startup',
      reason: 'It crashed with an uncaught Error: no URL. 7 crashes in 15 min.',
    },
  ]);
  world.report(world.add('new', 1), {});
  world.run(2);
  world.set('new-1', 'LEFT');
  world.run(40);
  expect(world.sent).toEqual(['opened service/new', 'closed service/new']);
});

test('a heap near its limit is a warning once it has lasted, and the crash after it is sent too', () => {
  world.report('orders-1', { nearLimits: [{ resource: 'heap', used: 90, limit: 100 }] });
  expect([titles(), titles(), titles()]).toEqual([[], [], ['warning: orders-1 is running out of heap memory']]);
  world.run(10);
  world.set('orders-1', 'SUSPECT');
  world.run(3);
  expect(world.sent).toEqual(['opened service/orders']);
  world.set('orders-1', 'DOWN', CRASH);
  world.run(60);
  expect(world.sent).toEqual(['opened service/orders', 'worsened service/orders']);
});

test('repeated stalls are not reported as a crash, and do not hide the full heap that causes them', () => {
  world.set('orders-1', 'SUSPECT', { kind: 'blocked', forMs: 700 }, { marks: ['damped'] });
  expect(titles()).toEqual(['warning: orders-1 keeps freezing']);
  expect(world.open[0]?.advice).toContain('CPU limit');
  world.report('orders-1', { nearLimits: [{ resource: 'heap', used: 90, limit: 100 }] });
  world.run(3);
  expect(titles()).toEqual(['warning: orders-1 is running out of heap memory']);
});

test('a problem says that its member is ejected', () => {
  const fault = { kind: 'errors', share: 1, count: 20, status: 500, windowMs: 1000 } as const;
  const failing = { cause: 'errors', ...faultFields(fault), isTotal: true, isOut: false, sinceUnixMs: 0 };
  world.set('orders-1', 'DEGRADED', { kind: 'failing', fault }, { failing });
  world.report('orders-1', { results: { count: 20, failed: 20, isEjected: true } });
  world.run(60);
  expect(world.open[0]?.reason).toContain('It is ejected from the Kubernetes Service');
});

test('sends that are not overdue yet are named when a consumer notices the outage first', () => {
  world.report('orders-1', calling('kafka://k:9092', { slow: 4, failures: streak(0, 0, { topic: 'paid' }) }));
  world.report('billing-1', calling('kafka://k:9092', { failures: streak(7, 5000) }));
  expect(titles()).toEqual(['critical: Kafka at k:9092 refuses connections']);
  expect(world.open[0]?.reason).toMatch(/^4 sends to the topic paid waited .* in orders/);
});

test('the advice for a Kafka does not single out the broker that it is named after', () => {
  for (const nodeId of ['orders-1', 'billing-1'])
    world.report(nodeId, calling('kafka://k:9092', { failures: streak(7, 5000) }));
  expect(titles()).toHaveLength(1);
  expect(world.open[0]?.advice).toBe('Check every broker of this Kafka, not only k:9092, and the network to them.');
});
