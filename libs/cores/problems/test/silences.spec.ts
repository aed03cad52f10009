/**
 * Tests what is sent under each kind of silence, in a fleet where `shop` and `billing` share a database.
 *
 * @slow
 */
import type { CallReport, RouteReport, SilenceRequest, SilenceResult } from '@muster/contracts';
import {
  alertsBody,
  edited,
  endSilence,
  erasure,
  identityOf,
  listed,
  listedSilences,
  pagerDutyEvents,
  problemHistory,
  slackBody,
  textOf,
  withSilences,
} from '../src/index.js';
import { CRASH, World } from '../testing/world.js';

const [SHOP, DB] = ['service/shop', 'dependency/db:5432'];
const [OPENED, WORSENED, REMINDER, CLOSED] = ['opened', 'worsened', 'reminder', 'closed'];
const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];
const bug = (name: string, failed = 16): RouteReport => ({
  route: `GET /${name}`,
  n: Math.min(1000, 4.5 * failed),
  failures: {
    failed,
    streak: 0,
    streakMs: 0,
    lastMs: 0,
    code: '500',
    via: '',
    class: 'bug',
    error: 'TypeError: x',
    at: `${name}.ts:7`,
  },
});
const REFUSED = { failed: 20, streak: 20, streakMs: 5000, lastMs: 0, code: 'ECONNREFUSED' };
const sender = {
  cluster: 'muster',
  pageUrl: null,
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs: 2e12,
  formatTime: (ms: number) => new Date(ms).toISOString(),
};

let world: World;
let totals: { count: number; failed: number };
beforeEach(() => {
  world = new World();
  totals = { count: 0, failed: 0 };
  for (const service of ['shop', 'billing']) world.add(service, 1);
  report([], 15);
});

function report(routes: RouteReport[], seconds = 70, calls: CallReport[] = [], nodeIds = ['shop-1']): void {
  const failed = routes.reduce((sum, { failures }) => sum + (failures?.failed ?? 0), 0);
  for (let second = 0; second < seconds; second++) {
    totals = { count: totals.count + 1000, failed: totals.failed + failed };
    world.report(nodeIds, { results: { ...totals, routes, calls } });
    world.run(1);
  }
}

function database(state: 'up' | 'down' | 'optional', seconds: number, to = 'postgres://db:5432'): void {
  const routes =
    state === 'down' ? [{ route: 'GET /a', n: 900, failures: { ...REFUSED, failed: 900, code: '500', via: to } }] : [];
  report(
    routes,
    seconds,
    [{ to, n: 20, ms: 1, ...(state !== 'up' && { failures: REFUSED }) }],
    ['shop-1', 'billing-1'],
  );
}

const silence = (request: SilenceRequest): SilenceResult => world.silence({ by: 'ada', ...request }, world.nowUnixMs);
const changes = (): string[] => world.messages.flatMap((message) => message.notifications.map(({ change }) => change));
const last = () => world.messages.at(-1)!.notifications;
const kinds = (): string[] => listedSilences(world.state, world.nowUnixMs).map(({ kind }) => kind);
const pagerActions = (): string[] => pagerDutyEvents(last()[0]!, sender).map((event) => event.event_action);
const past = () => problemHistory(world.state, { days: 30, limit: 10 }, world.nowUnixMs).problems;

function end({ silence: { id } }: SilenceResult): void {
  const outcome = endSilence(world.current, id, world.nowUnixMs);
  if ('edits' in outcome) world.state = edited(world.state, outcome.edits);
}

describe('an acknowledgement', () => {
  const request = { kind: 'acknowledged', key: SHOP, reason: '<!channel>\non it' } as const;
  let result: SilenceResult;
  beforeEach(() => {
    report([bug('export')]);
    result = silence(request);
    report([bug('export')], 2);
  });

  test('an acknowledgement reaches each kind of receiver once, as plain text', () => {
    silence(request);
    world.elect();
    report([bug('export')], 20);
    expect(changes()).toEqual([OPENED, REMINDER]);
    expect(slackBody(last(), sender)).toMatchObject({
      text: '👀 Acknowledged by ada: shop: GET /export returns 500\nNote: &lt;!channel&gt; on it\nStarted at 22:13:36 UTC. Key: service/shop',
    });
    expect(pagerActions()).toEqual(['acknowledge']);
    expect(JSON.stringify(alertsBody(last(), [], sender))).toContain('Acknowledged by ada');
  });

  test('an acknowledgement stops the reminders of its problem only', () => {
    world.set(world.add('mail', 1), 'DOWN', CRASH);
    world.set(world.add('web', 1), 'DOWN', CRASH);
    report([]);
    silence({ kind: 'acknowledged', key: 'service/mail' });
    world.run(5 * 3600, 600);
    expect(world.sent.slice(-2)).toEqual(['reminder service/mail', 'reminder service/web']);
  });

  test('an acknowledgement ends when the problem closes, and stays in the history', () => {
    report([]);
    expect([changes(), kinds()]).toEqual([[OPENED, REMINDER, CLOSED], ['recurring']]);
    expect(past()).toMatchObject([{ key: SHOP, wasSent: true, acknowledgedBy: 'ada' }]);
  });

  test('an acknowledgement ends when the problem worsens, and PagerDuty gets a new alert', () => {
    report([bug('export'), bug('cart')]);
    expect([changes(), kinds()]).toEqual([[OPENED, REMINDER, WORSENED], []]);
    expect(textOf(last(), sender)).toContain('It is no longer acknowledged.');
    expect(pagerActions()).toEqual(['resolve', 'trigger']);
  });

  test('an acknowledgement is taken over and taken back, each in a message with its own id', () => {
    silence({ ...request, by: 'bob' });
    report([bug('export')], 2);
    end(result);
    report([bug('export')], 5);
    expect(changes()).toEqual([OPENED, REMINDER, REMINDER, REMINDER]);
    expect(new Set(world.messages.map((message) => identityOf(message.notifications))).size).toBe(4);
  });
});

test('an update under the title of an expected symptom says what is new', () => {
  report([bug('export', 900)]);
  silence({ kind: 'expected', key: SHOP });
  report([bug('export', 900), bug('cart', 600)], 120);
  expect(textOf(last(), sender)).toContain('shop: GET /export returns 500\nNew: shop: GET /cart returns 500.');
});

describe('an expected symptom', () => {
  beforeEach(() => {
    report([bug('export')]);
    silence({ kind: 'expected', key: SHOP });
    report([]);
    world.messages.length = 0;
  });

  test('an expected symptom is not sent when it returns, however long it lasts', () => {
    report([bug('export')], 500);
    report([], 400);
    expect([changes(), past()[0]]).toMatchObject([[], { wasSent: false, silencedAs: 'expected' }]);
  });

  test('an expected symptom hides no other symptom, and outlives it', () => {
    report([bug('export')]);
    report([bug('export'), bug('cart', 900)]);
    expect(changes()).toEqual([OPENED]);
    expect(kinds()).toContain('expected');
    expect(() => silence({ kind: 'expected', key: SHOP })).toThrow(/several symptoms: .*GET \/cart/);
  });

  test('an expected symptom hides no other route that throws at the same line, unless that is expected too', () => {
    const cart = { ...bug('export'), route: 'GET /cart' };
    report([bug('export'), cart]);
    expect([changes(), kinds()]).toEqual([[OPENED], ['recurring']]);
    expect(textOf(last(), sender)).toContain('GET /cart');
    report([bug('export')]);
    silence({ kind: 'expected', key: SHOP });
    report([cart]);
    expect([changes(), kinds()]).toEqual([[OPENED], ['expected', 'recurring']]);
  });

  test('an expected symptom hides no crash', () => {
    world.set(world.add('shop', 1), 'DOWN', CRASH);
    report([bug('export')]);
    expect(changes()[0]).toBe(OPENED);
  });

  test('an expected symptom ends when it grows', () => {
    report([bug('export', 900)]);
    expect([changes(), kinds()]).toEqual([[OPENED], ['recurring']]);
  });

  test('an expected symptom that fails most requests still ends when all fail', () => {
    report([bug('export', 600)]);
    silence({ kind: 'expected', key: SHOP });
    report([bug('export', 600)]);
    expect(kinds()).toContain('expected');
    world.messages.length = 0;
    report([bug('export', 1000)]);
    expect([changes(), kinds()]).toEqual([[REMINDER], ['recurring']]);
  });

  test('an expected symptom is no mute', () => {
    expect([listed(world.state, world.nowUnixMs).mutes, world.state.mutes]).toEqual([[], []]);
    expect([world.state.silences.length, world.state.history.length]).toEqual([2, 1]);
  });

  test('an expected symptom loses its path in an erasure, as the history does', () => {
    expect(JSON.stringify(edited(world.state, erasure(world.state, SHOP, world.nowUnixMs).edits))).not.toContain(
      '/export',
    );
  });
});

test.each([
  ['a.example.com', 'optional', []],
  ['a.example.org', 'optional', [OPENED]],
  ['a.example.com', 'down', [OPENED]],
] as const)('under a pattern of hosts, %s (%s) sends %j', (host, state, sent) => {
  silence({ kind: 'expected', hosts: '*.Example.com' });
  database('up', 20, `postgres://${host}:5432`);
  database(state, 70, `postgres://${host}:5432`);
  expect([world.open.length, changes()]).toEqual([1, sent]);
});

test('a pattern ends when many more of its hosts fail', () => {
  silence({ kind: 'expected', hosts: 'db*' });
  const calls = [1, 2, 3, 4, 5].map((at) => ({ to: `postgres://db${at}:5432`, n: 20, ms: 1 }));
  report([], 20, calls, ['shop-1', 'billing-1']);
  report(
    [],
    70,
    calls.map((call) => ({ ...call, failures: REFUSED })),
    ['shop-1', 'billing-1'],
  );
  expect([kinds(), changes()[0]]).toEqual([[], OPENED]);
});

describe('maintenance', () => {
  const request = { kind: 'maintenance', key: DB, forMs: 60_000 } as const;
  beforeEach(() => database('up', 20));

  test('a maintenance covers the callers, also if the problem closes only after it', () => {
    const result = silence(request);
    database('down', 40);
    expect(world.open).toMatchObject([{ key: DB, severity: 'critical', affected: [{}, {}] }]);
    end(result);
    database('down', 10);
    database('up', 120);
    expect([changes(), kinds(), past()]).toMatchObject([[], [], [{ silencedAs: 'maintenance' }]]);
  });

  test.each([
    [0, [OPENED]],
    [20, [OPENED, REMINDER]],
  ])('a maintenance sends what is still broken afterwards, if that began %d s before it', (seconds, sent) => {
    database('down', seconds);
    silence(request);
    database('down', 89);
    expect(changes()).toEqual(sent.slice(0, -1));
    database('down', 80);
    expect(changes()).toEqual(sent);
    expect(textOf(last(), sender)).toContain('It is still open after the maintenance.');
  });

  test('a maintenance keeps its failures out of the problem of a chronic route, also when the calls are well again', () => {
    const to = 'postgres://db:5432';
    const hung = { ...REFUSED, failed: 984, code: 'hung', class: 'timeout', via: to };
    const routes = (more = {}) => [bug('export'), { route: 'GET /a', n: 984, failures: { ...hung, ...more } }];
    const mark = {
      cause: 'errors',
      detail: 'it failed',
      isTotal: true,
      isOut: true,
      sinceUnixMs: world.nowUnixMs,
    } as const;
    report([bug('export')], 120);
    silence({ kind: 'expected', key: SHOP });
    silence(request);
    report(routes(), 15, [{ to, n: 0, ms: 0, overdue: 200, slow: 200 }]);
    world.set('shop-1', 'DEGRADED', undefined, { failing: mark });
    report(routes(), 25, [{ to, n: 0, ms: 0, overdue: 200, slow: 200 }]);
    expect(world.open.find(({ key }) => key === SHOP)?.title).toBe('shop: GET /export returns 500');
    world.set('shop-1', 'HEALTHY', undefined, { failing: undefined });
    report(routes({ failed: 500, streak: 0, streakMs: 0, lastMs: 2000 }), 9, [{ to, n: 900, ms: 1 }]);
    report([bug('export')], 120, [{ to, n: 20, ms: 1 }]);
    expect(world.sent).toEqual([`opened ${SHOP}`]);
  });

  test('a maintenance does not put the mark of a member down to a route with a long streak of failures', () => {
    const to = 'postgres://db:5432';
    const failures = { ...bug('export', 2).failures, streak: 2000, streakMs: 3 * HOUR_MS };
    const chronic = { route: 'GET /export', n: 2, failures };
    const hung = {
      route: 'GET /a',
      n: 998,
      failures: { ...REFUSED, failed: 998, code: 'hung', class: 'timeout', via: to },
    };
    const impact = () => world.open.find(({ key }) => key === SHOP)?.impact;
    report([chronic], 120);
    silence(request);
    const failing = { cause: 'errors', detail: '', isTotal: true, isOut: true, sinceUnixMs: world.nowUnixMs } as const;
    world.set('shop-1', 'DEGRADED', undefined, { failing });
    report([chronic, hung], 25, [{ to, n: 0, ms: 0, overdue: 200, slow: 200 }]);
    expect(impact()).toBe('Most requests are failing for GET /export in shop.');
  });

  test('a maintenance of a service does not cover what that service depends on', () => {
    silence({ ...request, key: SHOP });
    database('down', 20);
    expect(world.sent).toEqual([`opened ${DB}`]);
  });

  test('a maintenance on a schedule covers its periods, and not the time between', () => {
    const { window } = silence({ ...request, schedule: { time: '03:00', timeZone: 'Europe/Berlin' } }).silence;
    const counts = [0, DAY_MS, 3 * DAY_MS, 3 * DAY_MS + HOUR_MS].map((afterMs) => {
      world.nowUnixMs = window!.fromUnixMs + afterMs;
      database('up', 15);
      database('down', 30);
      database('up', 90);
      return changes().length;
    });
    expect(counts).toEqual([0, 0, 0, 2]);
  });
});

describe('a recurring warning', () => {
  function recur(afterMs: number, routes = [bug('export')], seconds = 70): string[] {
    world.messages.length = 0;
    world.nowUnixMs += afterMs;
    report([], 15);
    report(routes, seconds);
    report([]);
    return changes();
  }
  beforeEach(() => void recur(0));

  test('a recurring warning is not sent while it returns within a week, and says why', () => {
    world.elect();
    expect([1, 7, 7, 8].map((days) => recur(days * DAY_MS).length)).toEqual([0, 0, 0, 2]);
    world.nowUnixMs += DAY_MS;
    report([bug('export')]);
    expect(withSilences(world.current, world.nowUnixMs).open).toMatchObject([{ silenced: { kind: 'recurring' } }]);
  });

  test.each([
    ['has a new symptom', [bug('export'), bug('cart')], 70],
    ['is critical', [bug('export', 900)], 70],
    ['loses a quarter of its route', [{ ...bug('export'), n: 60 }], 70],
    ['lasts clearly longer', [bug('export')], 400],
  ])('a recurring warning is sent if it %s', (_, routes, seconds) => {
    expect(recur(DAY_MS, routes, seconds)).toEqual([OPENED, CLOSED]);
  });

  test('a recurring warning cannot grow unnoticed in small steps', () => {
    expect([250, 450].map((seconds) => recur(DAY_MS, [bug('export')], seconds).length)).toEqual([0, 2]);
  });

  test('a recurring warning is sent if no receiver got it before', () => {
    world.isReceiverUp = false;
    recur(DAY_MS, [bug('cart')]);
    world.isReceiverUp = true;
    expect(recur(DAY_MS, [bug('cart')])).toEqual([OPENED, CLOSED]);
  });

  test('a recurring warning is never a crash or a critical problem', () => {
    expect([1, 2].map(() => recur(DAY_MS, [bug('cart', 900)]).length)).toEqual([2, 2]);
    world.add('mail', 2);
    for (const status of ['DOWN', 'HEALTHY', 'DOWN'] as const) {
      world.set('mail-1', status, CRASH);
      world.run(60);
    }
    expect(changes().slice(2)).toEqual([OPENED, CLOSED, OPENED]);
  });
});

const NIGHTLY = { kind: 'maintenance', key: DB, forMs: HOUR_MS, schedule: { time: '2:00', timeZone: 'UTC' } } as const;

test.each<[SilenceRequest, string]>([
  [{ kind: 'acknowledged', key: SHOP }, 'no problem of service/shop is open'],
  [{ kind: 'expected' }, 'give either key'],
  [{ kind: 'expected', hosts: 'https://a.example/' }, "'https://a.example/' is not a pattern"],
  [{ kind: 'expected', hosts: '*.*:443' }, 'would match every host'],
  [{ ...NIGHTLY, schedule: { time: '24:00', timeZone: 'UTC' } }, "'24:00' is not a time of day"],
  [{ ...NIGHTLY, schedule: { time: '2:00', timeZone: 'Berlin' } }, "'Berlin' is not a time zone"],
  [{ ...NIGHTLY, forMs: DAY_MS }, '22 hours at most'],
  [{ ...NIGHTLY, schedule: undefined, fromUnixMs: 5 }, 'over already'],
])('the request %j is refused: %s', (request, message) => {
  expect(() => silence(request)).toThrow(message);
});

test('at the limit, a silence can only be replaced', () => {
  for (let at = 0; at <= 100; at++) silence({ kind: 'expected', hosts: `host-${at % 100}` });
  expect(() => silence(NIGHTLY)).toThrow('100 silences');
});
