/**
 * Tests that losses are judged by who loses, where members tell their clients apart.
 *
 * @slow
 */
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';

const BUG = { class: 'bug', error: 'TypeError: x', at: 'cart (cart.js:1)', via: '' };
const severities = ({ messages }: AnsweringWorld) =>
  messages.flatMap(({ notifications }) => notifications.map(({ problem }) => problem.severity));

function play(before: Rates, after: Rates, seconds: number): AnsweringWorld {
  const world = new AnsweringWorld({ shop: { 'GET /cart': before } });
  world.run(600, 5);
  world.change('shop', { 'GET /cart': { ...before, ...after } });
  world.run(seconds);
  return world;
}

describe('failures of half of the requests of a quiet service', () => {
  const FAILING = { 500: 1, failure: BUG };

  test('are a warning if one of sixty clients retries, and the message says so', () => {
    const world = play({ 200: 1, served: 60 }, { ...FAILING, hurt: 1 }, 150);
    expect(severities(world)).toEqual(['warning']);
    expect(world.open[0]?.impact).toContain('One client is affected.');
  });

  test('page if they hit many clients, although as many requests succeed as usual', () => {
    const world = play({ 200: 1, served: 60 }, { ...FAILING, hurt: 50 }, 30);
    expect(world.open).toMatchObject([{ severity: 'critical', impact: expect.stringMatching(/About \d+ clients/) }]);
  });

  test.each<[string, Rates]>([
    ['all work has one key', { served: 1, hurt: 1 }],
    ['three proxies are all the clients', { served: 3, hurt: 3 }],
    ['the clients of the failures are not reported', { served: 60 }],
  ])('page if they replace good work and %s, without a word about clients', (_, { served, hurt }) => {
    const world = play({ 200: 2, served }, { ...FAILING, 200: 1, hurt }, 30);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
    expect(world.open[0]?.impact).not.toContain('client');
  });
});

test('one client that has nearly all work, as a frontend has, pages once nobody has been served for minutes', () => {
  const world = play({ 200: 2, served: 20 }, { 200: 0.02, 500: 2, failure: BUG, hurt: 1 }, 60);
  expect(world.open).toMatchObject([{ severity: 'warning' }]);
  world.run(150);
  expect(world.open).toMatchObject([{ severity: 'critical' }]);
});

describe('refusals of a twentieth of the requests', () => {
  test('are a warning within two minutes if they hit many clients, until they end', () => {
    const world = play({ 200: 3, served: 100 }, { 401: 0.15, hurt: 30 }, 120);
    expect(world.open).toMatchObject([{ severity: 'warning', title: expect.stringContaining('returns 401') }]);
    world.change('shop', { 'GET /cart': { 200: 3, served: 100 } });
    world.run(180);
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  });

  test.each<[string, Rates, Rates]>([
    ['they hit three clients', {}, { 401: 0.15, hurt: 3 }],
    ['so many clients are always refused', { 401: 0.15, hurt: 100 }, {}],
    [
      'a campaign brings ten times the clients, with their usual mistakes',
      { 401: 0.15, hurt: 100 },
      { 200: 30, 401: 1.5 },
    ],
  ])('send nothing if %s', (_, before, after) => {
    expect(play({ 200: 3, served: 100, ...before }, after, 600).sent).toEqual([]);
  });
});

test('eight of sixty clients that lose their sessions are sent, with their number, by a service that has just begun', () => {
  const world = new AnsweringWorld({ shop: { 'GET /cart': { 200: 4, served: 60 } } });
  world.run(150, 5);
  world.change('shop', { 'GET /cart': { 200: 3.6, 401: 0.4, served: 60, hurt: 8 } });
  world.run(50);
  expect(world.open).toMatchObject([{ impact: expect.stringMatching(/return 401\. About 8 clients/) }]);
});

test('refusals of all requests of the one busy client are a warning after three minutes', () => {
  const world = play({ 200: 3, served: 20 }, { 200: 0.02, 401: 3, hurt: 1 }, 120);
  expect(world.sent).toEqual([]);
  world.run(90);
  expect(world.open).toMatchObject([{ severity: 'warning' }]);
});

test.each([
  [1, 'warning'],
  [40, 'critical'],
])('the %d hurt clients at the entry also rate the service behind it', (hurt, severity) => {
  const CARTS = 'http://carts:80';
  const world = new AnsweringWorld({
    web: { 'GET /cart': { 200: 3, served: 60 }, [CARTS]: { 200: 3 } },
    carts: { 'GET /carts/:id': { 200: 3, served: 1 } },
  });
  world.run(300, 5);
  world.change('web', {
    'GET /cart': { 200: 3, 500: 2, failure: { via: CARTS }, served: 60, hurt },
    [CARTS]: { 200: 3, 500: 2 },
  });
  world.change('carts', { 'GET /carts/:id': { 200: 3, 500: 2, failure: BUG, served: 1, hurt: 1 } });
  world.run(90);
  expect(new Set(severities(world))).toEqual(new Set([severity]));
  expect(world.open).toMatchObject([{ key: 'service/carts' }]);
});
