/**
 * Tests that failed work is found behind a gateway that always answers 200, and that its figures are true.
 *
 * @slow
 */
import type { Failures } from '@muster/contracts';
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';
import { TimedWorld } from '../testing/timed-world.js';

const [FILES, ORDERS] = ['msg-dest://files0', 'msg-dest://orders'];
const HANDLER = 'handler Files.find';
const BUG = { class: 'bug', code: 'TypeError', via: '' };
const TIMEOUT = { class: 'timeout', code: 'timeout' };
const NO_REPLY = { failure: TIMEOUT, failedMs: 5000 };
const titles = ({ open }: AnsweringWorld | TimedWorld) => open.map(({ severity, title }) => `${severity}: ${title}`);

/** The gateway sends 4 messages a second to one handler of the worker, and 100 to another. */
function startGateway(): AnsweringWorld {
  const world = new AnsweringWorld({
    gateway: { 'POST /api': { 200: 104 }, [FILES]: { 200: 4 }, [ORDERS]: { 200: 100 } },
    worker: { [HANDLER]: { 200: 4 }, 'handler Orders.find': { 200: 100 } },
  });
  world.moreResults = (_, service) => (service === 'worker' ? { subscriptions: 'files0orders' } : {});
  world.run(120, 5);
  return world;
}

describe('a handler that throws on most of its messages', () => {
  const MOSTLY_THROWS: Rates = { 200: 1, 500: 3, failure: BUG };

  test('pages if its senders get those errors', () => {
    const world = startGateway();
    world.change('worker', { [HANDLER]: MOSTLY_THROWS });
    world.change('gateway', { [FILES]: { 200: 1, 500: 3 } });
    world.run(20);
    expect(titles(world)).toEqual([`critical: worker: ${HANDLER} is failing`]);
  });

  test('sends nothing at once if no sender gets them, because they may be the retries of one record', () => {
    const world = startGateway();
    world.change('worker', { [HANDLER]: MOSTLY_THROWS });
    world.run(60);
    expect(world.sent).toEqual([]);
  });
});

describe('messages that get no reply', () => {
  function lose(rates: Record<string, Rates>, seconds: number): AnsweringWorld {
    const world = startGateway();
    world.change('gateway', rates);
    world.run(seconds);
    return world;
  }

  test('page if they are most of one pattern, although a busier pattern is answered', () => {
    const world = lose({ [FILES]: { 200: 0.6, 500: 3.4, ...NO_REPLY } }, 30);
    expect(titles(world)).toEqual(['critical: Messages from gateway to worker get no reply']);
    expect(world.open[0]?.impact).toMatch(/^[789]\d% of these messages from gateway get no reply/);
  });

  test('page if they are a tenth of the work of the sender', () => {
    const world = lose({ [ORDERS]: { 200: 70, 500: 30, ...NO_REPLY } }, 30);
    expect(titles(world)).toEqual(['critical: Messages from gateway to worker get no reply']);
  });

  test('page once, and stay one problem, if they are a third of a small pattern', () => {
    const world = lose({ [FILES]: { 200: 2.7, 500: 1.3, ...NO_REPLY } }, 300);
    expect(world.sent).toEqual(['opened service/worker', 'worsened service/worker']);
    expect(world.open).toMatchObject([{ severity: 'critical', impact: expect.stringContaining('get no reply') }]);
  });

  test('send nothing if they are rare', () => {
    expect(lose({ [ORDERS]: { 200: 99, 500: 1, ...NO_REPLY } }, 120).sent).toEqual([]);
  });
});

test('an optional HTTP call that times out while its route succeeds stays one warning', () => {
  const ADS = 'http://ads:80';
  const world = new AnsweringWorld({ shop: { 'GET /': { 200: 5 }, [ADS]: { 200: 5 } } });
  world.run(120, 5);
  world.change('shop', { [ADS]: { 500: 5, ...NO_REPLY } });
  world.run(120);
  expect(world.sent).toHaveLength(1);
  expect(world.open).toMatchObject([{ severity: 'warning' }]);
});

describe('a slow database behind a handler', () => {
  function slowDown(failures: Failures | undefined): TimedWorld {
    const world = new TimedWorld();
    const querying = (ms: number) => ({
      perSecond: 5,
      piece: () => ({ route: HANDLER, calls: [{ to: 'postgres://db:5432', n: 1, ms }] }),
      results: { subscriptions: 'files0' },
    });
    world.programs.worker = querying(5);
    world.programs.gateway = { perSecond: 5, piece: () => ({}) };
    for (const service of ['worker', 'gateway']) world.start(service, 1);
    world.run(300);
    world.programs.worker = querying(300);
    world.run(90);
    world.programs.gateway.results = { calls: [{ to: FILES, n: 61, ms: 5000, failures }] };
    world.run(120);
    return world;
  }

  test('is one problem, which pages once messages time out', () => {
    const world = slowDown({ ...TIMEOUT, failed: 61, streak: 61, streakMs: 9000, lastMs: 0 });
    expect(world.sent).toEqual(['opened dependency/db:5432', 'worsened dependency/db:5432']);
    expect(world.open).toMatchObject([{ severity: 'critical', impact: expect.stringContaining('get no reply') }]);
  });

  test('stays a warning while all messages are answered', () => {
    expect(slowDown(undefined).open).toMatchObject([{ key: 'dependency/db:5432', severity: 'warning' }]);
  });
});

describe('the figures of a failing route', () => {
  function fail(before: number, after: Rates, seconds: number): AnsweringWorld {
    const world = new AnsweringWorld({ shop: { 'GET /a': { 200: before }, 'GET /b': { 200: 100 } } });
    world.run(120, 5);
    world.change('shop', { 'GET /a': { ...after, failure: { class: 'bug', via: '' } } });
    world.run(seconds);
    return world;
  }
  const listSent = ({ messages }: AnsweringWorld) =>
    messages.flatMap(({ notifications }) => notifications.map(({ problem }) => problem));

  test('give the run of failures if nothing has succeeded since the onset', () => {
    expect(fail(20, { 500: 20 }, 6).open[0]?.reason).toMatch(/failed (\d+) of its last \1 requests/);
  });

  test('give no total while the window reaches back beyond the onset', () => {
    expect(fail(20, { 200: 4, 500: 16 }, 6).open[0]?.reason).toMatch(/failed \d+ times in the last 10 s/);
  });

  test('give the total once the whole window lies after the onset', () => {
    expect(fail(20, { 200: 4, 500: 16 }, 30).open[0]?.reason).toMatch(/failed 1\d\d of its last [12]\d\d requests/);
  });

  test('do not turn a third of a small route into most of it', () => {
    const world = fail(1.5, { 200: 1, 500: 0.5 }, 900);
    expect(listSent(world).map(({ title, impact }) => `${title} ${impact}`)).not.toContainEqual(
      expect.stringMatching(/most/i),
    );
    expect(world.open).toMatchObject([{ severity: 'critical', impact: expect.stringMatching(/^3\d% of requests/) }]);
  });

  test('page within seconds when a twentieth becomes all of it', () => {
    const world = fail(1.5, { 200: 1.425, 500: 0.075 }, 300);
    expect(world.open).not.toMatchObject([{ severity: 'critical' }]);
    world.change('shop', { 'GET /a': { 500: 1.5, failure: { class: 'bug', via: '' } } });
    world.run(12);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });
});

describe('a caught error', () => {
  function meet(rates: Rates, refused?: { n: number; status: number }): string {
    const world = new AnsweringWorld({ shop: { 'GET /me': { 200: 4 } } });
    const report = (errors: { source: string; name: string; n: number }[]) => (second: number) =>
      second % 5 === 0
        ? { errors: { upMs: 1000 * second, spanMs: 5000, counts: [{ of: 'GET /me', n: 20, errors }] } }
        : {};
    world.moreResults = report([]);
    world.run(60);
    world.moreResults = report([{ source: 'log', name: 'TokenError', n: 20, ...(refused && { refused }) }]);
    world.change('shop', { 'GET /me': rates });
    world.run(25);
    return world.open.map(({ reason }) => reason).join(' ');
  }

  test('is not said to end in success while the service refuses as many requests', () => {
    const reason = meet({ 401: 4 });
    expect(reason).toContain('TokenError');
    expect(reason).not.toContain('still return success');
  });

  test('is given with the status of the requests that were refused after it', () => {
    expect(meet({ 200: 4, 401: 1 }, { n: 5, status: 401 })).toContain('Other requests that hit it return 401.');
  });

  test('is said to end in success if the requests do succeed', () => {
    expect(meet({ 200: 4 })).toContain('The requests still return success.');
  });
});

test('an upstream that cuts each download after its status 200 is blamed, and not the route that passes it on', () => {
  const FILES = 'http://files:80';
  const world = new AnsweringWorld({
    shop: { 'GET /home': { 200: 20 }, 'GET /download': { 200: 5 }, [FILES]: { 200: 5 } },
  });
  world.run(60);
  world.change('shop', {
    'GET /download': { 500: 5, failure: { class: 'connect', code: 'broken', via: FILES } },
    [FILES]: { 500: 5, failure: { class: 'connect', code: 'ECONNRESET', error: 'Error: aborted' } },
  });
  world.run(30);
  expect(world.open).toMatchObject([
    { severity: 'critical', title: 'HTTP server at files:80 is dropping connections' },
  ]);
});
