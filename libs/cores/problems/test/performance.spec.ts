/**
 * Tests `@muster/charts` with the same simulated members that the diagnosis reads.
 *
 * @slow
 */
import {
  areChartsComplete,
  attributed,
  chooseChartsToKeep,
  PerformanceHistory,
  performanceOf,
  performanceOfProblem,
  performanceOfServices,
  TimeSeries,
} from '@muster/charts';
import { performanceSchema, servicesPerformanceSchema } from '@muster/contracts';
import { formatTimePart, rolloutSentencesOf } from '@muster/explain';
import { type Piece, TimedWorld } from '../testing/timed-world.js';

const CODEC = { compress: (text: string) => Buffer.from(text), decompress: String };
const queries = (ms: number, route = 'GET /a', poolMs = 0): Piece => ({
  route,
  calls: [{ to: 'postgres://db:5432', n: 4, ms, poolMs }],
});
const near = (value: number) => ({ asymmetricMatch: (other: number) => Math.abs(other / value - 1) < 0.2 });

let world: TimedWorld;
let history: PerformanceHistory;
const does = (...pieces: Piece[]) =>
  (world.programs['orders'] = { perSecond: 20, piece: () => pieces[Math.floor(pieces.length * world.random())]! });
const facts = () => ({
  history,
  members: [...world.members.values()],
  reports: world.reports.view(world.nowUnixMs),
  nowUnixMs: world.nowUnixMs,
});

function begin(hasContext = true, bytesMax?: number): void {
  [world, history] = [new TimedWorld(hasContext), new PerformanceHistory(new TimeSeries(CODEC, bytesMax))];
  world.reports.baselines.listeners.push((sample, beat) =>
    history.take(attributed(sample, beat), beat, world.nowUnixMs),
  );
  world.start('orders', 2, { tags: { version: '1' } });
  does(queries(2), queries(50, 'GET /b', 25), queries(2, 'GET /c'));
}

function run(seconds: number): void {
  for (let second = 0; second < seconds; second++) {
    world.run(1);
    history.tick(world.nowUnixMs);
    history.sample(facts().members, facts().reports, world.nowUnixMs);
    history.annotate(facts().members, facts().reports, world.nowUnixMs);
  }
}

function finish(query: ReturnType<typeof performanceOf>) {
  for (;;) {
    const { done, value } = query.next();
    if (done) return performanceSchema.parse(value);
  }
}

const last = (minutes: number, more = {}) =>
  finish(
    performanceOf(
      { key: 'service/orders', fromUnixMs: world.nowUnixMs - 60_000 * minutes, untilUnixMs: Infinity, ...more },
      facts(),
    ),
  );
const known = (line: (number | null)[]) => line.filter((value) => value !== null);
const skip = (minutes: number) => history.series.maintain((world.nowUnixMs += 60_000 * minutes));

beforeEach(() => begin());

test('the list of services has the rate of the last minute, and no rate from before a service began', () => {
  run(60);
  world.start('billing', 1);
  world.programs['billing'] = { perSecond: 10, piece: () => queries(2) };
  run(90);
  const query = performanceOfServices(facts());
  let step = query.next();
  while (!step.done) step = query.next();
  const { services } = servicesPerformanceSchema.parse(step.value);
  expect(services).toMatchObject([
    { name: 'billing', recent: { perSecond: near(10), failed: 0 } },
    { name: 'orders', recent: { perSecond: near(40) } },
  ]);
  for (const { lines } of [...services.slice(0, 1), last(15, { key: 'service/billing' })])
    expect(Math.min(...known(lines.perSecond))).toEqual(near(10));
});

test('reports that pile up while the coordinator stands still leave a gap, and no peak', () => {
  const piledUp: (() => void)[] = [];
  run(60);
  const listeners = world.reports.baselines.listeners.splice(0, 1, (sample, beat) =>
    piledUp.push(() => history.take(sample, beat, world.nowUnixMs)),
  );
  world.run(100);
  for (const take of piledUp) take();
  world.reports.baselines.listeners.splice(0, 1, ...listeners);
  run(60);
  const { lines, total } = last(15);
  expect([Math.min(...known(lines.perSecond)), Math.max(...known(lines.perSecond)), total.perSecond]).toEqual([
    near(40),
    near(40),
    near(40),
  ]);
});

test('the slowest route comes first, with where its time goes, and a steady rate is a level line up to its end', () => {
  run(300);
  const { rows, total, lines, unobserved } = last(4);
  expect(rows[0]).toMatchObject({ name: 'GET /b', p50Ms: near(300), usual: { p50Ms: near(300) }, isSlow: false });
  expect(rows[0]?.parts.slice(0, 3).map((part) => formatTimePart(part, rows[0]!.meanMs!))).toEqual([
    '66% on PostgreSQL at db:5432 (4 calls)',
    '33% on the pool of PostgreSQL at db:5432',
    '1% on its event loop',
  ]);
  expect([total.perSecond, ...known(lines.perSecond)]).toEqual(Array.from({ length: 16 }, () => near(40)));
  expect(last(4, { row: 'GET /a' }).total).toMatchObject({ perSecond: near(13), p50Ms: near(10) });
  expect(unobserved).toEqual([]);
});

test('downsampling loses no request, downtime is a gap, and after a day nothing is left', () => {
  run(600);
  const { count, p95Ms } = last(15).total;
  for (const [minutes, stepMs] of [
    [40, 60_000],
    [100, 600_000],
  ] as const) {
    const before = history.series.byteCount;
    skip(minutes);
    const answer = last(minutes + 60);
    expect(answer).toMatchObject({ stepMs, total: { count, p95Ms, perSecond: near(40) } });
    expect(answer.lines.perSecond.slice(-4)).toEqual([null, null, null, null]);
    expect(history.series.byteCount).toBeLessThan(before / 2);
  }
  skip(1440);
  expect([history.series.byteCount, last(1440).rows]).toEqual([0, []]);
});

test('the latest p95 always includes the slow route, whichever route has reported last', () => {
  run(120);
  const latest = Array.from({ length: 30 }, () => (run(1), known(last(2).lines.p95Ms).at(-1)!));
  expect(Math.min(...latest)).toBeGreaterThan(250);
});

test('a day of which only minutes are known has steps of a minute', () => {
  run(300);
  expect(last(1440)).toMatchObject({ stepMs: 60_000, total: { count: last(15).total.count } });
});

test('a member that returns after a long silence is not counted twice', () => {
  run(100);
  skip(5);
  run(1);
  expect(last(15).total.count).toEqual(near(4000));
});

test('the oldest figures are dropped when the history exceeds its size', () => {
  begin(true, 60_000);
  run(1500);
  expect(history.series.byteCount).toBeLessThanOrEqual(60_000);
  expect([last(25).lines.p50Ms[1], last(1).total.perSecond]).toEqual([null, near(40)]);
});

test.each([
  [2, /^2 is not clearly slower than 1, and does not fail more, on 1 route.$/],
  [20, /^2 did worse than 1. GET \/a takes \d\d ms \(median\), up from \d+ ms.$/],
])('a canary whose queries take %d ms is compared by its own requests', (ms, words) => {
  run(60);
  world.start('orders', 1, { tags: { version: '2' } });
  world.programs['orders'] = { perSecond: 5, piece: (nodeId) => queries(nodeId === 'orders-3' ? ms : 2) };
  run(30);
  const { rollouts, lastRollout } = last(15);
  expect(rollouts).toEqual([{ version: '2', previous: '1', atUnixMs: world.nowUnixMs - 29_000 }]);
  expect(rolloutSentencesOf(lastRollout!).join(' ')).toMatch(words);
});

test('a problem charts the route that shows it, and that is what its record keeps', () => {
  const withIdle = (idleMs: number, seconds: number) => (
    does(queries(2), queries(2, 'GET /b'), { route: 'GET /c', idleMs }),
    run(seconds)
  );
  withIdle(5, 100);
  withIdle(900, 100);
  withIdle(5, 300);
  const problem = world.current.closed[0]!;
  const kept = chooseChartsToKeep([finish(performanceOfProblem(problem, facts()))])!;
  const { total, lines } = kept;
  expect([total.name, Math.max(...known(lines.otherMs)), known(lines.otherMs).at(-1)]).toEqual([
    'GET /c',
    near(900),
    near(5),
  ]);
  expect(areChartsComplete(problem, world.nowUnixMs)).toBe(true);
  skip(2000);
  const expired = finish(performanceOfProblem(problem, facts()));
  expect([chooseChartsToKeep([expired]), chooseChartsToKeep([expired, kept])]).toEqual([undefined, kept]);
});

test('errors of one kind share a line, whose message is neither stored nor left by an erasure', () => {
  world.add('web', 1);
  for (const error of ['TypeError: no rate', 'TypeError: no tax']) {
    const failures = { failed: 1, streak: 0, streakMs: 0, lastMs: 0, code: '500', at: 'f (a.js:1)', error };
    world.report('web-1', { results: { count: 99, failed: 1, routes: [{ route: 'GET /', n: 99, failures }] } });
    run(2);
  }
  const texts = () => last(15, { key: 'service/web' }).errors.map(({ text }) => text);
  expect(texts()).toEqual(['TypeError: no tax, at f (a.js:1)']);
  expect(JSON.stringify(history.storedAnnotations())).not.toContain('tax');
  history.eraseTexts();
  expect(texts()).toEqual(['TypeError, at f (a.js:1)']);
});

test('the performance view says what is not observed', () => {
  begin(false);
  world.add('orders', 1);
  run(20);
  expect(last(15)).toMatchObject({
    total: { parts: [] },
    unobserved: [expect.stringContaining('orders-3'), expect.stringContaining('Node 24')],
  });
});

test('statuses, unknown paths and the most that waited at once outlast downsampling', () => {
  world.add('web', 2);
  for (let seq = 1; seq <= 60; seq++) {
    const durations = [{ of: 'GET /', from: 9, n: `${10 * seq}`, ms: 50 * seq, refused: 6 * seq, redirected: seq }];
    const waiting = [{ route: 'GET /', n: seq === 30 ? 7 : 1, ms: 4000 }];
    for (const nodeId of ['web-1', 'web-2'])
      world.report(nodeId, { seq, results: { count: 11 * seq, failed: 0, unmatched: seq, durations, waiting } });
    run(1);
  }
  for (const minutes of [0, 200]) {
    skip(minutes);
    const { rows, lines, unobserved } = last(minutes + 15, { key: 'service/web' });
    expect(rows).toMatchObject([
      { name: 'GET /', count: 1200, refused: 720, redirected: 120, waiting: 14 },
      { name: 'unknown paths', count: 118, refused: 118 },
    ]);
    const peaks = [lines.waiting, lines.waitingMs, lines.refusedShare].map((line) => Math.max(...known(line!)));
    expect(peaks).toEqual([14, 4000, near(0.64)]);
    expect(unobserved.join()).not.toContain('unknown paths');
  }
  expect(Object.keys(last(300).lines).join()).not.toMatch(/waiting|refused|redirected/);
});

test('a slot that release 1.2 has stored is read completely', () => {
  const bytes = Buffer.from('[["GET /a","1",[0,15,2,1,400,40,10],[6,4],[["postgres://db:5432",10,100,300]]]]');
  history.series.restore({ table: 'service/orders', atUnixMs: world.nowUnixMs - 60_000, stepMs: 15_000, bytes });
  const { total } = last(15);
  expect(total).toMatchObject({ count: 12, failed: 1, meanMs: 40 });
  expect(total.parts.map(({ kind, ms }) => `${kind} ${ms}`)).toEqual([
    'calls 20',
    'pool 10',
    'other 6',
    'event-loop 4',
  ]);
});

test.each([
  [20, 100],
  [900, 900],
])('beside an event loop that is busy and 10 ms late, calls of %d ms keep %d ms of 900', (eachMs, waitMs) => {
  const uses = [{ to: 'postgres://db:5432', n: 900 / eachMs, ms: 900, poolMs: 0, waitMs: 900 }];
  const given = [{ totals: { n: 1, ms: 1000, busyMs: 900, uses } }, { vitals: { eventLoopDelayMs: 10 }, mainLagMs: 0 }];
  expect(attributed(...(given as Parameters<typeof attributed>)).totals.uses).toMatchObject([{ waitMs }]);
});

test('the calls to external hosts are one row, which comes last however many fail', () => {
  world.add('web', 1);
  const hosts = Array.from({ length: 12 }, (_, at) => `https://hooks.customer-${at}.com:443`);
  for (let seq = 1; seq <= 70; seq++) {
    const durations = ['postgres://db:5432', ...hosts].map((of, at) => ({
      of,
      from: 9,
      n: `${seq}`,
      ms: 5 * seq,
      failed: at > 9 ? seq : 0,
    }));
    world.report('web-1', { seq, results: { count: 0, failed: 0, durations } });
    run(1);
  }
  expect(last(15, { key: 'service/web' }).calls).toMatchObject([
    { name: 'PostgreSQL at db:5432' },
    { name: 'external hosts', isExternal: true, count: 840, failed: 210 },
  ]);
});

test('two releases of one version are compared', () => {
  world.programs['orders'] = { perSecond: 5, piece: (nodeId) => queries(nodeId === 'orders-4' ? 20 : 2) };
  for (const release of ['a', 'b']) {
    world.start('orders', 1, { tags: { version: '1', 'muster-release': release } });
    run(60);
  }
  expect(rolloutSentencesOf(last(15).lastRollout!)[0]).toBe('b did worse than a.');
});

test('each report of operations counts once, and one that waits comes first', () => {
  begin();
  const to = 'postgres://db:5432';
  world.programs['orders']!.results = {
    get operations() {
      return {
        upMs: 1,
        spanMs: 10_000,
        targets: [{ to, top: [{ of: 'SELECT a', n: 5, ms: 20, route: 'GET /a' }] }],
      };
    },
    calls: [{ to, n: 5, ms: 4, troubled: [{ of: 'UPDATE b', waiting: 3, ms: 900, overtaken: 0, failed: 0 }] }],
  };
  run(20);
  for (const [key, peer] of [
    ['service/orders', 'PostgreSQL at db:5432'],
    ['dependency/db:5432', 'orders'],
  ])
    expect(last(2, { key }).operations).toMatchObject([
      { name: 'UPDATE b', peer, waiting: 6, meanMs: null },
      { name: 'SELECT a', peer, route: 'GET /a', count: 10, meanMs: 4, share: 1 },
    ]);
});
