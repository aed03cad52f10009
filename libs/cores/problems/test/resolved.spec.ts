/**
 * Tests that good news is true: trouble that returns is sent again, and nothing is called over while it goes on.
 *
 * @slow
 */
import type { CallReport, Failures, RouteReport } from '@muster/contracts';
import type { TrackedProblem } from '../src/state/conditions.js';
import { isRepetition } from '../src/silences/recurring.js';
import { AnsweringWorld } from '../testing/answering-world.js';
import { CRASH, World } from '../testing/world.js';

const [OPENED, WORSENED, CLOSED] = ['opened', 'worsened', 'closed'];
const DAY_MS = 86_400_000;
const [VENDOR, REDIS] = ['http://vendor:80', 'redis://cache:6379'];
const BUG = { class: 'bug', error: 'TypeError: x', at: 'send (http.ts:7)', via: '' };

const listNotifications = ({ messages }: World) => messages.flatMap(({ notifications }) => notifications);
const listChanges = (world: World): string[] => listNotifications(world).map(({ change }) => change);

/** Returns a route on which 22% of the requests fail. That opens a problem, and is less than an outage. */
const failRoute = (route: string, more: Partial<Failures> = {}): RouteReport => ({
  route,
  n: 50,
  failures: { failed: 11, streak: 0, streakMs: 0, lastMs: 0, code: '500', ...BUG, ...more },
});

class Shop extends World {
  private totals = { count: 0, failed: 0 };

  constructor() {
    super();
    this.add('shop', 1);
    this.serve(15);
  }

  serve(seconds: number, routes: RouteReport[] = [], calls: CallReport[] = [], perSecond = 100): void {
    const failed = routes.reduce((sum, { failures }) => sum + failures.failed / 10, 0);
    for (let second = 0; second < seconds; second++) {
      this.totals = { count: this.totals.count + perSecond, failed: this.totals.failed + failed };
      this.report('shop-1', { results: { ...this.totals, routes, calls } });
      this.run(1);
    }
  }

  /** Plays a warning after a pause, and returns what is sent until it has been over for 70 s. */
  warn(pauseMs: number, route = failRoute('GET /a')): string[] {
    this.messages.length = 0;
    this.nowUnixMs += pauseMs;
    this.serve(15);
    this.serve(70, [route]);
    this.serve(70);
    return listChanges(this);
  }
}

describe('a warning that was resolved', () => {
  let shop: Shop;
  beforeEach(() => {
    shop = new Shop();
    shop.warn(0);
  });

  test.each([0, 20, 50])('is sent once more if it returns after %i minutes, and then stays open', (minutes) => {
    const sent = [1, 2, 3].flatMap(() => shop.warn(minutes * 60_000));
    expect(sent).toEqual([OPENED]);
    shop.nowUnixMs += 3_600_000;
    shop.serve(5);
    expect(listChanges(shop)).toEqual([CLOSED]);
  });

  test('stays silenced if it returns every night, also twice in one night', () => {
    expect([DAY_MS, DAY_MS, 600_000, DAY_MS].flatMap((pauseMs) => shop.warn(pauseMs))).toEqual([]);
  });

  test.each([
    ['on another route', failRoute('GET /b')],
    ['with another error', failRoute('GET /a', { error: 'RangeError: x' })],
  ])('is sent if it returns %s, and is then known too', (_, route) => {
    expect(shop.warn(DAY_MS, route)).toEqual([OPENED, CLOSED]);
    expect([...shop.warn(DAY_MS, route), ...shop.warn(DAY_MS)]).toEqual([]);
  });

  test('stays silenced by what release 1.4 has stored', () => {
    const stored: unknown = JSON.parse(JSON.stringify(shop.state), (key, value: unknown) =>
      ['failureIds', 'resolvedAtUnixMs', 'lostShare'].includes(key) ? undefined : value,
    );
    shop.state = stored as Shop['state'];
    expect(shop.warn(DAY_MS)).toEqual([]);
    expect(shop.warn(DAY_MS, failRoute('GET /b'))).toEqual([OPENED, CLOSED]);
  });

  test.each<[string, Partial<TrackedProblem>, boolean]>([
    ['a fifth of a series', { lostShare: 0.2 }, true],
    ['a fifth of a series, and is critical', { lostShare: 0.2, severity: 'critical' }, false],
    ['a quarter of a series', { lostShare: 0.25 }, false],
    ['a job besides', { otherFaults: ['job'] }, false],
    ['the traffic of an entry besides', { otherFaults: ['no-traffic'] }, false],
  ])('may count as recurring if it loses %s: %j is %s', (_, fields, isSilenced) => {
    shop.nowUnixMs += DAY_MS;
    shop.serve(15, [failRoute('GET /a')]);
    const problem = { ...shop.open[0]!, ...fields };
    expect(isRepetition(problem, shop.state.silences[0]!, shop.state, shop.nowUnixMs)).toBe(isSilenced);
  });
});

describe('a route that calls a vendor', () => {
  let world: AnsweringWorld;
  const FAILS = { class: 'remote', code: '503' };
  function call(state: 'up' | 'down', seconds: number): void {
    const status = state === 'up' ? 200 : 503;
    world.change('shop', {
      'POST /pay': { [status]: 5, failure: { ...FAILS, code: '500', via: VENDOR } },
      [VENDOR]: { [status]: 5, failure: FAILS },
    });
    world.run(seconds);
  }
  beforeEach(() => {
    world = new AnsweringWorld({ shop: { 'GET /home': { 200: 20 } } });
    call('up', 120);
  });

  test.each([
    [20, 40],
    [20, 33],
    [30, 30],
  ])('keeps its page while the vendor fails for %i s and then works for %i s', (downSeconds, upSeconds) => {
    for (let round = 0; round < 8; round++) {
      call('down', downSeconds);
      call('up', upSeconds);
    }
    expect(listNotifications(world).filter(({ decision }) => decision === 'improvement')).toEqual([]);
    expect(listChanges(world).length).toBeLessThanOrEqual(3);
  });

  test('is called no longer critical once a smaller loss is steady', () => {
    call('down', 40);
    world.change('shop', {
      'POST /pay': { 200: 5 },
      [VENDOR]: { 503: 5, failure: FAILS },
    });
    world.run(70);
    expect(listNotifications(world).map(({ problem }) => problem.severity)).toEqual(['critical', 'warning']);
  });

  test('gives a bug after the outage its own figures, and does not say that the vendor is failing too', () => {
    call('down', 60);
    // The bug is thrown before the call. The agent names the vendor for 5 s more, as that error is still the commonest.
    world.change('shop', { [VENDOR]: { 503: 1e-9, failure: FAILS } });
    world.run(5);
    world.change('shop', { 'POST /pay': { 500: 5, failure: BUG } });
    world.run(20);
    const { reason = '' } =
      listNotifications(world).find(({ problem }) => problem.key === 'service/shop')?.problem ?? {};
    const [, failed, count] = /failed (\d+) of its last (\d+) requests.*TypeError/.exec(reason) ?? [];
    expect(failed).toBe(count);
    expect(Number(failed)).toBeGreaterThan(15);
    expect(Number(failed)).toBeLessThan(80);
    expect(reason).not.toContain('failing too');
  });

  test('says that the vendor is failing too while its calls do fail', () => {
    world.change('shop', { 'POST /pay': { 500: 5, failure: BUG }, [VENDOR]: { 503: 5, failure: FAILS } });
    world.run(30);
    expect(world.open.find(({ key }) => key === 'service/shop')?.reason).toContain('failing too');
  });
});

describe('a server that stalls, so that requests time out while all calls succeed', () => {
  let shop: Shop;
  const TIMEOUT = { class: 'timeout', code: 'abandoned', via: REDIS, error: undefined, at: undefined };
  function stall(seconds: number, failed: number): void {
    const routes = failed === 0 ? [] : [failRoute('GET /a', { ...TIMEOUT, failed })];
    shop.serve(seconds, routes, [{ to: REDIS, n: 200, ms: 300, ...(failed > 0 && { slow: 3 * failed }) }], 5);
  }
  beforeEach(() => {
    shop = new Shop();
    stall(30, 0);
  });

  test('stays open until the repair, although the timeouts are too few to open a problem', () => {
    stall(2, 11);
    stall(120, 8);
    expect(listNotifications(shop)).toMatchObject([{ change: OPENED, problem: { key: 'dependency/cache:6379' } }]);
    expect(listNotifications(shop)[0]?.problem.closedAtUnixMs).toBeUndefined();
    stall(70, 0);
    expect(listChanges(shop)).toEqual([OPENED, CLOSED]);
  });

  test('is sent with its advice if it stalls again after it seemed resolved, and then stays open', () => {
    stall(2, 11);
    for (let round = 0; round < 8; round++) {
      stall(12, 0);
      stall(8, 8);
    }
    const [first, second] = listNotifications(shop);
    expect(first?.problem.closedAtUnixMs).toBeDefined();
    expect([second?.change, second?.decision, second?.problem.closedAtUnixMs]).toEqual([WORSENED, 'update', undefined]);
    expect(listChanges(shop)).not.toContain(CLOSED);
  });

  test('opens no problem with those few timeouts alone', () => {
    stall(120, 8);
    expect(shop.sent).toEqual([]);
  });
});

describe('a service that is restarted to repair its crash at start', () => {
  const STARTING = {
    failed: 50,
    streak: 50,
    streakMs: 5000,
    class: 'remote',
    code: '503',
    error: undefined,
    at: undefined,
  };
  function restart(seconds: number, failures: Partial<Failures>): string[] {
    const shop = new Shop();
    shop.stopHeartbeats('shop-1');
    shop.set('shop-1', 'DOWN', CRASH);
    shop.run(40);
    shop.set('shop-1', 'LEFT', { kind: 'left' });
    shop.forget('shop-1');
    shop.add('shop', 1);
    shop.serve(5);
    shop.serve(seconds, [failRoute('GET /a', failures)], [], 5);
    shop.serve(120);
    return listChanges(shop);
  }

  test('pages nobody for the errors of its first seconds', () => {
    expect(restart(12, STARTING)).toEqual([OPENED, CLOSED]);
  });

  test.each([
    ['errors that last', 60, STARTING],
    ['a bug', 20, { ...STARTING, ...BUG }],
  ])('is sent again for %s', (_, seconds, failures) => {
    expect(restart(seconds, failures).length).toBeGreaterThan(2);
  });
});
