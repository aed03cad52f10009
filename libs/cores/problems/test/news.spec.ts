/**
 * Tests which changes of an open problem cause another message.
 *
 * @slow
 */
import type { CallReport, Failures, RouteReport } from '@muster/contracts';
import { dueNotifications } from '../src/index.js';
import { chooseSymptomConditionId, type TrackedProblem } from '../src/state/conditions.js';
import { crashed } from '../testing/reasons.js';
import { TimedWorld } from '../testing/timed-world.js';
import { CRASH, SETTINGS, World } from '../testing/world.js';

const DB = 'postgres://db:5432';
const route = (name: string, failed: number, n: number, more: Partial<Failures>): RouteReport => ({
  route: name,
  n,
  failures: { failed, streak: 0, streakMs: 0, lastMs: 0, code: '500', via: '', ...more },
});
const bug = (at: string) => ({ class: 'bug', error: 'TypeError: undefined', at });
const EXPORT = route('GET /export', 12, 15, bug('export.ts:7'));

let world: World;
beforeEach(() => {
  world = new World();
  world.add('shop', 1);
});

function report(routes: RouteReport[], seconds: number, calls: CallReport[] = []): void {
  world.report('shop-1', { results: { count: 0, failed: 0, routes, calls } });
  world.run(seconds);
}

test('a new bug beside an old one is sent with its route and error, is sent again when it returns, and stays quiet if it flaps', () => {
  report([EXPORT], 600);
  for (let round = 0; round < 5; round++) {
    report([EXPORT, route('GET /checkout', 6, 20, bug('cart.ts:9'))], 100);
    report([EXPORT], 100);
  }
  expect(world.sent).toEqual(['opened service/shop', 'worsened service/shop', 'worsened service/shop']);
  expect(world.messages[1]?.notifications[0]?.problem).toMatchObject({
    reason: expect.stringMatching(/GET \/checkout failed 6 of its last 20 .* cart\.ts:9/),
    symptoms: [{ title: 'shop: GET /export returns 500' }, { title: 'shop: GET /checkout returns 500' }],
  });
});

test.each([
  ['the same bug on another route', route('GET /report', 12, 15, bug('export.ts:7')), 100],
  ['a few errors of another route', route('GET /checkout', 4, 30, bug('cart.ts:9')), 100],
  ['a short series of them', route('GET /checkout', 6, 20, bug('cart.ts:9')), 15],
])('%s causes no further message', (_, other, seconds) => {
  report([EXPORT], 100);
  report([EXPORT, other], seconds);
  report([EXPORT], 100);
  expect(world.sent).toEqual(['opened service/shop']);
});

test('failures that are too few for one window are a problem once they have lasted', () => {
  report([route('GET /checkout', 6, 20, bug('cart.ts:9'))], 19);
  expect(world.open).toEqual([]);
  world.run(3);
  expect(world.open).toMatchObject([{ title: 'shop: GET /checkout returns 500' }]);
});

test('a heap that fills beside a failing route causes another message', () => {
  report([EXPORT], 100);
  world.report('shop-1', {
    results: { count: 0, failed: 0, routes: [EXPORT] },
    nearLimits: [{ resource: 'heap', used: 9, limit: 10 }],
  });
  world.run(10);
  expect(world.messages[1]?.notifications[0]?.problem.title).toBe(
    'shop: GET /export returns 500, and shop-1 is running out of heap memory',
  );
});

test('neither a host that is no longer called nor the end of another failure causes a message', () => {
  const failing = (to: string, code: string, lastMs: number): CallReport => ({
    to,
    n: lastMs === 0 ? 20 : 0,
    ms: 1,
    failures: { failed: lastMs === 0 ? 20 : 0, streak: 20, streakMs: 5000 + lastMs, lastMs, code },
  });
  report([], 10, [failing('http://stats:80', '503', 0), failing(DB, 'ECONNREFUSED', 0)]);
  for (let second = 10; second < 400; second += 10) report([], 10, [failing('http://stats:80', '503', 1000 * second)]);
  expect(world.sent.filter((message) => message.includes('worsened'))).toEqual([]);
  expect(world.open).toMatchObject([{ key: 'dependency/stats:80' }]);
});

test('a service that its own CPU overloads stays the cause when its queries time out', () => {
  const timed = new TimedWorld();
  timed.start('shop', 1);
  const calls = [{ to: DB, n: 1, ms: 2 }];
  for (const cpuMs of [2, 300]) {
    timed.programs['shop'] = { perSecond: 3, piece: () => ({ cpuMs, calls }) };
    timed.run(70);
  }
  const timeouts = { failed: 20, streak: 20, streakMs: 6000, lastMs: 0, code: '57014', class: 'timeout' };
  timed.programs['shop']!.results = {
    calls: [{ to: DB, n: 20, ms: 3000, failures: timeouts }],
    routes: [
      route('GET /a', 20, 20, { ...timeouts, via: DB }),
      route('GET /b', 20, 20, { class: 'other', error: 'Error: deadlock' }),
    ],
  };
  timed.run(90);
  expect(timed.sent).toEqual(['opened service/shop', 'worsened service/shop']);
  expect(timed.open).toMatchObject([
    { severity: 'critical', fault: 'slow-cpu', advice: expect.stringContaining('CPU profile') },
  ]);
});

test('routes that wait for different services are traced to the slow database that those services share', () => {
  const timed = new TimedWorld();
  for (const service of ['web', 'orders', 'catalog']) timed.start(service, 1);
  for (const ms of [2, 600]) {
    for (const service of ['orders', 'catalog'])
      timed.programs[service] = { perSecond: 3, piece: () => ({ calls: [{ to: DB, n: 1, ms }] }) };
    timed.programs['web'] = {
      perSecond: 9,
      piece() {
        const [name, to] = [
          ['a', 'http://orders:80'],
          ['b', 'http://catalog:80'],
          ['c', DB],
        ][Math.floor(3 * timed.random())]!;
        return { route: `GET /${name}`, calls: [{ to: to!, n: 1, ms: ms + 2 }] };
      },
    };
    timed.run(150);
  }
  expect(timed.sent).toEqual(['opened dependency/db:5432']);
});

test('two slow servers that different routes of one service wait for are two problems', () => {
  const timed = new TimedWorld();
  timed.start('web', 1);
  const servers = [DB, 'redis://cache:6379'];
  for (const ms of [2, 600]) {
    timed.programs['web'] = {
      perSecond: 8,
      piece() {
        const index = Math.floor(2 * timed.random());
        return { route: `GET /${index}`, calls: [{ to: servers[index]!, n: 1, ms }] };
      },
    };
    timed.run(150);
  }
  expect(timed.open.map(({ key }) => key).sort()).toEqual(['dependency/cache:6379', 'dependency/db:5432']);
});

test.each([
  [1, []],
  [60, ['worsened']],
])('while the cause is unknown, a new symptom is sent only once it has lasted (%d s)', (seconds, changes) => {
  report([route('GET /a', 20, 20, { via: undefined })], 100);
  const [problem] = world.current.open as TrackedProblem[];
  expect(problem?.culprit).toBe('unknown');
  const symptom = { id: 'totals', title: 'shop fails its requests' };
  const condition = { id: chooseSymptomConditionId(symptom, []), sinceUnixMs: world.nowUnixMs - 1000 * seconds };
  const changed = {
    ...problem!,
    symptoms: [...problem!.symptoms!, symptom],
    conditions: [...problem!.conditions!, condition],
  };
  const due = dueNotifications({ ...world.current, open: [changed] }, 'r', { ...SETTINGS, nowUnixMs: world.nowUnixMs });
  expect(due.map(({ change }) => change)).toEqual(changes);
});

describe('a problem that a release up to 1.2 has sent as a warning', () => {
  beforeEach(() => {
    report([EXPORT], 100);
    const told = world.state.told.map(({ extent: _extent, verdict: _verdict, ...entry }) => ({
      ...entry,
      severity: 'warning' as const,
    }));
    const open = world.state.open.map(({ impact: _impact, symptoms: _symptoms, ...problem }) => ({
      ...problem,
      severity: 'warning' as const,
    }));
    world.state = { ...world.state, told, open };
    world.elect();
  });

  test('a warning that release 1.2 has sent is not sent again although it is critical now, but a later bug is sent', () => {
    world.run(600);
    expect([world.sent, world.open[0]?.severity]).toEqual([['opened service/shop'], 'critical']);
    report([EXPORT, route('GET /checkout', 20, 20, bug('cart.ts:9'))], 5);
    expect(world.sent).toEqual(['opened service/shop', 'worsened service/shop']);
  });

  test('a warning that release 1.2 has sent is sent again at once if its member crashes', () => {
    world.set('shop-1', 'DOWN', CRASH);
    world.run(1);
    expect(world.sent).toEqual(['opened service/shop', 'worsened service/shop']);
  });
});

test('a problem stays open while the only member hangs in its shutdown', () => {
  report([EXPORT], 10);
  world.set('shop-1', 'LEAVING');
  report([], 300);
  expect(world.sent).toEqual(['opened service/shop']);
  world.add('shop', 1);
  world.run(70);
  expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
});

test.each([
  ['with', 0, ['dependency/db:5432']],
  ['long before', 60, ['dependency/db:5432', 'service/mail']],
])('a service that exits on purpose %s the failure of its database', (_, seconds, keys) => {
  const failures = { failed: 20, streak: 20, streakMs: 1000, lastMs: 0, code: 'ECONNREFUSED', class: 'connect' };
  world.report(world.add('mail', 1), { results: { count: 0, failed: 0, calls: [{ to: DB, n: 5, ms: 1 }] } });
  world.run(2);
  world.reports.takeExit(
    { ...world.members.get('mail-1')!, isAtStart: false, cause: 'exit', code: 1 },
    world.nowUnixMs,
  );
  world.set('mail-1', 'DOWN', crashed({ kind: 'exit', code: 1 }));
  world.run(seconds);
  report([], 10, [{ to: DB, n: 20, ms: 1, failures }]);
  expect(world.open.map(({ key }) => key).sort()).toEqual(keys);
});

test('a server whose failure reaches the requests a moment later is one page', () => {
  const failures = { failed: 20, streak: 20, streakMs: 5000, lastMs: 0, code: 'ECONNREFUSED', class: 'connect' };
  for (const failed of [2, 20])
    report([route('GET /a', failed, 20, { class: 'connect', via: DB })], 2, [{ to: DB, n: 20, ms: 1, failures }]);
  expect([world.sent, world.open[0]?.severity]).toEqual([['opened dependency/db:5432'], 'critical']);
});

test('a route of which some requests always time out hides no slowdown of another', () => {
  const timed = new TimedWorld();
  timed.start('shop', 1);
  const results = { routes: [route('GET /b', 12, 40, { class: 'timeout', code: 'abandoned' })] };
  for (const cpuMs of [2, 300]) {
    timed.programs['shop'] = { perSecond: 3, piece: () => ({ cpuMs }), results };
    timed.run(120);
  }
  expect(timed.open[0]?.title).toContain('shop is slow: its own code');
});
