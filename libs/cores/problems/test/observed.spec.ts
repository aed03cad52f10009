/** Tests causes that follow from the class of a failure, and from the call on which an agent saw work fail. */
import type { CallReport, ConsumerVerdict, Failures } from '@muster/contracts';
import { crashed } from '../testing/reasons.js';
import { groupIn, World } from '../testing/world.js';

const [DB, API] = ['postgres://db:5432', 'https://api:443'];
const failures = (more: Partial<Failures>) => ({
  failed: 20,
  streak: 20,
  streakMs: 5000,
  lastMs: 0,
  code: '500',
  ...more,
});
const call = (to: string, more: Partial<CallReport> = {}): CallReport => ({ to, n: 20, ms: 150, ...more });
const API_FAILS = call(API, { failures: failures({ class: 'remote', code: '503' }) });
const BUG = { class: 'bug', via: '', error: "TypeError: reading 'timeout'", at: 'tax.ts:41' };

let world: World;
beforeEach(() => {
  world = new World();
  world.add('orders', 1);
});

/** Reports the given calls for some seconds, and returns each problem with the services whose requests it fails. */
function report(calls: CallReport[], ofRoute?: Partial<Failures>, seconds = 6): string[] {
  const routes = ofRoute ? [{ route: 'GET /a', n: 20, failures: failures(ofRoute) }] : [];
  world.report('orders-1', { results: { count: 0, failed: 0, calls, routes } });
  world.run(seconds);
  return world.open
    .map(({ key, affected = [] }) =>
      [key, ...affected.filter(({ effect }) => effect).map(({ name }) => name)].join(' > '),
    )
    .sort();
}

test('of two servers that fail, the route belongs to the one on which it has failed', () => {
  const calls = [API_FAILS, call(DB, { failures: failures({ class: 'connect' }) })];
  expect(report(calls, { class: 'connect', via: DB })).toEqual(['dependency/api:443', 'dependency/db:5432 > orders']);
});

test.each<[string, CallReport, Partial<Failures>]>([
  ['a bug', API_FAILS, BUG],
  ['a missing column', API_FAILS, { class: 'schema', via: API }],
  ['a timeout beside calls in the background', { ...API_FAILS, isBackground: true }, { class: 'timeout', via: '' }],
  ["a released agent's bug", call(API, { failures: failures({ streakMs: 90_000 }) }), { error: BUG.error }],
])('a failing server is not taken as the cause of %s', (_, calls, ofRoute) => {
  expect(report([calls], ofRoute)).toEqual(['dependency/api:443', 'service/orders']);
});

test('requests that fail at a circuit breaker make no call, and still belong to its server', () => {
  expect(report([API_FAILS], { class: 'remote', via: '' })).toEqual(['dependency/api:443 > orders']);
});

test.each<[RegExp, CallReport, Partial<Failures>?]>([
  [
    /^PostgreSQL at db:5432 rejects the login.*credentials/,
    call(DB, { failures: failures({ class: 'auth', code: '28P01' }) }),
  ],
  [
    /^HTTP server at api:443 .*rate limit.*raise the limit/,
    call(API, { failures: failures({ class: 'overload', code: '429' }) }),
  ],
  [/^orders: GET \/a returns 500 \(missing table or column\).*migration/, call(DB), { class: 'schema', via: DB }],
  [/^orders: GET \/a returns 500 \(disk full\).*Free disk space/, call(DB), { class: 'disk', via: '' }],
  [
    /^orders has exhausted its connection pool .* db:5432.*never released/,
    call(DB, { n: 0, local: { overdue: 9 } }),
    { class: 'pool', via: DB },
  ],
  [
    /^orders cannot use its client for PostgreSQL.*closed/,
    call(DB, { n: 0, local: { failures: failures({ class: 'local' }) } }),
  ],
])('the title and the advice follow from the class of the failure: %s', (...[expected, calls, ofRoute]) => {
  report([calls], ofRoute);
  expect(world.open.map(({ title, advice }) => `${title}. ${advice}`)).toEqual([expect.stringMatching(expected)]);
});

test('a pool whose holders wait for another server is a part of that problem', () => {
  const calls = [call(DB, { n: 0, local: { overdue: 20 } }), call(API, { n: 0, slow: 10, overdue: 10 })];
  expect(report(calls, { class: 'pool', code: 'hung', via: DB })).toEqual(['dependency/api:443 > orders']);
});

test.each<[string, CallReport, Partial<Failures>]>([
  ['has waited for calls that all succeed', call(DB), { class: 'timeout', code: 'hung', via: DB }],
  [
    'may pass on the error of an unobserved driver',
    call('tcp://db:3306'),
    { class: 'other', via: '', error: 'Error: no' },
  ],
])('a route that %s is not blamed', (_, calls, ofRoute) => {
  report([calls], ofRoute);
  expect(world.open).toMatchObject([{ cause: { kind: 'unknown' } }]);
});

test('a cause that is found or changes is sent at once, and each only once', () => {
  for (const ofRoute of [{ class: 'other' }, BUG, { class: 'disk' }, BUG, { class: 'disk' }]) report([], ofRoute, 7);
  expect(world.messages.map(({ notifications }) => notifications[0]?.problem.fault)).toEqual([
    undefined,
    'bug',
    'disk',
  ]);
});

test('another fault soon after the end of one is a new problem', () => {
  for (const ofRoute of [BUG, undefined, { class: 'disk' }]) report([], ofRoute, 8);
  expect(world.sent).toEqual(['opened service/orders', 'closed service/orders', 'opened service/orders']);
  expect(world.open[0]).not.toHaveProperty('returns');
});

test('two faults that take turns with pauses between them soon send no more', () => {
  for (let round = 0; round < 5; round++)
    for (const ofRoute of [BUG, undefined, { class: 'disk' }, undefined]) report([], ofRoute, 8);
  expect(world.sent).toHaveLength(4);
});

test.each([
  ['dependency/db:5432', { class: 'connect', via: DB, error: 'Error: Verbindung wird abgebrochen' }],
  ['service/orders', { class: 'bug', error: 'TypeError: the database connection closed is not a function' }],
])('crashes belong to %s by their class, whatever their text', (key, ending) => {
  world.add('orders', 1);
  report([call(DB)]);
  for (const member of world.members.values())
    world.reports.takeExit({ ...member, isAtStart: false, cause: 'exception', ...ending }, world.nowUnixMs);
  world.set([...world.members.keys()], 'DOWN', crashed({ kind: 'exception', error: ending.error }));
  world.run(6);
  expect(world.sent).toEqual([`opened ${key}`]);
});

describe('calls that a restart refuses', () => {
  const STOCK = 'http://stock:80';
  const refused = () =>
    report([call(STOCK, { failures: failures({ class: 'connect', code: 'ECONNREFUSED' }) })], {
      class: 'connect',
      via: STOCK,
    });
  beforeEach(() => void world.add('stock', 1, { httpUrl: STOCK }));

  test('calls that a restart refuses are not blamed on the network', () => {
    world.report('stock-1', {});
    expect(refused()).toEqual(['service/stock > orders']);
  });

  test('calls that a restart refuses are sent again when the new process turns out to crash at its start', () => {
    world.set('stock-1', 'LEFT');
    refused();
    world.reports.takeExit(
      { ...world.members.get('stock-1')!, incarnation: 2, isAtStart: true, cause: 'exception' },
      world.nowUnixMs,
    );
    refused();
    expect(world.sent).toEqual(['opened service/stock', 'worsened service/stock']);
  });
});

describe('a member that answers 500, and then gets few requests from its callers', () => {
  /** Each member has served 20 requests a second. The arguments are per second, for the six seconds of the fault. */
  function causesAfterStreak(own: { good: number }, peer: { good: number; failed: number }) {
    const peers = world.add('orders', 2);
    for (let second = -15; second <= 6; second++) {
      const [before, since] = [20 * (15 + Math.min(0, second)), Math.max(0, second)];
      const streak = failures({ class: 'other', via: '', failed: since, streak: since, streakMs: 1000 * (since - 1) });
      const routes = since === 0 ? [] : [{ route: 'GET /a', n: since + 20 * (10 - since), failures: streak }];
      world.report('orders-1', { results: { count: before + since * (1 + own.good), failed: since, routes } });
      world.report(peers, {
        results: { count: before + since * (peer.good + peer.failed), failed: since * peer.failed },
      });
      world.run(1);
    }
    return world.open.map(({ cause }) => cause?.kind);
  }

  test('a member that answers 500 and then gets few requests is blamed at once, although most of its last requests were good', () => {
    expect(causesAfterStreak({ good: 0 }, { good: 30, failed: 0 })).toEqual(['service']);
  });

  test.each([
    ['its peers have had no request since', { good: 0 }, { good: 0, failed: 0 }],
    ['its peers fail too', { good: 0 }, { good: 25, failed: 5 }],
    ['it serves other routes, and may alone be asked for this one', { good: 20 }, { good: 20, failed: 0 }],
  ])('a member that answers 500 and then gets few requests is not blamed for its streak if %s', (_, own, peer) => {
    expect(causesAfterStreak(own, peer)).not.toContain('service');
  });
});

test('failures that a server explains do not hide that one member alone fails another route', () => {
  const peers = world.add('orders', 2);
  const [shared, own] = [
    { route: 'GET /a', n: 200, failures: failures({ class: 'remote', via: API, failed: 200 }) },
    { route: 'GET /b', n: 200, failures: failures({ class: 'other', via: '', failed: 200, streak: 0, streakMs: 0 }) },
  ];
  // Totals are sampled every 2 s. At an odd second they cover 10 s, as the routes do.
  for (let second = 1; second <= 31; second++) {
    const results = { count: 40 * second, calls: [{ ...API_FAILS, n: 200 }] };
    world.report('orders-1', { results: { ...results, failed: 40 * second, routes: [shared, own] } });
    world.report(peers, { results: { ...results, failed: 20 * second, routes: [shared] } });
    world.run(1);
  }
  expect(world.open.find(({ key }) => key === 'service/orders')).toMatchObject({
    title: 'orders-1: GET /b returns 500',
    failedShare: 0.17,
    cause: { kind: 'service' },
  });
});

test('some slow calls that fail nothing are no problem, also beside a bug', () => {
  expect(report([call(API, { slow: 5 })], BUG)).toEqual(['service/orders']);
});

test('a service is affected through the calls on which it fails, not through those beside them', () => {
  const [ORDERS, refused] = ['http://orders:80', call(DB, { failures: failures({ class: 'connect' }) })];
  const routes = [{ route: 'GET /', n: 20, failures: failures({ class: 'remote', via: ORDERS }) }];
  const calls = [refused, call(ORDERS, { failures: failures({ class: 'remote' }) })];
  world.report(world.add('web', 1), { results: { count: 0, failed: 0, calls, routes } });
  report([refused], { class: 'connect', via: DB });
  expect(world.open[0]?.affected?.at(-1)).toMatchObject({ name: 'web', through: 'service/orders' });
});

test('a consumer that is stuck on the database belongs to it, also before its member is admitted again', () => {
  const reasons = [{ nodeId: 'orders-1', reason: 'offset 7 has failed 5 times' }];
  world.facts = { ...world.facts, groups: [groupIn('stuck', { members: ['orders-1'], reasons })] };
  world.set('orders-1', 'JOINING');
  const calls = [call(DB, { failures: failures({ class: 'connect' }) })];
  const routes = [{ route: 'handler Mail.confirm', n: 20, failures: failures({ class: 'connect', via: DB }) }];
  world.report('orders-1', { results: { count: 0, failed: 0, calls, routes } });
  world.run(10);
  expect(world.sent).toEqual(['opened dependency/db:5432']);
});

test('a few failures with the status that its caller gets are enough to blame the service, and not the way to it', () => {
  world.add('web', 1);
  const calls = [call('http://orders:80', { n: 5, failures: failures({ failed: 5, streak: 5, class: 'remote' }) })];
  world.report('web-1', { results: { count: 0, failed: 0, calls } });
  expect(report([], { ...BUG, failed: 4, streak: 4 }, 10)).toEqual(['service/orders']);
});

test.each<[string[], ConsumerVerdict, string]>([
  [
    ['orders-1', 'web-1'],
    { kind: 'crashed', group: 'orders', error: '' },
    'Give each of orders and web a group id of its own',
  ],
  [['orders-1'], { kind: 'no-codec', group: 'orders', codec: 'Snappy' }, 'Register that codec'],
])('a stuck group of %j, where %j, gets its own advice', (members, reasonFacts, advice) => {
  world.add('web', 1);
  world.facts = {
    ...world.facts,
    groups: [groupIn('stuck', { members, reasons: [{ nodeId: 'orders-1', reason: '', reasonFacts }] })],
  };
  world.run(10);
  expect(world.open).toMatchObject([{ advice: expect.stringMatching(`^${advice}`) }]);
});

test('a logged error is quoted as such, and leads to no dependency', () => {
  const handled = { source: 'log', error: 'Error: connect ECONNREFUSED db:5432' };
  expect(report([call(DB)], { class: 'other', code: '500', error: undefined, via: '', handled })).toEqual([
    'service/orders',
  ]);
  expect(world.open[0]?.reason).toContain(`status 500, after it logged ${handled.error}`);
});

test('another error behind the same catch block is a new symptom', () => {
  const ids = ['render (a.js:5)', 'render (a.js:5)', 'rateOf (a.js:9)'].map((at) => {
    const handled = { source: 'log', error: 'Error: no', at };
    report([call(DB)], { class: 'other', code: '500', at: 'get (a.js:1)', via: '', handled });
    return world.open[0]?.symptoms?.[0]?.id;
  });
  expect(ids.map((id) => id === ids[0])).toEqual([true, true, false]);
});
