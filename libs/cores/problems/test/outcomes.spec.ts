/** @slow */
import { AnsweringWorld, NO_ROUTE, type Rates } from '../testing/answering-world.js';
import { World } from '../testing/world.js';

const HOUR = 3600;
const DB = 'postgres://db:5432';
const bug = (at: string) => ({ class: 'bug', error: 'TypeError: x', at, via: '' });
const titles = ({ open }: AnsweringWorld) => open.map(({ severity, title }) => `${severity}: ${title}`);
const sentOf = ({ messages }: AnsweringWorld) =>
  messages.flatMap(({ notifications }) =>
    notifications.map(({ change, problem }) => `${change} ${problem.severity} ${problem.key}`),
  );

function shop(rates: Record<string, Rates>, seconds = 60): AnsweringWorld {
  const world = new AnsweringWorld({ shop: rates });
  world.run(seconds, seconds > 60 ? 10 : 1);
  return world;
}

describe('successes that vanish', () => {
  test.each([301, 400, 403, 404, 429])(
    'a service pages within 30 s if status %i replaces its successes, until they return',
    (status) => {
      const world = shop({ 'GET /a': { 200: 5 } });
      world.change('shop', { 'GET /a': { 200: 0.1, [status]: 5 } });
      world.run(25);
      expect(world.sent).toEqual(['opened service/shop']);
      expect(titles(world)).toEqual([`critical: shop returns ${status} for most requests`]);
      world.change('shop', { 'GET /a': { 200: 5 } });
      world.run(70);
      expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
    },
  );

  describe('a database fails, a service refuses requests for that, and few requests follow the repair', () => {
    const routes = (status: number, rate = 1) =>
      Object.fromEntries(['GET /a', 'GET /b', 'GET /c', 'GET /d'].map((route) => [route, { [status]: rate }]));
    function listOpened(statusAfterRepair: number): string[] {
      const world = shop({ ...routes(200), [DB]: { 200: 5 } });
      world.change('shop', { ...routes(400), [DB]: { 500: 5, failure: { class: 'auth', code: '28P01' } } });
      world.run(45);
      world.change('shop', { ...routes(statusAfterRepair, 0.1), [DB]: { 200: 5 } });
      world.run(120);
      return world.sent.filter((sent) => sent.startsWith('opened'));
    }

    test('the repair opens no problem for the refusals from before it', () => {
      expect(listOpened(200)).toEqual(['opened dependency/db:5432']);
    });

    test('refusals that outlast the repair are a problem of the service', () => {
      expect(listOpened(400)).toEqual(['opened dependency/db:5432', 'opened service/shop']);
    });
  });

  test.each<[string, Rates, Record<string, Rates>, string]>([
    [
      'is refused by a middleware',
      { 200: 3 },
      { 'POST /b': {}, 'POST /b/*': { 401: 3 } },
      'critical: shop: POST /b returns 401',
    ],
    ['used to redirect', { 303: 3 }, { 'POST /b': { 401: 3 } }, 'critical: shop: POST /b returns 401'],
    ['has moved for good', { 200: 3 }, { 'POST /b': { 308: 3 } }, 'warning: shop: POST /b returns 308'],
  ])('missing successes are found on one route that %s', (_, before, after, title) => {
    const world = shop({ 'GET /a': { 200: 20 }, 'POST /b': before });
    world.change('shop', after);
    world.run(30);
    expect(titles(world)).toEqual([title]);
  });

  test('missing successes are found on a route that a new process lacks', () => {
    const world = shop({ 'GET /a': { 200: 20 }, 'POST /b': { 200: 3 } }, 600);
    world.restart('shop');
    world.change('shop', { 'POST /b': {}, [NO_ROUTE]: { 404: 3 } });
    world.run(30);
    expect(titles(world)).toEqual(['critical: shop: POST /b returns 404']);
  });

  test.each<[string, Record<string, Rates>]>([
    ['requests for unknown paths', { [NO_ROUTE]: { 404: 3 } }],
    ['redirects of another path', { 'GET /old/*': { 302: 3 } }],
  ])('a route that is idle for a minute is not blamed for as many %s', (_, strays) => {
    const world = shop({ 'GET /a': { 200: 60 }, 'POST /b': { 200: 3 } }, 600);
    world.change('shop', { 'POST /b': {}, ...strays });
    world.run(60);
    world.change('shop', { 'POST /b': { 200: 3 } });
    world.run(120, 5);
    expect(world.sent).toEqual([]);
  });

  test('a change of the commonest status is no news', () => {
    const world = shop({ 'GET /a': { 200: 20 }, 'POST /b': { 200: 3 } });
    for (const status of [404, 403, 429, 404]) {
      world.change('shop', { 'POST /b': { [status]: 3 } });
      world.run(120, 2);
      expect(titles(world)).toEqual([`critical: shop: POST /b returns ${status}`]);
    }
    expect(world.sent).toEqual(['opened service/shop']);
  });

  test.each<[string, Record<string, Rates>]>([
    ['a scanner', { [NO_ROUTE]: { 404: 100 } }],
    ['guessed passwords', { 'GET /a': { 200: 5, 401: 100 } }],
    ['the usual refusals that outlast a load test', { 'GET /a': { 401: 5 } }],
  ])('missing successes are not seen in %s', (_, after) => {
    const world = shop({ 'GET /a': { 200: 5, 401: 5 } });
    world.change('shop', after);
    world.run(200);
    expect(world.sent).toEqual([]);
  });

  test('a sixth of a busy route that is refused is sent, even if a burst came just before', () => {
    const world = shop({ 'GET /a': { 200: 40 }, 'GET /b': { 200: 10 } }, 1200);
    world.change('shop', { 'GET /a': { 200: 80 } });
    world.run(15, 5);
    world.change('shop', { 'GET /a': { 200: 33, 404: 7 } });
    world.run(330, 5);
    expect(titles(world)).toEqual(['warning: shop: GET /a returns 404 for some requests']);
  });

  test('missing successes are not seen in the ten seconds in which a token is renewed', () => {
    const world = shop({ 'GET /a': { 200: 20 } });
    world.change('shop', { 'GET /a': { 401: 20 } });
    world.run(10);
    world.change('shop', { 'GET /a': { 200: 20 } });
    world.run(60);
    expect(world.sent).toEqual([]);
  });

  test('missing successes are found a quarter of an hour after passwords were guessed', () => {
    const world = shop({ 'POST /login': { 200: 1, 401: 15 } }, 600);
    world.change('shop', { 'POST /login': { 200: 1 } });
    world.run(900, 30);
    world.change('shop', { 'POST /login': { 401: 1 } });
    world.run(40);
    expect(world.sent).toEqual(['opened service/shop']);
  });

  test('missing successes are found on a removed route soon after an hour without requests', () => {
    const world = shop({ 'GET /a': { 200: 5 }, 'POST /b': { 200: 2 } });
    world.change('shop', { 'POST /b': {} });
    world.run(HOUR, 100);
    world.change('shop', { 'POST /b': { 200: 2 } });
    world.run(900, 30);
    world.restart('shop');
    world.change('shop', { 'POST /b': {}, [NO_ROUTE]: { 404: 2 } });
    world.run(60, 5);
    expect(titles(world)).toEqual(['critical: shop: POST /b returns 404']);
  });

  test('missing successes are one problem with the callers that pass the status on', () => {
    const world = new AnsweringWorld({
      web: { 'GET /a': { 200: 5 }, 'http://auth:80': { 200: 5 } },
      auth: { 'GET /session': { 200: 5 } },
    });
    world.run(90);
    world.change('web', { 'GET /a': { 401: 5 } });
    world.change('auth', { 'GET /session': { 401: 5 } });
    world.run(90);
    expect(world.sent).toEqual(['opened service/auth']);
    expect(world.open[0]?.affected).toMatchObject([{ name: 'web', severity: 'critical' }]);
  });

  test('missing successes are found by a coordinator that has restarted meanwhile', () => {
    const before = shop({ 'GET /a': { 200: 5 } });
    const world = new AnsweringWorld({ shop: { 'GET /a': { 403: 5 } } });
    for (const stored of before.reports.baselines.stored(before.nowUnixMs))
      world.take({ kind: 'baselines', nowMs: world.nowUnixMs, stored: JSON.parse(JSON.stringify(stored)) });
    world.run(25);
    expect(titles(world)).toEqual(['critical: shop returns 403 for all requests']);
  });

  test.each([403, 500])('answers with status %i in place of successes never become the usual level', (status) => {
    const world = shop({ 'GET /a': { 200: 1 } });
    world.change('shop', { 'GET /a': { [status]: 1 } });
    world.run(26 * HOUR, 100);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
    expect(world.sent).not.toContain('closed service/shop');
  });
});

describe('the share of failures', () => {
  const failing = (share: number, perSecond = 5, failure: Rates['failure'] = bug('a (a.js:1)')): Rates => ({
    200: (1 - share) * perSecond,
    500: share * perSecond,
    failure,
  });

  test('a share of failures is sent once when it rises to 5%, and again when it grows', () => {
    const world = shop({ 'GET /a': failing(0) }, 600);
    world.change('shop', { 'GET /a': failing(0.05) });
    world.run(360, 5);
    expect(titles(world)).toEqual(['warning: shop: GET /a is failing more often than usual']);
    world.run(1.2 * HOUR, 30);
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
    expect(world.state.closed[0]?.timeline?.at(-1)?.kind).toBe('accepted');
    world.change('shop', { 'GET /a': failing(0.15) });
    world.run(360, 30);
    expect(world.sent.at(2)).toBe('opened service/shop');
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });

  test.each([0.5, 5, 50])(
    'a new error in a sixth of %d requests a second pages, however busy the other routes are',
    (perSecond) => {
      const world = shop({ 'GET /a': failing(0, perSecond), 'GET /b': { 200: 100 } }, 1200);
      world.change('shop', { 'GET /a': failing(1 / 6, perSecond) });
      world.run(75 + 160 / perSecond, 5);
      expect(world.sent.filter((sent) => sent !== 'worsened service/shop')).toEqual(['opened service/shop']);
      expect(world.open).toMatchObject([
        { severity: 'critical', impact: expect.stringMatching(/^[12]\d% of requests/) },
      ]);
    },
  );

  test('a new error in as many additional requests is not taken for lost work', () => {
    const world = shop({ 'GET /a': failing(0, 30) }, 1200);
    world.change('shop', { 'GET /a': { 200: 30, 500: 3.5, failure: bug('a (a.js:1)') } });
    world.run(150, 5);
    expect(world.sent).toEqual([]);
  });

  test('failures that were repaired just before all requests are refused are no longer named', () => {
    const world = shop({ 'GET /a': failing(0) }, 600);
    world.change('shop', { 'GET /a': failing(0.3) });
    world.run(60);
    world.change('shop', { 'GET /a': { 403: 5 } });
    world.run(60);
    expect(titles(world)).toEqual(['critical: shop returns 403 for all requests']);
  });

  test('a share of failures is found to rise where each route has too few requests', () => {
    const routes = (share: number) =>
      Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`GET /${at}`, failing(share, 0.25)]));
    const world = shop(routes(0), 600);
    world.change('shop', routes(0.06));
    world.run(420, 10);
    expect(world.sent).toEqual(['opened service/shop']);
  });

  test('a share of failures is one problem where it rises along calls', () => {
    const orders = (share: number) => ({ 'GET /b': failing(share, 10, { via: DB }), [DB]: failing(share, 10, {}) });
    const web = (share: number) => ({
      'GET /a': failing(share, 10, { via: 'http://orders:80' }),
      'http://orders:80': failing(share, 10, {}),
    });
    const world = new AnsweringWorld({ web: web(0), orders: orders(0) });
    world.run(300, 10);
    Object.assign(world.rates, { web: web(0.05), orders: orders(0.05) });
    world.run(600, 10);
    expect(titles(world)).toEqual(['warning: More queries to PostgreSQL at db:5432 are failing than usual']);
    Object.assign(world.rates, { web: web(0), orders: orders(0) });
    world.run(180, 10);
    expect(world.sent).toEqual(['opened dependency/db:5432', 'closed dependency/db:5432']);
  });

  test.each([
    ['a known error on another line', 'a (a.js:7)', 4, []],
    ['a known error beyond chance', 'a (a.js:1)', 12, ['opened service/shop']],
    ['a new error', 'b (b.js:1)', 4, ['opened service/shop']],
  ])('a streak of failures is judged against the usual share: %s', (_, at, streak, sent) => {
    const world = shop({ 'GET /a': failing(0.08) }, 300);
    delete world.rates['shop'];
    const failures = { ...bug(at), code: '500', failed: 1, streak, streakMs: 30_000, lastMs: 0 };
    world.report('shop-1', { results: { count: 0, failed: 0, routes: [{ route: 'GET /a', n: 1, failures }] } });
    world.run(10);
    expect(world.sent).toEqual(sent);
  });

  test('a share of failures is not taken for retries once the successes that are left have become the usual', () => {
    const world = shop({ 'GET /a': { 200: 20 }, 'GET /b': failing(0.7, 1.5) });
    world.run(600, 5);
    expect(world.sent).not.toContain('closed service/shop');
    expect(world.open).toHaveLength(1);
  });

  test('a share of failures excuses no second total outage where half of the work usually fails', () => {
    const world = shop({ 'GET /a': failing(0.55), 'GET /b': { 200: 20 } }, 10);
    world.run(1.5 * HOUR, 50);
    expect(world.open).toEqual([]);
    world.reports.baselines.services.get('shop')!.series.get('GET /a')!.ledger.failures.toldShare = 1;
    world.change('shop', { 'GET /a': failing(1) });
    world.run(30);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });

  test('a known error is sent if it fails every request after an idle night', () => {
    const world = shop({ 'GET /a': { 200: 5 }, 'GET /b': failing(0.04, 0.2) }, HOUR);
    world.change('shop', { 'GET /a': { 200: 0.5 }, 'GET /b': { 200: 0.001 } });
    world.run(3 * HOUR, 100);
    world.change('shop', { 'GET /a': { 200: 5 }, 'GET /b': failing(1, 0.2) });
    world.run(240, 5);
    expect(world.sent).toEqual(['opened service/shop']);
  });

  test('a share of failures that has risen does not keep the problem of a short outage open', () => {
    const world = shop({ 'GET /a': { 200: 5 }, 'GET /b': failing(0, 0.2), [DB]: { 200: 5 } }, HOUR);
    world.change('shop', { 'GET /b': failing(0.06, 0.2) });
    world.run(2400, 10);
    world.change('shop', { 'GET /b': failing(1, 0.2, { via: DB, class: 'connect' }), [DB]: failing(1, 5, {}) });
    world.run(240, 5);
    world.change('shop', { 'GET /b': failing(0.06, 0.2), [DB]: { 200: 5 } });
    world.run(120, 5);
    expect(world.sent).toContain('closed dependency/db:5432');
  });

  test.each([
    [5, ['opened critical']],
    // It takes ten seconds until a handful of requests has failed.
    [0.5, ['opened warning', 'worsened critical']],
  ])(
    'a share of failures that rises on another route does not reopen an outage, at %d requests a second',
    (rate, start) => {
      const well = { 'GET /a': failing(0, 2 * rate), 'GET /b': failing(0, rate), [DB]: { 200: 5 } };
      const world = shop(well, 600);
      world.change('shop', { 'GET /b': failing(1, rate, { via: DB, class: 'connect' }), [DB]: failing(1, 5, {}) });
      world.run(45, 5);
      world.change('shop', { ...well, 'GET /a': failing(0.05, 2 * rate) });
      world.run(600, 5);
      expect(sentOf(world)).toEqual([
        ...[...start, 'closed critical'].map((change) => `${change} dependency/db:5432`),
        'opened warning service/shop',
      ]);
    },
  );

  test('a share of failures that rises to 7% does not page for the failures of an outage just before', () => {
    const well = { 'GET /a': failing(0, 20), 'GET /b': failing(0, 15), [DB]: { 200: 5 } };
    const world = shop(well, 600);
    world.change('shop', { 'GET /b': failing(1, 15, { via: DB, class: 'connect' }), [DB]: failing(1, 5, {}) });
    world.run(60, 5);
    world.change('shop', { ...well, 'GET /a': failing(0.07, 20) });
    world.run(600, 5);
    expect(sentOf(world)).toEqual([
      'opened critical dependency/db:5432',
      'closed critical dependency/db:5432',
      'opened warning service/shop',
    ]);
  });

  test('a share of failures that has risen to 7% does not page for an outage of another route in between', () => {
    const risen = { 'GET /a': failing(0.07, 20), 'GET /b': failing(0, 15), [DB]: { 200: 5 } };
    const world = shop({ ...risen, 'GET /a': failing(0, 20) }, 600);
    world.change('shop', risen);
    world.run(600, 5);
    world.change('shop', { 'GET /b': failing(1, 15, { via: DB, class: 'connect' }), [DB]: failing(1, 5, {}) });
    world.run(60, 5);
    world.change('shop', risen);
    world.run(600, 5);
    expect(sentOf(world).filter((message) => message.includes('critical service/shop'))).toEqual([]);
    expect(sentOf(world)).toContain('opened warning service/shop');
  });

  test('a share of failures is sent again to page, but not when the last seconds show the same error', () => {
    const world = shop({ 'GET /a': failing(0, 10), 'GET /b': { 200: 50 } }, 600);
    world.change('shop', { 'GET /a': failing(0.12, 10) });
    world.run(600, 5);
    expect(world.open[0]?.timeline?.map(({ text }) => text)).toEqual([
      'shop: GET /a is failing more often than usual',
      'shop: GET /a returns 500',
    ]);
    expect(sentOf(world)).toEqual(['opened warning service/shop', 'worsened critical service/shop']);
  });

  test('a share of failures that rises to 15% is sent beside a route whose failures are expected', () => {
    const world = shop({ 'GET /a': failing(0, 20), 'GET /export': failing(1, 1, bug('export (b.js:1)')) }, 300);
    world.silence({ kind: 'expected', key: 'service/shop', by: 'ada' }, world.nowUnixMs);
    world.change('shop', { 'GET /a': failing(0.15, 20) });
    world.run(360, 5);
    expect(world.sent).toEqual(['opened service/shop', 'worsened service/shop']);
    expect(world.open[0]?.symptoms).toHaveLength(2);
    expect(world.open[0]?.silenced).toBeUndefined();
  });

  test('a share of failures of a blamed version becomes the usual too', () => {
    const world = new World();
    const versions = ['1', '2'].map((version) => world.add('shop', 2, { tags: { version } }));
    for (let seq = 1; seq <= (2.2 * HOUR) / 20; seq++) {
      for (const [at, nodeIds] of versions.entries())
        for (const nodeId of nodeIds)
          world.report(nodeId, {
            seq: at ? seq : seq + 500,
            intervalMs: 20_000,
            results: { count: 200 * seq, failed: 6 * at * seq },
          });
      world.run(20, 20);
    }
    expect(world.open).toEqual([]);
    expect(world.state.closed).toMatchObject([{ title: 'shop: more requests are failing on the new version 2' }]);
    expect(world.state.closed[0]?.timeline?.at(-1)?.kind).toBe('accepted');
  });

  test('a share of failures does not learn the first seconds of an incident as a known error', () => {
    const { failures } = shop({ 'GET /a': {} }, 10).reports.baselines.services.get('shop')!.ledger.all;
    const error = { ...bug('a'), code: '500', failed: 7, streak: 1, streakMs: 0, lastMs: 0 };
    failures.advance({ count: 60, failed: 0, ms: 30_000 });
    failures.note({ failures: error, nodeId: 'shop-1' });
    for (const failed of [5, 20]) failures.advance({ count: 60, failed, ms: 30_000 });
    expect(failures.usualShare).toBeGreaterThan(0.03);
    expect(failures.isUsual([{ n: 20, failures: error }])).toBe(false);
  });

  test('a share of failures is compared with nothing if it has been high from the start', () => {
    const world = shop({ 'handler of queue mails': failing(0.17, 10) }, 400);
    expect(titles(world)).toEqual(['warning: shop: the handler for queue mails is failing often']);
    expect(world.open[0]?.reason).toContain('as since it was first seen');
  });

  test('a share of failures pages for a quiet route when its successes are missed, and not for the retries of one client', () => {
    const world = shop({ 'GET /a': { 200: 20 }, 'GET /old': { 200: 0.05 } }, HOUR);
    world.change('shop', { 'GET /old': { 200: 0.05, 500: 1, failure: bug('old') } });
    world.run(60);
    expect(titles(world)).toEqual(['warning: shop: GET /old returns 500']);
    world.change('shop', { 'GET /old': { 500: 1, failure: bug('old') } });
    world.run(240, 5);
    expect(titles(world)).toEqual(['critical: shop: GET /old returns 500']);
  });

  test('the retries of one client do not page on a rare route that was first used a moment ago', () => {
    const world = shop({ 'GET /a': { 200: 4 } }, 90);
    world.change('shop', { 'GET /old': { 200: 0.4 } });
    world.run(10);
    world.change('shop', { 'GET /old': { 200: 0.04, 500: 0.5, failure: bug('old') } });
    world.run(60);
    expect(sentOf(world)).toEqual(['opened warning service/shop']);
  });

  test('a busy route that was first used a moment ago pages when it breaks', () => {
    const world = shop({ 'GET /a': { 200: 40 } }, 90);
    world.change('shop', { 'GET /new': { 200: 1.5 } });
    world.run(20);
    world.change('shop', { 'GET /new': { 500: 1.5, failure: bug('new') } });
    world.run(30);
    expect(titles(world)).toEqual(['critical: shop: GET /new returns 500']);
  });

  test('a share of failures is not taken for a lasting one while one client retries on a quiet route every half hour', () => {
    const world = shop({ 'GET /a': { 200: 2 }, 'GET /old': { 200: 0.02 } }, HOUR);
    for (let round = 0; round < 6; round++) {
      world.change('shop', { 'GET /old': { 200: 0.02, 500: 0.6, failure: bug('old') } });
      world.run(60, 5);
      expect(world.open.filter(({ severity }) => severity === 'critical')).toEqual([]);
      world.change('shop', { 'GET /old': { 200: 0.02 } });
      world.run(HOUR / 2, 20);
    }
  });
});
