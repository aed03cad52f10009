/**
 * Tests that evidence which has stopped opens and worsens nothing after a repair, while a new fault is still sent.
 *
 * @slow
 */
import { AnsweringWorld } from '../testing/answering-world.js';
import { CallingWorld } from '../testing/calling-world.js';
import { type Piece, TimedWorld } from '../testing/timed-world.js';

const DB = 'postgres://db:5432';
const REPORT_MS = 5000;
const SEEDS = [11, 222, 3333];
const query = (ms: number, more: Piece = {}): Piece => ({ calls: [{ to: DB, n: 1, ms }], ...more });
const WELL = query(2);

class Orders extends TimedWorld {
  /** The time of the first evaluation that has found an incident, or 0 if none has. */
  foundAtUnixMs = 0;

  constructor(seed: number, memberCount: number) {
    super(true, seed);
    this.start('orders', memberCount);
    this.work(WELL, 120);
  }

  work(piece: Piece, seconds: number, mainLagMs = 0): void {
    this.programs['orders'] = { perSecond: 5, piece: () => piece, beat: { mainLagMs } };
    for (let second = 0; second < seconds; second++) {
      this.run(1);
      if (this.leadingKinds.length > 0) this.foundAtUnixMs ||= this.nowUnixMs;
    }
  }

  get told(): string[] {
    return this.messages.flatMap(({ notifications }) =>
      notifications.map(({ change, problem }) =>
        change === 'closed' ? change : `${problem.severity}: ${problem.title}`,
      ),
    );
  }
}

describe.each(SEEDS)('a slowdown, with seed %i,', (seed) => {
  test.each([30, 33, 36, 39, 42])(
    'that is repaired after %i s does not open once quick work is reported',
    (seconds) => {
      const orders = new Orders(seed, 2);
      orders.work(query(2, { idleMs: 800 }), seconds);
      // The report that covers the repair still holds slow work.
      const quickFromUnixMs = orders.nowUnixMs + REPORT_MS;
      orders.work(WELL, 90);
      expect(orders.foundAtUnixMs).not.toBeGreaterThan(quickFromUnixMs);
    },
  );

  test('that returns just after its repair is sent', () => {
    const orders = new Orders(seed, 2);
    orders.work(query(2, { idleMs: 800 }), 36);
    orders.work(WELL, 10);
    orders.work(query(2, { idleMs: 800 }), 60);
    expect(orders.told).toEqual(['warning: orders is slow']);
  });

  test('that is repaired does not lend its figures to a milder one that remains', () => {
    const orders = new Orders(seed, 2);
    orders.work(query(2, { idleMs: 4500 }), 25);
    orders.work(query(800), 90);
    expect(orders.told).toEqual(['warning: PostgreSQL at db:5432 is slow']);
  });
});

describe('the mark of a member that has stalled during a slowdown', () => {
  const SLOW = 'warning: orders is slow: its own code keeps the CPU busy';
  function overload(): Orders {
    const orders = new Orders(1, 1);
    orders.work(query(2, { cpuMs: 700 }), 70);
    orders.set('orders-1', 'SUSPECT', { kind: 'blocked', forMs: 700 }, { marks: ['damped'] });
    for (let round = 0; round < 10; round++)
      for (const lagMs of [700, 0]) orders.work(query(2, { cpuMs: 700 }), 1, lagMs);
    expect(orders.told[0]).toBe(SLOW);
    orders.messages.length = 0;
    return orders;
  }

  test('sends nothing after the repair, and the problem closes when the mark is lifted', () => {
    const orders = overload();
    orders.work(WELL, 120);
    expect(orders.told).toEqual([]);
    orders.set('orders-1', 'HEALTHY', undefined, { marks: [] });
    orders.work(WELL, 40);
    expect(orders.told).toEqual(['closed']);
  });

  test('is sent if the stalls outlast the slowdown', () => {
    const orders = overload();
    for (let round = 0; round < 8; round++) {
      orders.work(WELL, 7);
      orders.work(WELL, 1, 900);
    }
    expect(orders.told).toEqual(['critical: orders-1 keeps freezing']);
  });
});

describe('a small rise of failures', () => {
  /** Plays the rise for that time, and returns how many seconds after its repair a problem opens, if one does. */
  function findOpening(seconds: number): number | undefined {
    const world = new AnsweringWorld({ shop: { 'GET /a': { 200: 20 } } });
    world.run(600, 5);
    world.change('shop', { 'GET /a': { 200: 19, 500: 1, failure: { class: 'bug', error: 'TypeError: x', via: '' } } });
    world.run(seconds, 2);
    const repairedUnixMs = world.nowUnixMs;
    world.change('shop', { 'GET /a': { 200: 20 } });
    world.run(90, 2);
    const openedAtUnixMs = world.messages[0]?.atUnixMs;
    return openedAtUnixMs && (openedAtUnixMs - repairedUnixMs) / 1000;
  }

  test.each([216, 220, 224])('is not sent if it is proven only well after its repair at %i s', (seconds) => {
    expect(findOpening(seconds)).toBeUndefined();
  });

  test('is sent while it goes on', () => {
    expect(findOpening(300)).toBeLessThan(0);
  });
});

test.each([
  [6, 'warning: orders is slow: waiting for the pool of connections to PostgreSQL at db:5432'],
  [60, 'warning: PostgreSQL at db:5432 is slow'],
])('at a full pool, queries that take %i ms instead of 3 are sent as "%s"', (ms, told) => {
  const world = new TimedWorld();
  const work = (call: { ms: number; poolMs?: number }, seconds: number): void => {
    world.programs['orders'] = { perSecond: 100, piece: () => ({ cpuMs: 0.1, calls: [{ to: DB, n: 2, ...call }] }) };
    world.run(seconds);
  };
  world.start('orders', 1);
  work({ ms: 3 }, 120);
  work({ ms, poolMs: 400 }, 70);
  expect(world.open.map(({ severity, title }) => `${severity}: ${title}`)).toEqual([told]);
});

describe.each(SEEDS)('a service with a warning of its own, with seed %i,', (seed) => {
  /** Plays an outage of the database, and returns the world at the moment of its repair. */
  function playOutage(): CallingWorld {
    const world = new CallingWorld(seed);
    const nearLimits = [{ resource: 'files', used: 950, limit: 1000 }];
    // A request ends at its first failed query, so the queries look well again sooner than the requests.
    const calls = () => Array.from({ length: 8 }, () => ({ to: DB, ms: 2 }));
    world.deploy('orders', '1');
    world.change('orders', { calls, beat: () => ({ nearLimits }) });
    world.run(180);
    expect(listSent(world)).toEqual(['warning service/orders']);
    const refused = [{ to: DB, ms: 2, failure: { class: 'overload', code: '53300' } }] as const;
    world.change('orders', { calls: () => refused });
    world.run(45);
    // The database does not have room for all connections at once.
    world.change('orders', { calls: () => (world.random() < 0.3 ? refused : calls()) });
    world.run(12);
    world.change('orders', { calls });
    return world;
  }

  const listSent = ({ messages }: CallingWorld): string[] =>
    messages
      .flatMap(({ notifications }) => notifications)
      .filter(({ change }) => change !== 'closed')
      .map(({ problem }) => `${problem.severity} ${problem.key}`);

  test("is not paged for the last failures of its database's outage", () => {
    const world = playOutage();
    world.run(90);
    expect(listSent(world)).toEqual(['warning service/orders', 'critical dependency/db:5432']);
  });

  test('is paged for a bug that follows that outage', () => {
    const world = playOutage();
    world.change('orders', { ownFailure: () => ({ class: 'bug', error: 'TypeError: no cart' }) });
    world.run(20);
    expect(listSent(world).at(-1)).toBe('critical service/orders');
  });
});
