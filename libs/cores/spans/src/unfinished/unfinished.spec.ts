/**
 * Checks that work which ends no span is counted as lost, and that nothing else is.
 *
 * @slow
 */
import fc from 'fast-check';
import { type Draft, Program } from '../../testing/program.js';
import { type Clients, type Fate, Server } from '../../testing/server.js';

type Seconds = Server['seconds'];
type Rates = Partial<Record<Fate, number>>;

/** The arrivals are random, and the claims hold only beyond chance, so every run plays the same seeds. */
const RUNS = { numRuns: 12, seed: 1, endOnFailure: true };
const anyClients = fc.record<Clients>({
  seed: fc.nat(),
  patienceMs: fc.constantFrom(3000, 30_000, Infinity),
  namesPorts: fc.boolean(),
});
const withPorts = anyClients.map((clients) => ({ ...clients, namesPorts: true }));
const anyRate = fc.integer({ min: 3, max: 12 });
const sum = (seconds: Seconds, field: 'count' | 'failed'): number => seconds.reduce((all, it) => all + it[field], 0);

describe('a server whose requests all hang', () => {
  test.each<Fate>(['queued', 'stuck', 'dropped'])('as %s fails them within 40 s, and until the repair', (fate) => {
    fc.assert(
      fc.property(anyClients, anyRate, fc.constantFrom('served', 'kept'), (clients, rate, good) => {
        const server = new Server(clients);
        server.play(20, { [good]: rate, closed: 1 });
        expect(sum(server.play(40, { [fate]: rate, closed: 1 }), 'failed')).toBeGreaterThanOrEqual(10);
        const later = server.play(150, { [fate]: rate, closed: 1 });
        expect(later.find(({ streak, code }) => streak === 0 || code !== 'hung')).toBeUndefined();
        server.play(20, { [good]: rate, closed: 1 });
        expect(server.play(60, { [good]: rate, closed: 1 }).find(({ streak }) => streak > 0)).toBeUndefined();
      }),
      RUNS,
    );
  });

  test.each<Fate>(['queued', 'stuck'])('as %s from its start fails them within 50 s', (fate) => {
    const seconds = new Server({ seed: 1, patienceMs: 30_000, namesPorts: true }).play(50, { [fate]: 3 });
    expect(sum(seconds, 'failed')).toBeGreaterThanOrEqual(10);
  });

  test('fails them also if its callers have a small pool, and send no more', () => {
    const server = new Server({ seed: 1, patienceMs: Infinity, namesPorts: true });
    server.play(60, { kept: 5 });
    server.play(2, { stuck: 8 });
    expect(sum(server.play(40, { stuck: 0 }), 'failed')).toBeGreaterThanOrEqual(10);
  });
});

test('requests that are closed without a span count with their true share, while others are served', () => {
  fc.assert(
    fc.property(withPorts, anyRate, fc.constantFrom(0.4, 0.7), (clients, rate, share) => {
      const server = new Server(clients);
      server.play(130, { served: rate, closed: 1 });
      const rates = { served: rate * (1 - share), closed: 1 + rate * share };
      expect(sum(server.play(75, rates), 'failed')).toBeGreaterThanOrEqual(5);
      const later = server.play(200, rates);
      expect(Math.abs(sum(later, 'failed') / sum(later, 'count') - share)).toBeLessThan(0.1);
      expect(new Set(later.flatMap(({ code }) => code ?? []))).toEqual(new Set(['no-span']));
    }),
    RUNS,
  );
});

test.each<[string, Rates, Rates]>([
  ['a new check by TCP', { served: 4 }, { served: 4, closed: 3 }],
  ['a scanner', { kept: 4, closed: 1 }, { kept: 4, closed: 30 }],
  ['the end of the traffic beside a check', { kept: 6, closed: 1 }, { closed: 1 }],
  ['a quiet night, in which no connection is kept', { kept: 2 }, { served: 0.3 }],
  ['a rush', { served: 3 }, { served: 20 }],
  ['new streams', { served: 5 }, { served: 5, streamed: 3 }],
  ['a few unread requests among many', { kept: 40 }, { kept: 40, queued: 0.3 }],
  ['a sampler that keeps few spans', { served: 0.1, closed: 5 }, { served: 0.1, closed: 5 }],
])('%s loses no request', (_, before, after) => {
  fc.assert(
    fc.property(anyClients, fc.constantFrom(20, 150), (clients, seconds) => {
      const server = new Server(clients);
      server.play(seconds, before);
      server.play(100, after);
      expect(sum(server.seconds, 'failed')).toBe(0);
    }),
    RUNS,
  );
});

test('no request is lost for the spans that the wrapper itself has shed', () => {
  const server = new Server({ seed: 1, patienceMs: 30_000, namesPorts: true });
  server.play(60, { served: 5 });
  server.program.coverage.noteLoss('shed', server.program.nowMs);
  expect(sum(server.play(50, { closed: 5 }), 'failed')).toBe(0);
});

test('a request that has lain unread, and is then served, counts once', () => {
  const program = new Program();
  for (let second = 0; second <= 10; second += 1, program.beat())
    program.look([{ key: 'a', peerPort: 7, state: 'open', unreadBytes: 80 }]);
  program.run({ attributes: { 'http.method': 'GET', 'http.status_code': 200, 'net.peer.port': 7 } });
  expect(program.beat()).toMatchObject({ count: 1, failed: 1 });
});

describe('a worker', () => {
  const query = (table: string): Draft => ({
    kind: 'client',
    attributes: { 'db.system': 'postgresql', 'net.peer.name': 'db', 'db.statement': `select 1 from ${table}` },
  });
  const task = (table = 'letters'): Draft => ({
    kind: 'consumer',
    attributes: { 'celery.task_name': 'post.send', 'celery.state': 'SUCCESS', 'messaging.destination': 'celery' },
    children: [query(table)],
  });

  /** Runs a task every second, then begins the given one without an end, and returns the routes after a minute. */
  function playUntilQuiet(last: Draft | undefined, goesOn = false) {
    const program = new Program();
    for (let second = 0; second < 30; second += 1) program.run(task()).beat();
    if (last !== undefined) program.export(program.trace(last).slice(0, -1));
    for (let second = 0; second < 60; second += 1) (goesOn ? program.run(task()) : program).beat();
    return { program, routes: program.beat().routes };
  }

  test('is stuck if a task has begun and none ends, until one does', () => {
    const { program, routes } = playUntilQuiet(task());
    const route = 'handler of queue celery (post.send)';
    expect(routes).toMatchObject([{ route, isStuck: true, total: 1, failures: { code: 'hung' } }]);
    expect(program.run(task()).beat().routes).toBeUndefined();
  });

  test.each<[string, Draft | undefined, boolean]>([
    ['gets no more tasks', undefined, false],
    ['runs a long task of another kind', task('reports'), false],
    ['has lost one span, and goes on', task(), true],
  ])('that %s is not stuck', (_, last, goesOn) => {
    expect(playUntilQuiet(last, goesOn).routes).toBeUndefined();
  });
});
