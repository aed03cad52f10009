/**
 * Tests what a receiver is sent after a partial repair, after a relapse, and when a second fault follows the first.
 *
 * @slow
 */
import type { CallReport, Failures } from '@muster/contracts';
import { alertsBody } from '../src/notify/alertmanager.js';
import { webhookBody } from '../src/notify/webhook.js';
import { identityOf } from '../src/notify/log-entry.js';
import { dueNotifications } from '../src/notify/notifications.js';
import { pagerDutyEvents } from '../src/notify/pagerduty.js';
import { ReceiverLog } from '../src/notify/receiver-log.js';
import { type Sender, textOf } from '../src/notify/text.js';
import { withSilences } from '../src/silences/matching.js';
import { edited } from '../src/state/problem-state.js';
import { CRASH, SETTINGS, World } from '../testing/world.js';

const DATABASE = 'postgres://db:5432';
const REFUSED = { code: 'ECONNREFUSED', class: 'connect' };
const READ_ONLY = { code: '25006', class: 'remote' };
const DISK_FULL = { code: '53100', class: 'remote' };

let world: World;
beforeEach(() => {
  world = new World();
  world.add('shop', 2);
  world.run(5);
});

const senderAt = (nowUnixMs: number): Sender => ({
  cluster: 'test',
  pageUrl: null,
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs,
  formatTime: (unixMs) => new Date(unixMs).toISOString(),
});

const listHeadings = () =>
  world.messages.map(
    ({ notifications, atUnixMs }) => /\] \S+ (.*?): /.exec(textOf(notifications, senderAt(atUnixMs)))?.[1],
  );

/** Lists the PagerDuty events, with one line for each message. Alerts are numbered in the order of their first event. */
function listPagerDutyEvents(): string[] {
  const alerts: string[] = [];
  return world.messages.map(({ notifications, atUnixMs }) =>
    notifications
      .flatMap((notification) => pagerDutyEvents(notification, senderAt(atUnixMs)))
      .map(({ alert, event_action }) => {
        if (!alerts.includes(alert)) alerts.push(alert);
        return `${event_action} ${alerts.indexOf(alert) + 1}`;
      })
      .join(', '),
  );
}

function listAlerts(): string[] {
  return world.messages.map(({ notifications, atUnixMs }) =>
    (alertsBody(notifications, [], senderAt(atUnixMs)) as { labels: Record<string, string>; endsAt: string }[])
      .map(({ labels, endsAt }) =>
        [Date.parse(endsAt) > atUnixMs ? 'fires' : 'ends', labels['severity'], labels['page']]
          .filter(Boolean)
          .join(' '),
      )
      .join(', '),
  );
}

function crashBoth(seconds: number): void {
  world.set(['shop-1', 'shop-2'], 'DOWN', CRASH);
  world.run(seconds);
}

function restartOne(seconds: number): void {
  world.set('shop-1', 'HEALTHY');
  world.run(seconds);
}

function failCalls(error: Partial<Failures>, seconds: number): void {
  const failures = { failed: 40, streak: 40, streakMs: 8000, lastMs: 0, code: '', ...error };
  const calls: CallReport[] = [{ to: DATABASE, n: 40, ms: 2, failures }];
  const routes = [{ route: 'POST /orders', n: 40, failures: { ...failures, via: DATABASE } }];
  world.report(['shop-1', 'shop-2'], { results: { count: 0, failed: 0, calls, routes } });
  world.run(seconds);
}

describe('an outage that returns after a partial repair', () => {
  beforeEach(() => {
    crashBoth(60);
    restartOne(120);
    crashBoth(10);
  });

  test('an outage that returns after a partial repair is sent as an improvement, and then as critical again', () => {
    expect(listHeadings()).toEqual(['Critical', 'Warning (no longer critical)', 'Critical (again)']);
  });

  test('an outage that returns after a partial repair uses only released changes at a webhook, and gives each message an id of its own', () => {
    const bodies = world.messages.map(({ notifications, atUnixMs }) => webhookBody(notifications, senderAt(atUnixMs)));
    expect(bodies.map(({ data }) => data.problems.map(({ change, improved }) => [change, improved]))).toEqual([
      [['opened', undefined]],
      [['reminder', true]],
      [['worsened', undefined]],
    ]);
    expect(JSON.stringify(bodies)).not.toMatch(/conditions|culprit|otherFaults|peak/);
    expect(new Set(world.messages.map(({ notifications }) => identityOf(notifications))).size).toBe(3);
  });

  test('an outage that returns after a partial repair resolves the first page at PagerDuty, and triggers another alert', () => {
    expect(listPagerDutyEvents()).toEqual(['trigger 1', 'resolve 1', 'trigger 2, resolve 3']);
  });

  test('an outage that returns after a partial repair fires an alert with new labels at Alertmanager', () => {
    expect(listAlerts()).toEqual(['fires critical', 'ends critical, fires warning', 'ends warning, fires critical 1']);
  });
});

test('an improvement that does not last is not sent, and its page stays open', () => {
  crashBoth(60);
  restartOne(20);
  crashBoth(60);
  expect(world.sent).toEqual(['opened service/shop']);
});

test('an acknowledgement announces no improvement that has not lasted yet', () => {
  crashBoth(60);
  restartOne(10);
  world.silence({ kind: 'acknowledged', key: 'service/shop', by: 'ada' }, world.nowUnixMs);
  world.run(2);
  expect(world.messages[1]?.notifications).toMatchObject([{ change: 'reminder', problem: { severity: 'critical' } }]);
});

test('a new leader pages for a relapse', () => {
  crashBoth(60);
  restartOne(120);
  world.elect();
  world.run(30);
  crashBoth(10);
  expect(listHeadings()).toEqual(['Critical', 'Warning (no longer critical)', 'Critical (again)']);
});

test('a relapse ends the acknowledgement of the first outage', () => {
  crashBoth(60);
  world.silence({ kind: 'acknowledged', key: 'service/shop', by: 'ada' }, world.nowUnixMs);
  restartOne(120);
  crashBoth(10);
  expect(listHeadings().at(-1)).toBe('Critical (again)');
  expect(listPagerDutyEvents().at(-1)).not.toContain('acknowledge');
});

describe('an acknowledged outage that has returned once before', () => {
  const acknowledge = () => world.silence({ kind: 'acknowledged', key: 'service/shop', by: 'ada' }, world.nowUnixMs);
  const repair = (nodeIds: string[], seconds: number): void => {
    world.set(nodeIds, 'HEALTHY');
    world.run(seconds);
  };

  test.each([
    ['full', ['shop-1', 'shop-2']],
    ['partial', ['shop-1']],
  ])(
    'an acknowledged outage that has returned before pages when it returns after a %s repair whose good news is still held back',
    (_, nodeIds) => {
      crashBoth(40);
      repair(nodeIds, 70);
      crashBoth(20);
      acknowledge();
      world.run(5);
      repair(nodeIds, 60);
      expect(listHeadings().at(-1)).toBe('Acknowledged by ada');
      crashBoth(10);
      expect(listHeadings().slice(-2)).toEqual(['Acknowledged by ada', 'Critical (again)']);
      expect(listPagerDutyEvents().at(-1)).toMatch(/^trigger \d, resolve \d$/);
    },
  );

  test('an acknowledged outage that has returned before stops paging once it is acknowledged as flapping', () => {
    for (let round = 0; round < 12; round++) {
      crashBoth(20);
      acknowledge();
      world.run(5);
      repair(['shop-1'], 60);
    }
    expect(listHeadings().filter((heading) => heading?.startsWith('Critical')).length).toBeLessThanOrEqual(4);
  });
});

describe('a bug on a route', () => {
  const failing = (route: string, at: string) => ({
    route,
    n: 20,
    failures: {
      failed: 20,
      streak: 20,
      streakMs: 9000,
      lastMs: 0,
      code: '500',
      via: '',
      class: 'bug',
      error: 'TypeError',
      at,
    },
  });
  const totals = { count: 0, failed: 0 };
  /** Makes each member serve ten requests a second. All these requests fail while any route is failing. */
  const report = (routes: ReturnType<typeof failing>[], seconds: number): void => {
    for (let second = 0; second < seconds; second++) {
      Object.assign(totals, { count: totals.count + 10, failed: totals.failed + (routes.length > 0 ? 10 : 0) });
      world.report(['shop-1', 'shop-2'], { results: { ...totals, routes } });
      world.run(1);
    }
  };

  test('a bug on a route is not sent again when it is repaired, and only the totals still hold its failures', () => {
    report([failing('GET /a', 'a (a.js:1)')], 100);
    report([], 60);
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  });

  test('a bug on a route is not called repaired when another one takes its place', () => {
    report([failing('GET /a', 'a (a.js:1)'), failing('GET /b', 'b (b.js:1)')], 70);
    report([failing('GET /a', 'b (b.js:1)'), failing('GET /b', 'b (b.js:1)')], 70);
    expect(listHeadings()).toEqual(['Critical', 'Critical (updated)']);
  });

  test('a bug on a route is named in the page, although the title names an older one', () => {
    report([failing('GET /a', 'a (a.js:1)')], 70);
    report([failing('GET /a', 'a (a.js:1)'), failing('GET /b', 'b (b.js:1)')], 10);
    const {
      notifications: [page],
      atUnixMs,
    } = world.messages.at(-1)!;
    expect(listHeadings().at(-1)).toBe('Critical (new cause)');
    expect(pagerDutyEvents(page!, senderAt(atUnixMs))[0]?.payload).toMatchObject({
      summary: 'shop: GET /a returns 500. New: shop: GET /b returns 500.',
    });
  });
});

test.each([20, 45, 100, 200])('an outage that flaps for an hour, with pauses of %i s, sends few messages', (pause) => {
  for (let seconds = 0; seconds < 3600; seconds += 40 + pause) {
    crashBoth(40);
    restartOne(pause);
  }
  expect(world.messages.length).toBeLessThanOrEqual(3);
  expect(listHeadings().at(-1)).toMatch(/^Critical/);
});

describe('a database that stops refusing connections', () => {
  test.each([
    ['is read-only', READ_ONLY, 'read-only'],
    ['has a full disk', DISK_FULL, 'server-disk-full'],
  ])('a database that stops refusing connections and %s pages again', (_, error, faultKind) => {
    failCalls(REFUSED, 60);
    failCalls(error, 20);
    expect(world.messages.map(({ notifications }) => notifications[0]?.problem)).toMatchObject([
      { fault: 'unavailable', faultKind: 'unreachable' },
      { fault: 'unavailable', faultKind },
    ]);
    expect(listPagerDutyEvents()).toEqual(['trigger 1', 'trigger 2, resolve 1']);
  });

  test('a database that turns read-only is not called acknowledged by a message that leaves before the next tick', () => {
    failCalls(REFUSED, 60);
    world.silence({ kind: 'acknowledged', key: 'dependency/db:5432', by: 'ada' }, world.nowUnixMs);
    failCalls(READ_ONLY, 15);
    const nowUnixMs = world.nowUnixMs + 1000;
    const due = dueNotifications(withSilences(world.current, nowUnixMs), 'r', { ...SETTINGS, nowUnixMs });
    expect(due.map(({ decision, problem }) => [decision, problem.acknowledged])).toEqual([['new-fault', undefined]]);
  });

  test('each further fault of a database pages while the answers of PagerDuty are lost, and every page is resolved', () => {
    world.isReceiverUp = false;
    const attempts: string[][] = [];
    for (const error of [REFUSED, REFUSED, READ_ONLY, READ_ONLY, DISK_FULL]) {
      failCalls(error, 40);
      const { current, nowUnixMs } = world;
      const notifications = dueNotifications(current, 'r', { ...SETTINGS, nowUnixMs });
      const edits = new ReceiverLog(current, 'r', ['']).beforeSending({ notifications, recipients: [''] }, nowUnixMs);
      world.state = edited(world.state, edits);
      const events = pagerDutyEvents(notifications[0]!, senderAt(nowUnixMs));
      attempts.push([
        identityOf(notifications),
        ...events.map(({ alert, event_action }) => `${event_action} ${alert.split(',')[4] ?? 0}`),
      ]);
    }
    expect(attempts.map(([, ...events]) => events.join(', '))).toEqual([
      'trigger 0',
      'trigger 0',
      'trigger 1, resolve 0',
      'trigger 1, resolve 0',
      'trigger 2, resolve 1, resolve 0',
    ]);
    expect(new Set(attempts.map(([identity]) => identity)).size).toBe(3);
  });

  test('a database that is read-only for the few seconds of a failover causes no further message', () => {
    failCalls(REFUSED, 60);
    failCalls(READ_ONLY, 8);
    failCalls(REFUSED, 60);
    expect(world.sent).toEqual(['opened dependency/db:5432']);
  });
});

describe('a problem that release 1.3 has sent', () => {
  /** Release 1.3 drops the fields that it does not know whenever it writes a problem or an entry of the log. */
  function storeAsRelease13(): void {
    const { open, told } = world.state;
    world.state = {
      ...world.state,
      open: open.map(({ conditions: _a, culprit: _b, otherFaults: _c, faultKind: _d, ...problem }) => problem),
      told: told.map(({ verdict: _verdict, ...entry }) => entry),
    };
    world.elect();
  }

  test('a problem that release 1.3 has sent is not sent again, however often the releases take turns as leader', () => {
    failCalls(REFUSED, 60);
    for (const seconds of [2, 10, 120, 120]) {
      storeAsRelease13();
      world.run(seconds);
    }
    expect(world.sent).toEqual(['opened dependency/db:5432']);
  });

  test('a problem that release 1.3 has sent pages for another fault after the upgrade, and resolves the alert that release 1.3 has triggered', () => {
    failCalls(REFUSED, 60);
    storeAsRelease13();
    world.run(30);
    failCalls(READ_ONLY, 20);
    expect(listPagerDutyEvents()).toEqual(['trigger 1', 'trigger 2, resolve 1']);
  });

  test('a problem that release 1.3 has sent is sent as improved if its page stayed open after a partial repair', () => {
    crashBoth(60);
    restartOne(5);
    storeAsRelease13();
    world.run(120);
    expect(listHeadings()).toEqual(['Critical', 'Warning (no longer critical)']);
  });
});
