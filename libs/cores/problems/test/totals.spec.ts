/** A closed problem states the work that it has lost, and the time from the first to the last of that work. */
import type { Problem } from '@muster/contracts';
import { removeTrackingFields } from '../src/state/conditions.js';
import { erasure } from '../src/state/quoted-texts.js';
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';

const CART = 'GET /cart';
const BUG = { class: 'bug', code: 'TypeError', at: 'cart.js:7', via: '' } as const;
/** The report of the last seconds still names the error after the repair. */
const GOOD: Rates = { 200: 20, failure: BUG };
const BROKEN: Rates = { 500: 20, failure: BUG };

function createShop(rates: Record<string, Rates> = { [CART]: GOOD }): AnsweringWorld {
  const world = new AnsweringWorld({ shop: rates });
  world.run(300);
  return world;
}

function play(world: AnsweringWorld, ...phases: (readonly [Rates, number])[]): void {
  for (const [rates, seconds] of phases) {
    world.change('shop', { [CART]: rates });
    world.run(seconds);
  }
}

const listSent = ({ messages }: AnsweringWorld) => messages.flatMap(({ notifications }) => notifications);

function readClosed(world: AnsweringWorld): Problem {
  const closings = listSent(world).filter(({ change }) => change === 'closed');
  expect(closings).toHaveLength(1);
  return removeTrackingFields(closings[0]!.problem);
}

function expectTotals({ lostWork, lastedMs = 0 }: Problem, count: number, seconds: number): void {
  expect(lostWork).toMatchObject({ unit: 'request' });
  expect(lostWork?.isPartial).toBeUndefined();
  expect(Math.abs(lostWork!.count / count - 1)).toBeLessThan(0.1);
  expect(Math.abs(lastedMs / 1000 - seconds)).toBeLessThanOrEqual(6);
}

test('the totals leave out the time that Muster waits, and the usual errors', () => {
  const usual = { 200: 19, 500: 1, failure: BUG };
  const world = createShop({ [CART]: usual });
  play(world, [{ 200: 9, 500: 11, failure: BUG }, 100], [usual, 300]);
  expectTotals(readClosed(world), 1000, 100);
});

test('a problem that pauses and returns sums up its parts, and states no total while it is open', () => {
  const world = createShop();
  play(world, [BROKEN, 40], [GOOD, 25], [BROKEN, 40]);
  expect(world.open).toHaveLength(1);
  expect(world.open[0]).not.toHaveProperty('lostWork');
  play(world, [GOOD, 300]);
  expectTotals(readClosed(world), 1600, 105);
});

test('a request that fails in each service of a chain counts once, also if it is retried', () => {
  const rates = (hasFailed: boolean): Record<string, Record<string, Rates>> => {
    const at = (rate: number, failure: Rates['failure']): Rates => ({ [hasFailed ? 500 : 200]: rate, failure });
    return {
      web: { 'GET /': at(20, { via: 'http://api:80' }), 'http://api:80': at(20, {}) },
      api: { 'GET /api': at(20, { via: 'http://shop:80' }), 'http://shop:80': at(hasFailed ? 60 : 20, {}) },
      shop: { [CART]: at(hasFailed ? 60 : 20, BUG) },
    };
  };
  const world = new AnsweringWorld(rates(false));
  world.run(300);
  for (const hasFailed of [true, false]) {
    for (const [service, own] of Object.entries(rates(hasFailed))) world.change(service, own);
    world.run(hasFailed ? 120 : 200);
  }
  const closed = readClosed(world);
  expect(Math.abs(closed.lostWork!.count / 2400 - 1)).toBeLessThan(0.15);
});

test('a new leader states its total as a lower bound', () => {
  const world = createShop();
  play(world, [BROKEN, 60]);
  world.elect();
  play(world, [BROKEN, 60], [GOOD, 200]);
  const { lostWork } = readClosed(world);
  expect(lostWork).toEqual({ count: expect.any(Number), unit: 'request', isPartial: true });
  expect(lostWork!.count).toBeGreaterThan(1100);
  expect(lostWork!.count).toBeLessThan(2550);
});

test('a new leader keeps the totals of a problem that was over', () => {
  const world = createShop();
  play(world, [BROKEN, 60], [GOOD, 25]);
  expect(world.open).toEqual([]);
  world.elect();
  world.run(200);
  expectTotals(readClosed(world), 1200, 60);
});

test('totals are dropped if an older release has resumed and ended the problem since', () => {
  const world = createShop();
  play(world, [BROKEN, 60], [GOOD, 200]);
  const closed = world.current.closed[0]!;
  expect(removeTrackingFields(closed)).toHaveProperty('lostWork');
  const later = removeTrackingFields({ ...closed, closedAtUnixMs: closed.closedAtUnixMs! + 60_000 });
  expect([later.lostWork, later.lastedMs]).toEqual([undefined, undefined]);
});

test('a problem closes under the title that its receiver has got', () => {
  const world = createShop();
  play(world, [GOOD, 300], [{ 200: 17.2, 500: 2.8, failure: BUG }, 120]);
  play(world, [{ 200: 14, 500: 6, failure: BUG }, 120], [GOOD, 200]);
  const [opening, closing] = listSent(world);
  expect(closing?.change).toBe('closed');
  expect(world.current.closed[0]?.title).not.toBe(opening?.problem.title);
  expect(closing?.problem.title).toBe(opening?.problem.title);
});

test('the share of an open problem follows the truth, up and down', () => {
  const world = createShop();
  for (const share of [0.14, 0.62, 0.3]) {
    play(world, [{ 200: 20 * (1 - share), 500: 20 * share, failure: BUG }, share === 0.14 ? 120 : 20]);
    expect(Math.abs(Number.parseInt(world.open[0]?.impact ?? '') / 100 - share)).toBeLessThan(0.1);
  }
});

test('erasing texts also erases the paths in the titles that were sent', () => {
  const world = createShop();
  play(world, [BROKEN, 60]);
  expect(JSON.stringify(world.current.told)).toContain('/cart');
  const entries = erasure(world.current, null, world.nowUnixMs).edits.flatMap((edit) =>
    edit.kind === 'told' ? edit.told : [],
  );
  expect(entries).toHaveLength(1);
  expect(JSON.stringify(entries)).not.toContain('/cart');
});

describe('requests that fail before routing', () => {
  function breakAndRepair(afterwards: Rates): AnsweringWorld {
    const world = createShop();
    world.change('shop', { [CART]: {}, 'GET /*': BROKEN });
    world.run(60);
    expect(world.open).toHaveLength(1);
    world.change('shop', { [CART]: afterwards, 'GET /*': { failure: BUG } });
    world.run(60);
    return world;
  }

  test('are resolved within a minute once other routes succeed', () => {
    expect(breakAndRepair(GOOD).sent).toEqual(['opened service/shop', 'closed service/shop']);
  });

  test('are not resolved by idleness', () => {
    expect(breakAndRepair({}).open).toHaveLength(1);
  });
});
