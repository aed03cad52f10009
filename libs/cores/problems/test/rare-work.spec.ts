/**
 * Tests that rare work is rated by who is hurt since the onset, beside a route that many more requests browse.
 *
 * @slow
 */
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';

const BUG = { class: 'bug', error: 'TypeError: x', at: 'pay (pay.js:1)', via: '' };
const ROUTE = 'POST /checkout';
const CLIENTS = { served: 100, hurt: 100 };
/** Ten clients page. Chance may hide the share for a few more, and more are lost while the message is on its way. */
const LOST_MAX = 15;
const STEP_SECONDS = 10;

const listSent = ({ messages }: AnsweringWorld) =>
  messages.flatMap(({ notifications }) => notifications.map(({ change, problem }) => `${change} ${problem.severity}`));
const isPaged = (world: AnsweringWorld) => listSent(world).some((sent) => sent.endsWith('critical'));

/** The history holds `historyCount` pieces of the rare series. */
function start(usual: Rates, historyCount = 50, name = ROUTE): AnsweringWorld {
  const world = new AnsweringWorld({ shop: { 'GET /items': { 200: 2, served: 100 }, [name]: usual } });
  world.run(historyCount / (usual[200] ?? 1), STEP_SECONDS);
  return world;
}

/** Returns the number of failures and refusals until the page, or Infinity if none comes within that time. */
function countLostUntilPage(world: AnsweringWorld, secondsMax: number): number {
  for (let second = 0; second < secondsMax && !isPaged(world); second += STEP_SECONDS)
    world.run(STEP_SECONDS, STEP_SECONDS);
  const { failed = 0, refused = 0 } = world.countAnswers('shop', ROUTE) ?? {};
  return isPaged(world) ? failed + refused : Infinity;
}

describe.each([4, 120])('with a checkout every %d s', (gapSeconds) => {
  const rate = 1 / gapSeconds;

  test.each([0.2, 0.6])('the failure of %d of them pages by about the tenth client, and only once', (share) => {
    const world = start({ 200: rate, ...CLIENTS });
    world.change('shop', { [ROUTE]: { 200: (1 - share) * rate, 500: share * rate, failure: BUG, ...CLIENTS } });
    expect(countLostUntilPage(world, 100 * gapSeconds)).toBeLessThanOrEqual(LOST_MAX);
    world.run(30 * gapSeconds, STEP_SECONDS);
    expect(listSent(world).filter((sent) => sent.endsWith('critical'))).toHaveLength(1);
  });

  test('the refusal of all of them pages by about the tenth client', () => {
    const world = start({ 200: rate, ...CLIENTS });
    world.change('shop', { [ROUTE]: { 400: rate, ...CLIENTS } });
    expect(countLostUntilPage(world, 30 * gapSeconds)).toBeLessThanOrEqual(LOST_MAX);
  });
});

describe('with a checkout every 10 s', () => {
  const USUAL: Rates = { 200: 0.1, ...CLIENTS };
  const A_THIRD_FAILS: Rates = { 200: 0.067, 500: 0.033, failure: BUG, ...CLIENTS };

  test('twenty good pieces are history enough', () => {
    const world = start(USUAL, 20);
    world.change('shop', { [ROUTE]: A_THIRD_FAILS });
    expect(countLostUntilPage(world, 1000)).toBeLessThanOrEqual(LOST_MAX);
  });

  test('each failure counts as a client where clients are not told apart', () => {
    const world = start({ 200: 0.1 });
    world.change('shop', { [ROUTE]: { 200: 0.067, 500: 0.033, failure: BUG } });
    expect(countLostUntilPage(world, 1000)).toBeLessThanOrEqual(LOST_MAX);
  });

  test('a handler pages like a route', () => {
    const world = start({ 200: 0.1 }, 100, 'handler Orders.confirm');
    world.change('shop', { 'handler Orders.confirm': { 200: 0.07, 500: 0.03, failure: BUG } });
    world.run(600, STEP_SECONDS);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });

  test('an onset is forgotten when the usual share returns', () => {
    const world = start(USUAL);
    for (let spell = 0; spell < 4; spell++) {
      world.change('shop', { [ROUTE]: A_THIRD_FAILS });
      world.run(120, STEP_SECONDS);
      world.change('shop', { [ROUTE]: USUAL });
      world.run(3000, STEP_SECONDS);
    }
    expect(world.countAnswers('shop', ROUTE)?.failed).toBeGreaterThan(10);
    expect(isPaged(world)).toBe(false);
  });

  test.each<[string, Rates, Rates]>([
    ['three clients keep failing', USUAL, { ...A_THIRD_FAILS, hurt: 3 }],
    ['a fifth has always failed', { ...USUAL, 500: 0.025, failure: BUG }, { ...USUAL, 500: 0.025, failure: BUG }],
    ['half are sold out', USUAL, { 200: 0.05, 409: 0.05, ...CLIENTS }],
    ['a swarm is refused beside the usual clients', USUAL, { ...USUAL, 404: 2 }],
    ['three clients are refused, and nobody else comes', USUAL, { 400: 0.01, ...CLIENTS, hurt: 3 }],
  ])('nobody is paged if %s', (_, before, after) => {
    const world = start(before);
    world.change('shop', { [ROUTE]: after });
    expect(countLostUntilPage(world, 1500)).toBe(Infinity);
  });
});
