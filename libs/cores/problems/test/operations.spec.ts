import type { CallReport, OperationFigures, Results } from '@muster/contracts';
import { blindTo, NOT_IN_SPANS } from '../testing/blindness.js';
import { type Piece, TimedWorld } from '../testing/timed-world.js';
import { World } from '../testing/world.js';

const [DB, NAME] = ['postgres://db:5432', 'PostgreSQL at db:5432'];
const firstOf = (world: World) => world.messages[0]!.notifications[0]!.problem;

describe('queries that wait', () => {
  let world: World;
  const calls = (service: string, report: Partial<CallReport>) =>
    world.report(`${service}-1`, { results: { count: 0, failed: 0, calls: [{ to: DB, n: 0, ms: 2, ...report }] } });
  const waits = (of: string, overtaken: number) => ({
    of,
    waiting: 10,
    overtaken,
    failed: 0,
    ms: 9000,
    route: 'GET /talk',
  });
  const hang = (...troubled: ReturnType<typeof waits>[]) => {
    calls('site', { overdue: 20, slow: 20, troubled });
    world.run(20);
    return firstOf(world);
  };
  beforeEach(() => {
    world = new World();
    for (const service of ['site', 'jobs']) world.add(service, 1);
  });

  test('waiting queries name their table and route if later ones were answered, with the query that finds a lock', () =>
    expect(hang(waits('SELECT remarks', 9))).toMatchObject({
      key: 'dependency/db:5432',
      title: `SELECT remarks is blocked on ${NAME}`,
      reason: expect.stringMatching(/remarks or a joined table may be locked.*GET \/talk in site/),
      advice: expect.stringMatching(/^Check for a lock.*pg_blocking_pids/),
    }));

  test.each([
    ['none was overtaken', [waits('SELECT remarks', 0)], ''],
    ['they are on any table', [waits('SELECT remarks', 9), waits('SELECT orders', 9)], ' to some queries'],
  ])('waiting queries blame the server if %s', (_, troubled, which) =>
    expect(hang(...troubled)).toMatchObject({
      title: `${NAME} is not responding${which}`,
      advice: expect.stringMatching(/^Check the server/),
    }),
  );

  test.each([
    ['is older, idle, and has written there', {}, true],
    ['is younger', { ms: 4000 }, false],
    ['waits there itself', { running: 'UPDATE remarks' }, false],
    ['has used another table', { operations: ['UPDATE orders'] }, false],
  ])('waiting queries are judged together with a transaction that %s', (_, more, isSuspect) => {
    calls('jobs', { transactions: [{ route: 'job tidy', ms: 12_000, operations: ['UPDATE remarks'], ...more }] });
    expect(hang(waits('SELECT remarks', 9)).reason.includes('Suspect: a transaction from the job tidy in jobs-1')).toBe(
      isSuspect,
    );
  });

  test.each([
    ['SELECT remarks', false],
    ['SELECT remarks FOR UPDATE', true],
  ])('queries that wait to write are held up by %s: %s', (operation, isSuspect) => {
    calls('jobs', { transactions: [{ ms: 12_000, operations: [operation] }] });
    expect(hang(waits('UPDATE remarks', 9)).reason.includes('Suspect')).toBe(isSuspect);
  });

  test.each([0, 50])('waiting queries are put down to a lock only if the server answers somebody: %i answers', (n) => {
    calls('jobs', { n });
    expect(hang(waits('SELECT remarks', 0)).reason.includes('may be locked')).toBe(n > 0);
  });

  test('queries that wait at an exhausted pool name the route that holds the pool', () => {
    calls('site', {
      local: { overdue: 20 },
      holders: [{ route: 'POST /a', n: 9, of: 10, ms: 40_000, idle: 9, ended: 9 }],
    });
    world.run(20);
    expect(firstOf(world).reason).toMatch(
      /Suspect: POST \/a holds 9 of the 10 connections.*All are idle in a transaction/,
    );
  });

  test.each([
    ['jumped as they began', (second: number) => (second >= -3 ? 400 : 20), true],
    ['jumped, and went on rising', (second: number) => 20 * 2 ** Math.min(9, Math.max(0, second / 3 + 1)), true],
    ['has always been the largest', () => 400, false],
    ['only piles up', (second: number) => Math.max(400, 40 * second), false],
    ['jumped later, as retries do', (second: number) => (second >= 20 ? 400 : 20), false],
  ])('waiting queries are judged together with a caller whose load %s', (_, demandAt, isSuspect) => {
    for (let second = -90; second < 50; second++) {
      for (const [service, count] of [
        ['site', 20],
        ['jobs', demandAt(second)],
      ] as const)
        calls(service, second < 5 ? { n: count } : { slow: count, overdue: count });
      world.run(1);
    }
    expect(world.open[0]!.reason.includes('Suspect: jobs, whose queries jumped')).toBe(isSuspect);
  });
});

describe('a slowdown', () => {
  function play(piece: Piece, resultsAt: (upMs: number) => Partial<Results>, isOfSpans = false) {
    const world = new TimedWorld();
    if (isOfSpans) world.alter = blindTo(NOT_IN_SPANS);
    world.start('site', 1);
    world.programs['site'] = { perSecond: 3, piece: () => queries(4, 2) };
    world.run(60);
    for (let second = 0; second < 70; second += 10) {
      world.programs['site'] = { perSecond: 3, piece: () => piece, results: resultsAt(1000 * second) };
      world.run(10);
    }
    return firstOf(world);
  }
  const queries = (n: number, ms: number): Piece => ({ calls: [{ to: DB, n, ms }] });
  const each = (of: string, ms: number, more = {}) => ({
    of,
    n: 30,
    ms: 30 * ms,
    usualMs: 2,
    route: 'GET /a',
    ...more,
  });
  const of =
    (...top: OperationFigures[]) =>
    (upMs: number) => ({ operations: { upMs, spanMs: 10_000, targets: [{ to: DB, top }] } });

  test('a slowdown of one operation among quick ones names it, with its route', () =>
    expect(play(queries(4, 300), of(each('SELECT orders', 1200), each('SELECT users', 2)))).toMatchObject({
      title: `SELECT orders is slow on ${NAME}`,
      reason: expect.stringContaining('takes 1.2 s, usually 2 ms, for example from GET /a in site'),
      advice: expect.stringContaining('EXPLAIN'),
    }));

  test('a caller with spans proves the server to be the cause only if some of its operations stay quick', () => {
    const findCause = (usersMs: number) =>
      play(queries(4, 300), of(each('SELECT orders', 1200), each('SELECT users', usersMs)), true).cause?.kind;
    expect([findCause(2), findCause(1200)]).toEqual(['dependency', 'unknown']);
  });

  test.each([
    ['all operations', [each('SELECT orders', 900), each('SELECT users', 200)]],
    ['several tables', [each('UPDATE orders', 600), each('UPDATE users', 500), each('SELECT users', 2)]],
    ['all but BEGIN', [each('SELECT orders', 900), each('BEGIN', 1)]],
    [
      'another route, which has always been slow,',
      [each('SELECT sums', 900, { usualMs: 900, route: 'GET /b' }), each('SELECT users', 2)],
    ],
  ])('a slowdown of %s is that of the server', (_, top) =>
    expect(play(queries(4, 300), of(...top)).title).toBe(`${NAME} is slow`),
  );

  test('a slowdown by more queries names none, if most have no name', () =>
    expect(play(queries(400, 2), of(each('SELECT orders', 2), each('', 2, { n: 2970 }))).reason).not.toContain(
      'commonest',
    ));

  test('a slowdown does not name a quick operation for being frequent', () => {
    const top = [each('SELECT users', 2, { n: 90_000, ms: 180_000 }), each('UPDATE a', 600), each('UPDATE b', 500)];
    expect(play(queries(4, 300), of(...top)).reason).not.toContain('SELECT users');
  });

  test('a slowdown by more queries says which', () =>
    expect(play(queries(400, 2), of(each('SELECT orders', 2), each('SELECT lines', 2, { n: 2970 }))).reason).toContain(
      'Its most frequent query is SELECT lines: 99%',
    ));
});

test.each([
  [4000, true],
  [1000, false],
])('a route that takes %i of 5000 busy ms is the suspect of stalls: %s', (ms, isSuspect) => {
  const world = new World();
  world.add('site', 2);
  const usage = { upMs: 1, n: 1, ms: 1, busyMs: 1, cpuMs: 1, runQueueMs: 0, gcMs: 0 };
  const busiest = { route: 'GET /deep', n: 4, ms, busyMs: 5000 };
  world.report('site-1', { results: { count: 1, failed: 0, usage: { ...usage, busiest } } });
  world.set('site-1', 'SUSPECT', { kind: 'blocked', forMs: 700 }, { marks: ['damped'] });
  world.run(3);
  expect(world.open[0]!.reason.startsWith('Suspect: GET /deep')).toBe(isSuspect);
});
