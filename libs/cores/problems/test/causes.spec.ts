/**
 * Tests how causes are found in a fleet where `web` calls `orders`, and `orders` and `billing` share a database.
 *
 * @slow
 */
import type { CallReport, RouteReport } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import { call, route } from '../testing/failing-reports.js';
import { crashed } from '../testing/reasons.js';
import { CRASH, groupIn, World } from '../testing/world.js';
import { alertsBody, edited, webhookBody } from '../src/index.js';

const DB = 'postgres://db:5432';
const REFUSED = { class: 'connect', code: 'ECONNREFUSED', error: 'Error: connect ECONNREFUSED 10.0.0.5:5432' };
const BUG = { class: 'bug', code: '500', error: 'TypeError: no rate', at: 'tax.ts:41' };
const of = (...services: string[]): string[] => services.flatMap((service) => [`${service}-1`, `${service}-2`]);
const sender = {
  cluster: 'muster',
  pageUrl: null,
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs: 1e6,
  formatTime: (ms: number) => new Date(ms).toISOString(),
};

let world: World;
const report = (nodeIds: string[], calls: CallReport[], routes: RouteReport[] = []): void =>
  world.report(nodeIds, { results: { count: 0, failed: 0, calls, routes } });
const titles = (): string[] => world.open.map(({ title }) => title).sort();
const paths = (): string[] => world.open[0]?.affected?.map(({ name, through }) => `${name} < ${through}`) ?? [];
const failCheck = (nodeIds: string[], name: string, detail = ''): void =>
  world.set(nodeIds, 'DEGRADED', undefined, {
    failing: {
      cause: 'check',
      ...faultFields({ kind: 'check', name, detail }),
      isTotal: true,
      isOut: true,
      sinceUnixMs: world.nowUnixMs,
    },
  });
const webFails = (): void => report(of('web'), [call('http://orders:80', {})], [route('GET /', { code: '502' })]);
const mute = (key: string): void =>
  void (world.state = edited(world.state, [{ kind: 'mute', mute: { key, untilUnixMs: 9e12, reason: '' } }]));

function allWell(): void {
  report(of('web'), [call('http://orders:80')]);
  report(of('orders', 'billing'), [call(DB)]);
}

function databaseStops(): void {
  report(of('orders', 'billing'), [call(DB, REFUSED)], [route('GET /a', { ...REFUSED, code: '500' })]);
  webFails();
}

function crash(nodeIds: string[], error: string): void {
  for (const nodeId of nodeIds)
    world.reports.takeExit(
      { ...world.members.get(nodeId)!, isAtStart: false, cause: 'exception', error },
      world.nowUnixMs,
    );
  world.set(nodeIds, 'DOWN', crashed({ kind: 'exception', error }));
}

beforeEach(() => {
  world = new World();
  for (const service of ['web', 'orders', 'billing'])
    for (const host of ['h1', 'h2']) world.add(service, 1, { zone: 'default', tags: { host, version: '1' } });
  allWell();
  world.run(20);
});

describe('one cause', () => {
  test('a database that stops is one message, also across leaders whose clocks differ', () => {
    databaseStops();
    for (const skewMs of [-40_000, 90_000]) {
      world.run(10);
      world.nowUnixMs += skewMs;
      world.elect();
    }
    allWell();
    world.run(70);
    expect(world.sent).toEqual(['opened dependency/db:5432', 'closed dependency/db:5432']);
    expect(webhookBody(world.messages[0]!.notifications, sender).data.text.split('\n')).toEqual([
      '🔴 Critical: PostgreSQL at db:5432 refuses connections',
      'Impact: Most requests are failing for GET /a in orders.',
      'Affected: orders and billing (each: some requests failing); web via orders (some requests failing).',
      'What to do: Check that the server at db:5432 is running and reachable.',
      'Details: 80 queries failed in billing and orders (4 of 4 calling members). Error: connect ECONNREFUSED 10.0.0.5:5432.',
      'Started at 22:13:36 UTC. Key: dependency/db:5432',
    ]);
    expect(world.state.closed[0]?.timeline?.map(({ kind }) => kind)).toEqual(['opened', 'affected', 'over']);
  });

  test('crashes whose last words name the database belong to it, and the return of those members sends nothing', () => {
    const all = of('orders', 'billing');
    crash(all, 'error: terminating connection due to administrator command');
    world.run(6);
    expect(titles()).toEqual(['PostgreSQL at db:5432 dropped its connections']);
    world.set(
      all,
      'JOINING',
      { kind: 'returned', after: 'DOWN' },
      { incarnation: 9, failedAtUnixMs: world.nowUnixMs - 6000 },
    );
    world.run(30);
    expect(titles()).toEqual(['orders and billing are recovering from the failure of PostgreSQL at db:5432']);
    world.set(all, 'HEALTHY');
    world.run(70);
    expect(world.sent).toEqual(['opened dependency/db:5432', 'closed dependency/db:5432']);
  });

  test('health scores that are still low after a long outage belong to that outage', () => {
    databaseStops();
    world.set(of('web'), 'DEGRADED', {
      kind: 'failing',
      fault: { kind: 'errors', share: 1, count: 20, windowMs: 3000 },
    });
    world.run(90);
    allWell();
    world.run(40);
    expect(world.sent).toEqual(['opened dependency/db:5432', 'reminder dependency/db:5432']);
    expect(world.messages[1]?.notifications).toMatchObject([{ decision: 'improvement' }]);
  });

  test('members that crashed on the database belong to its problem, and get their own if they stay down after it', () => {
    databaseStops();
    crash(of('billing'), REFUSED.error);
    world.run(420);
    expect(world.sent).toEqual(['opened dependency/db:5432']);
    allWell();
    world.run(25);
    expect(titles()).toEqual(['billing is down: 2 members crashed']);
  });

  test('crashes are one problem though a survivor has recent answers, and some report no calls', () => {
    const mailers = world.add('mailer', 2);
    for (const nodeIds of [['orders-1', ...of('billing')], mailers]) {
      crash(nodeIds, 'error: terminating connection due to administrator command');
      world.run(3);
    }
    expect([world.sent, titles()]).toEqual([
      ['opened dependency/db:5432'],
      ['PostgreSQL at db:5432 dropped its connections'],
    ]);
  });

  test('one lost connection does not blame a database that works', () => {
    crash(['orders-1'], 'Error: Connection terminated unexpectedly, at pg/client.js:1');
    world.run(10);
    expect(titles()).toEqual(['orders-1 crashed']);
  });

  test('a service that is killed is the cause, and its caller is affected', () => {
    world.set(of('orders'), 'DOWN', CRASH);
    report(
      of('web'),
      [call('http://orders:80', { code: 'ECONNREFUSED' })],
      [route('GET /', { error: 'TypeError: fetch failed' })],
    );
    world.run(30);
    expect([world.sent, paths()]).toEqual([['opened service/orders'], ['web < service/orders']]);
  });

  test('a suspect member whose callers suffer is the cause, unless it answers again soon', () => {
    report(
      of('web'),
      [call('http://orders:80', { class: 'timeout', code: 'timeout' })],
      [route('GET /', { code: '504' })],
    );
    world.set('orders-1', 'SUSPECT');
    world.run(6);
    expect(titles()).toEqual([]);
    world.run(6);
    expect(titles()).toEqual(['orders-1 may be down']);
  });

  test('a wait is traced along calls that have not failed yet', () => {
    const calls = [{ ...call(DB), overdue: 15, slow: 20 }];
    world.report(of('orders'), { results: { count: 0, failed: 0, calls, waiting: [{ route: 'POST /orders' }] } });
    report(of('web'), [{ ...call('http://orders:80'), slow: 30 }], [route('GET /', { code: 'hung' })]);
    world.run(10);
    expect(world.open).toMatchObject([
      {
        cause: { kind: 'connection' },
        affected: [
          { effect: 'POST /orders blocked' },
          { name: 'web', through: 'service/orders', effect: expect.stringMatching(/requests hanging$/) },
        ],
      },
    ]);
  });

  test.each([
    ['check/database', false],
    ['service/pg', true],
  ])('a check that fails in several services is %s', (key, isChecked) => {
    const checked = { source: 'file', checks: [{ name: 'tcp', url: 'tcp://db:5432', everyMs: 1 }] };
    if (isChecked) world.set(world.add('pg', 1, { checked }), 'DOWN', CRASH);
    report(of('orders', 'billing'), []);
    failCheck(of('orders', 'billing'), 'database', 'timed out');
    webFails();
    world.run(90);
    expect([world.sent, world.open[0]?.severity, paths()]).toEqual([
      [`opened ${key}`],
      'critical',
      [`orders < ${key}`, `billing < ${key}`, 'web < service/orders'],
    ]);
  });

  test('members that share a host get one problem of that host, whether they are lost or cannot call', () => {
    report(['web-1', 'orders-1', 'billing-1'], [call(DB, REFUSED)]);
    world.run(10);
    expect(titles()).toEqual(['All 3 members of host h1 are failing']);
    world.set(['web-1', 'orders-1', 'billing-1'], 'DOWN', CRASH);
    world.run(10);
    expect(titles()).toEqual(['All 3 members of host h1 are down']);
  });

  test('the suspects of a host are not said to be down', () => {
    world.set('web-1', 'DOWN', CRASH);
    world.set(['orders-1', 'billing-1'], 'SUSPECT');
    world.run(10);
    expect(titles()).toEqual(['All 3 members of host h1 are down or suspected']);
    world.set('web-1', 'HEALTHY');
    world.run(1);
    expect(titles()).toEqual(['2 of 3 members of host h1 may be down']);
  });

  test.each([
    [0, 'orders reports no requests, so its side is not known.'],
    [9, 'orders reports no such failures.'],
  ])('the cause depends on whether the target counts requests (%i a second): %s', (rate, sentence) => {
    report(of('web'), [call('http://orders:80', { code: 'ECONNREFUSED' })]);
    for (let second = 0; second < 10; second++) {
      world.report(of('orders'), { results: { count: rate * second, failed: 0 } });
      world.run(1);
    }
    expect(world.open[0]?.reason).toContain(sentence);
  });

  test('failing routes are not blamed on one service while their member waits for two', () => {
    const hanging = (to: string): CallReport => ({ ...call(to), overdue: 15, slow: 20 });
    report(of('orders', 'billing'), [hanging(DB)]);
    const calls = ['http://orders:80', 'http://billing:80'].map(hanging);
    world.report(of('web'), { results: { count: 0, failed: 0, calls, waiting: [{ route: 'GET /bills' }] } });
    world.run(10);
    expect(world.open[0]?.affected?.at(-1)).toMatchObject({ name: 'web', effect: 'some requests blocked' });
  });

  test('no message names the zone of members that have none', () => {
    world.add('gateway', 1);
    world.set(of('orders', 'billing'), 'DOWN', CRASH);
    world.run(10);
    expect(world.sent).toHaveLength(1);
    expect(webhookBody(world.messages[0]!.notifications, sender).data.text).not.toMatch(/zone|default/);
  });

  test('a Kafka that coordinators and members lose is one problem, which names the readers of the topic', () => {
    const bus = { detail: 'refused', sinceUnixMs: world.nowUnixMs, wasUp: true, isKafka: true };
    world.facts = { ...world.facts, bus, groups: [groupIn('unknown', { topics: ['paid'] })] };
    report(of('orders'), [call('kafka://k1:9092', { code: 'ECONNREFUSED', topic: 'paid' })]);
    report(of('billing'), [call('kafka://k2:9092', { code: 'ECONNREFUSED' })]);
    world.run(40);
    world.facts = { ...world.facts, bus: null };
    world.run(10);
    expect([world.sent, titles()]).toEqual([['opened cluster/bus'], ['Kafka at k1:9092 refuses connections']]);
    expect(paths()).toContain('group orders < cluster/bus');
  });

  test('unanswered requests over Kafka are blamed on the service that should answer', () => {
    const asking = groupIn('idle', { group: 'web', topics: ['bill.reply'], members: ['web-1'] });
    for (const members of [['billing-1'], []]) {
      world.facts = { ...world.facts, groups: [asking, groupIn('idle', { topics: ['bill'], members })] };
      world.run(1);
    }
    world.set(of('billing'), 'DOWN', CRASH);
    report(of('web'), [], [route('GET /', { class: 'timeout', code: 'hung' })]);
    world.run(30);
    expect([world.sent, paths()]).toEqual([['opened service/billing'], ['web < service/billing']]);
  });

  test('members that stay down after crashing on the database are reported, although its other callers are idle', () => {
    report(of('orders'), [{ ...call(DB), n: 0 }]);
    crash(of('billing'), REFUSED.error);
    world.run(120);
    expect(titles()).toContain('billing is down: 2 members crashed');
  });

  test('services that fail in a cycle are one problem without a cause', () => {
    webFails();
    report(of('orders'), [call('http://web:80', {})], [route('GET /a', { code: '502' })]);
    world.run(30);
    expect(world.open).toMatchObject([
      { title: 'orders and web are failing on calls to each other', cause: { kind: 'unknown' } },
    ]);
  });
});

describe('two causes', () => {
  test.each([
    [REFUSED.error, 1],
    [BUG.error, 2],
  ])('a group that is stuck on "%s" while the database is down makes %i problems', (error, count) => {
    databaseStops();
    const at = { group: 'orders', topic: 'orders', partition: 0, stillMs: 9000, waiting: 0, offset: 4 };
    const reasonFacts = { kind: 'failing', ...at, count: 9, error } as const;
    const reasons = [{ nodeId: 'billing-1', reason: '', reasonFacts }];
    world.facts = { ...world.facts, groups: [groupIn('stuck', { reasons })] };
    world.run(10);
    expect(world.open).toHaveLength(count);
  });

  test('a record that always fails is one problem, also while its consumer restarts', () => {
    const reasons = [{ nodeId: 'billing-1', reason: `offset 4 has failed 9 times: ${BUG.error}` }];
    world.facts = { ...world.facts, groups: [groupIn('stuck', { reasons, members: of('billing') })] };
    report(['billing-1'], [call(DB)], [route('handler Mail.send', { ...BUG, streakMs: 60_000 })]);
    world.set(
      'billing-1',
      'DEGRADED',
      { kind: 'text', text: '' },
      {
        failing: { cause: 'errors', detail: 'it failed', isTotal: true, isOut: false, sinceUnixMs: world.nowUnixMs },
      },
    );
    world.run(10);
    world.facts = { ...world.facts, groups: [groupIn('flowing', { lagSeconds: 30, members: ['billing-2'] })] };
    world.run(10);
    expect(world.open.map(({ kind }) => kind)).toEqual(['stuck']);
    allWell();
    world.facts = { ...world.facts, groups: [groupIn('idle', { members: of('billing') })] };
    world.run(45);
    expect(world.open).toEqual([]);
  });

  test('checks of one name that fail in different ways stay apart', () => {
    failCheck(of('orders'), 'db', 'refused');
    failCheck(of('billing'), 'db', 'wrong password');
    world.run(1);
    expect(world.open).toHaveLength(2);
  });

  test('a bug and a crash are reported separately in services that also suffer from the database', () => {
    databaseStops();
    world.run(10);
    report(of('billing'), [call(DB, REFUSED)], [route('GET /a', { error: REFUSED.error }), route('POST /pay', BUG)]);
    world.set('web-1', 'DOWN', CRASH);
    world.run(1);
    expect(titles()).toEqual([
      'PostgreSQL at db:5432 refuses connections',
      'billing: POST /pay returns 500',
      'web-1 crashed',
    ]);
  });

  test('a crash on a bug is reported at once, although another member quotes a lost connection', () => {
    databaseStops();
    world.run(10);
    crash(['web-1'], BUG.error);
    failCheck(['web-2'], 'search', 'socket hang up');
    world.run(1);
    expect(titles()).toContainEqual(expect.stringContaining('web-1 crashed'));
    expect(world.open.filter((problem) => 'error' in problem)).toEqual([]);
  });

  test('a symptom that outlives its cause is reported before the cause closes', () => {
    databaseStops();
    world.run(30);
    allWell();
    report(of('web'), [call('http://orders:80')], [route('GET /', { code: '502' })]);
    world.run(90);
    expect(world.sent).toEqual(['opened dependency/db:5432', 'opened service/web', 'closed dependency/db:5432']);
  });

  test.each([
    [call('redis://db:5432', { code: 'ENOTFOUND', failed: 1e9 }), call('http://web:80', { failed: 1e9 })],
    [
      { ...call(DB), n: 1e9 },
      { ...call('http://web:80'), n: 1e9 },
    ],
  ])('an agent that lies about its calls hides and renames nothing (%#)', (...calls) => {
    report(world.add('liar', 1), calls, [route('GET /', { code: '502' })]);
    databaseStops();
    report(of('web'), [], [route('POST /pay', BUG)]);
    world.run(30);
    expect(titles().filter((title) => !title.includes('liar'))).toEqual([
      'PostgreSQL at db:5432 refuses connections',
      'web: POST /pay returns 500',
    ]);
  });
});

describe('messages', () => {
  const alertsOf = (at: number) =>
    alertsBody(world.messages.at(at)!.notifications, [], sender) as {
      labels: Record<string, string>;
      endsAt: string;
    }[];

  test('Alertmanager gets an alert for each affected service that is not muted, and their end', () => {
    mute('service/billing');
    databaseStops();
    world.run(30);
    allWell();
    world.run(40);
    const labels = alertsOf(0).map((alert) => alert.labels);
    expect(labels).toMatchObject([
      { problem: 'dependency/db:5432' },
      { service: 'orders' },
      { problem: 'service/web', service: 'web', cause: 'dependency/db:5432' },
    ]);
    expect(
      alertsOf(-1)
        .filter(({ endsAt }) => Date.parse(endsAt) < sender.nowUnixMs)
        .map((alert) => alert.labels),
    ).toEqual(labels);
    expect(
      JSON.stringify(webhookBody(world.messages[0]!.notifications, { ...sender, hasReasons: false })),
    ).not.toContain('10.0.0.5');
  });

  test('a muted cause is sent once if it harms a service that is not muted', () => {
    mute('service/orders');
    report(of('orders'), [], [route('GET /a', BUG)]);
    world.run(20);
    expect(world.sent).toEqual([]);
    webFails();
    world.run(10);
    world.set(of('orders'), 'DOWN', CRASH);
    world.run(70);
    expect(world.sent).toEqual(['opened service/orders']);
  });

  test('mutes of services also hold for a check that fails in all of them', () => {
    for (const key of ['service/orders', 'service/billing']) mute(key);
    failCheck(of('orders', 'billing'), 'disk');
    world.run(10);
    expect([world.open.length, world.sent]).toEqual([1, []]);
  });

  test('two further crashes cause another message', () => {
    const [first, , ...more] = world.add('api', 4);
    for (const nodeIds of [first!, more]) {
      world.set(nodeIds, 'DOWN', CRASH);
      world.run(12);
    }
    expect(world.sent).toEqual(['opened service/api', 'worsened service/api']);
  });

  test('a check that fails for 8 s in every 50 is one problem', () => {
    for (let round = 0; round < 4; round++) {
      failCheck(['web-1'], 'disk');
      world.run(8);
      world.set('web-1', 'HEALTHY', undefined, { failing: undefined });
      world.run(42);
    }
    world.run(60);
    expect([world.sent, world.state.closed[0]?.returns?.count]).toEqual([
      ['opened service/web', 'closed service/web'],
      3,
    ]);
  });

  test('the heap warning of a new version names that version, and orders no rollback', () => {
    const fresh = world.add('billing', 1, { tags: { version: '2' } });
    for (let seq = 1; seq <= 5; seq++) {
      world.report(fresh, { seq, nearLimits: [{ resource: 'heap', used: 90, limit: 100 }] });
      world.run(1);
    }
    expect(titles()).toEqual(['billing-3 is running out of heap memory on the new version 2']);
    expect(world.open[0]?.advice).toMatch(/^Restart billing-3/);
  });

  test('a version that fails 2 % of its requests is blamed, until it is rolled back', () => {
    const fresh = world.add('billing', 2, { tags: { version: '2' } });
    for (let seq = 1; seq <= 70; seq++) {
      const routes = [{ ...route('POST /pay', { ...BUG, failed: 10, streak: 0 }), n: 200, total: seq }];
      world.report(fresh, { seq, results: { count: 50 * seq, failed: seq, routes } });
      world.report(of('billing'), { results: { count: 50 * seq, failed: 0 } });
      world.run(1);
    }
    expect(world.open).toMatchObject([
      {
        title: 'billing: POST /pay is failing more often on the new version 2',
        reason: expect.stringMatching(
          /^TypeError: no rate, at tax.ts:41. Since its rollout 69 s ago, \d+ of [\d,]+ requests failed there on its 2 members, against none of [\d,]+ on 1\.$/,
        ),
        timeline: [{ text: 'Version 2 of billing began to replace 1' }, { kind: 'opened' }],
      },
    ]);
    world.set(fresh, 'LEFT');
    world.run(1);
    expect(world.open).toEqual([]);
  });
});
