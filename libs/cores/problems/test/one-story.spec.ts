/** Tests that one cause makes one page, with its own title and start, and that nobody is paged for the past. */
import { findLeadingStart } from '../src/state/conditions.js';
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';

const DB = 'postgres://db:5432';
const BUG = { class: 'bug', error: 'TypeError: x', at: 'pay (pay.js:4)', via: '' } as const;
const HUNG = { class: 'timeout', code: 'hung', via: DB } as const;

function start(routes: Record<string, Rates>): AnsweringWorld {
  const world = new AnsweringWorld({ shop: routes });
  world.run(300, 5);
  return world;
}

const listTold = ({ messages }: AnsweringWorld): string[] =>
  messages.flatMap(({ notifications }) =>
    notifications.map(({ change, problem }) =>
      change === 'closed' ? change : `${problem.severity}: ${problem.title}`,
    ),
  );

describe('a route that has hung on a database', () => {
  function repair(bookings: Rates): AnsweringWorld {
    const world = start({ 'GET /rooms': { 200: 3 }, 'GET /bookings': { 200: 1 }, [DB]: { 200: 4 } });
    const calls = { 200: 3, 500: 1, failure: { class: 'timeout', code: 'timeout' }, failedMs: 10_000 } as const;
    world.change('shop', { 'GET /bookings': { 500: 1, failure: HUNG }, [DB]: calls });
    world.run(40);
    expect(world.open).toMatchObject([{ key: 'dependency/db:5432', severity: 'critical' }]);
    world.messages.length = 0;
    world.change('shop', { 'GET /bookings': bookings, [DB]: { 200: 3 } });
    world.run(120);
    return world;
  }

  test('is no new problem if its clients stay away after the repair', () => {
    expect(listTold(repair({ 200: 0, failure: HUNG }))).toEqual(['closed']);
  });

  test('is one if it goes on failing', () => {
    expect(listTold(repair({ 500: 1, failure: BUG }))).toContain('critical: shop: GET /bookings returns 500');
  });
});

describe('a database that refuses all connections', () => {
  const failure = { class: 'connect', code: 'ECONNREFUSED' } as const;
  const answer = (status: number): Record<string, Rates> => ({
    'GET /a': { [status]: 10, failure: { ...failure, via: DB } },
    [DB]: { [status]: 10, failure },
  });

  function restart(world: AnsweringWorld, seconds: number): string[] {
    world.change('shop', answer(500));
    world.run(seconds);
    world.change('shop', answer(200));
    world.run(25);
    return listTold(world).map((told) => told.split(':')[0]!);
  }

  test('for three seconds is a warning, and a longer return pages', () => {
    const world = start(answer(200));
    expect(restart(world, 3)).toEqual(['warning']);
    expect(restart(world, 8)).toEqual(['warning', 'critical']);
  });

  test('for eight seconds pages', () => {
    expect(restart(start(answer(200)), 8)).toEqual(['critical']);
  });
});

describe('requests that reach no route', () => {
  function stray(failure: Rates['failure']): AnsweringWorld {
    const world = start({ 'GET /a': { 200: 10 } });
    world.change('shop', { 'POST /*': { 500: 0.3, failure } });
    world.run(700, 5);
    return world;
  }

  test('are no problem if they get 501', () => {
    expect(listTold(stray({ class: 'other', code: '501', via: '' }))).toEqual([]);
  });

  test('are one if they throw, but lend neither title nor start to a new fault', () => {
    const world = stray({ ...BUG, at: 'parse (body.js:9)' });
    expect(listTold(world)[0]).toContain('POST /*');
    const fromUnixMs = world.nowUnixMs;
    world.change('shop', { 'GET /a': { 500: 5, 200: 5, failure: BUG } });
    world.run(15);
    const { problem } = world.messages.at(-1)!.notifications[0]!;
    expect(problem.title).toMatch(/^shop: GET \/a returns 500/);
    expect(findLeadingStart(problem)).toBeGreaterThan(fromUnixMs);
  });
});
