/** @slow */
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';

type Routes = Record<string, Rates>;

const HOUR = 3600;
const titles = ({ open }: AnsweringWorld) => open.map(({ severity, title }) => `${severity}: ${title}`);

function play(before: Routes, after: Routes, seconds: number): AnsweringWorld {
  const world = new AnsweringWorld({ shop: before });
  world.run(300, 5);
  world.change('shop', after);
  world.run(seconds);
  return world;
}

describe('refusals of a part of the work', () => {
  const FILES = { 'GET /files': { 200: 6 } };
  const A_THIRD_MISSING = { 'GET /files': { 200: 4, 404: 2 } };

  test('on one route are a warning with their share, until they end', () => {
    const world = play(FILES, A_THIRD_MISSING, 60);
    expect(titles(world)).toEqual(['warning: shop: GET /files returns 404 for some requests']);
    expect(Number(/^(\d+)%/.exec(world.open[0]?.impact ?? '')?.[1])).toBeCloseTo(33, -1.3);
    world.run(2 * HOUR, 10);
    world.change('shop', FILES);
    world.run(90);
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  });

  test('on several routes page, as failures would', () => {
    const after = { 'GET /a': { 200: 10, 401: 5 }, 'GET /b': { 200: 10, 401: 5 } };
    const world = play({ 'GET /a': { 200: 15 }, 'GET /b': { 200: 15 } }, after, 60);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });

  test('are accepted after a day, because nearly all users are still served', () => {
    const world = play(FILES, A_THIRD_MISSING, 60);
    world.run(25 * HOUR, 100);
    expect(world.state.closed[0]?.timeline?.at(-1)?.kind).toBe('accepted');
    expect(world.open).toEqual([]);
  });

  test.each<[string, Routes]>([
    ['a scraper beside the usual requests', { 'GET /files': { 200: 6, 404: 3 } }],
    ['a sale in which as many as ever succeed', { 'GET /files': { 200: 6, 409: 40 } }],
    ['a campaign with the usual mistakes', { 'GET /files': { 200: 30, 400: 1 } }],
  ])('are not seen in %s', (_, after) => {
    expect(play(FILES, after, 900).sent).toEqual([]);
  });
});

describe('error replies of a handler', () => {
  const HANDLER = 'handler Users.register';

  test('page if they replace its successes', () => {
    const world = play({ [HANDLER]: { 200: 2 }, 'handler Users.find': { 200: 9 } }, { [HANDLER]: { 400: 2 } }, 30);
    expect(titles(world)).toEqual(['critical: shop: handler Users.register returns errors']);
  });

  test('send nothing if there are only a few', () => {
    const world = play({ [HANDLER]: { 200: 0.05 } }, { [HANDLER]: { 400: 0.5 } }, 12);
    world.change('shop', { [HANDLER]: {} });
    world.run(900, 5);
    expect(world.sent).toEqual([]);
  });
});

describe('a route that gets no more requests', () => {
  const BOTH = { 'GET /index': { 200: 3 }, 'GET /files': { 200: 3 } };

  test('is a warning while the rest goes on, until they return', () => {
    const world = play(BOTH, { 'GET /files': {} }, 95);
    expect(titles(world)).toEqual(['warning: shop: GET /files no longer gets requests']);
    world.change('shop', BOTH);
    world.run(60);
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  });

  test('is part of the problem of the route that users need first', () => {
    const world = play(BOTH, { 'GET /index': { 200: 2, 500: 1.5 }, 'GET /files': {} }, 200);
    expect(world.sent).toEqual(['opened service/shop']);
  });

  test('is sent on its first night only, if it closes every night', () => {
    const world = play(BOTH, {}, 0);
    for (const _ of [1, 2, 3]) {
      world.change('shop', { 'GET /files': {} });
      world.run(12 * HOUR, 100);
      world.change('shop', BOTH);
      world.run(12 * HOUR, 100);
    }
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  });

  test.each<[string, Routes]>([
    ['all traffic ends', { 'GET /index': {}, 'GET /files': {} }],
    ['it gets a fifth of its requests', { 'GET /files': { 200: 0.6 } }],
    ['its clients move to a new route', { 'GET /files': {}, 'GET /v2/files': { 200: 3 } }],
    ['its clients move to a known route', { 'GET /files': {}, 'GET /index': { 200: 6 } }],
    ['it redirects to its successor', { 'GET /files': { 301: 3 }, 'GET /v2/files': { 200: 3 } }],
  ])('is not reported when %s', (_, after) => {
    expect(play(BOTH, after, 900).sent).toEqual([]);
  });

  test('is not reported if it was a campaign that began after its service', () => {
    const world = play({ 'GET /index': { 200: 3 } }, { 'GET /offer': { 200: 10 } }, 0);
    world.run(HOUR, 10);
    world.change('shop', { 'GET /offer': {} });
    world.run(900, 5);
    expect(world.sent).toEqual([]);
  });
});

test('a loss without a cause names the server that has failed twice and is no longer called', () => {
  const UPSTREAM = 'http://origin:8000';
  const world = play({ 'GET /items': { 200: 6 }, [UPSTREAM]: { 200: 2 } }, { [UPSTREAM]: { 500: 2 } }, 1);
  world.change('shop', { 'GET /items': { 200: 4, 404: 2 }, [UPSTREAM]: {} });
  world.run(60);
  expect(world.open.map(({ reason }) => reason)).toEqual([expect.stringMatching(/At the same time.*origin:8000/)]);
});

test("a loss that begins in a burst is sent within 45 s of the burst's end", () => {
  const world = play({ 'GET /files': { 200: 50 } }, { 'GET /files': { 200: 120, 404: 60 } }, 20);
  world.change('shop', { 'GET /files': { 200: 33, 404: 17 } });
  world.run(45);
  expect(world.sent).toEqual(['opened service/shop']);
});

test('a dip in the traffic beside a scraper is no loss', () => {
  const world = play({ 'GET /files': { 200: 20 } }, { 'GET /files': { 200: 20, 404: 10 } }, 400);
  world.change('shop', { 'GET /files': { 200: 11, 404: 10 } });
  world.run(120);
  expect(world.sent).toEqual([]);
});
