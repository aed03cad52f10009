import { AnsweringWorld } from '../testing/answering-world.js';

const HOUR = 3600;
const at = (perSecond: number) => ({ 'GET /a': { 200: perSecond } });
const fleetAt = (times: number) => ({
  web: { ...at(5 * times), 'http://orders:80': { 200: 2 * times } },
  api: at(1.5 * times),
  orders: at(2 * times),
});

function fleet(hours = 3.5): AnsweringWorld {
  const world = new AnsweringWorld(fleetAt(1));
  world.run(hours * HOUR, 100);
  world.run(20);
  return world;
}

test('a broken ingress is one page for all services behind it, until requests return', () => {
  const world = fleet();
  Object.assign(world.rates, fleetAt(0.01));
  world.run(28);
  expect(world.sent).toEqual(['opened service/web']);
  world.run(HOUR, 100);
  expect(world.open).toMatchObject([
    {
      severity: 'critical',
      title: 'Requests have stopped reaching web and api',
      affected: [{ name: 'api' }, { name: 'orders' }],
    },
  ]);
  Object.assign(world.rates, fleetAt(1));
  world.run(90);
  expect(world.sent).toEqual(['opened service/web', 'closed service/web']);
});

test('a small public service that alone gets no more requests may have been retired, and pages nobody', () => {
  const world = fleet(25);
  world.change('api', at(0));
  world.run(60);
  expect(world.open).toMatchObject([{ severity: 'warning', key: 'service/api' }]);
});

test.each<[string, number, (world: AnsweringWorld) => void]>([
  ['a load test of two hours ends', 2, (world) => Object.assign(world.rates, fleetAt(0))],
  ['a small entry has its first evening', 3.5, (world) => world.change('api', at(0))],
  ['its callers no longer use a service', 3.5, (world) => world.change('orders', at(0))],
  [
    'the members of a service leave',
    3.5,
    (world) => {
      world.change('web', at(0));
      world.set('web-1', 'LEFT');
    },
  ],
  [
    'the evening comes',
    3.5,
    (world) => {
      for (let times = 1; times > 0.001; times *= 0.7) {
        Object.assign(world.rates, fleetAt(times));
        world.run(120, 10);
      }
    },
  ],
])('nothing is sent when %s', (_, hours, happen) => {
  const world = fleet(hours);
  happen(world);
  world.run(120, 5);
  expect(world.sent).toEqual([]);
});

test('a service that closes every evening is missed only before that time', () => {
  const world = new AnsweringWorld({ market: at(0) });
  const play = (hours: number, perSecond: number) => {
    world.change('market', at(perSecond));
    world.run(hours * HOUR, 100);
  };
  for (const _ of [1, 2]) {
    play(18, 0);
    play(6, 1.5);
  }
  play(18, 0);
  expect(world.sent).toEqual([]);
  play(3, 1.5);
  play(0.1, 0);
  expect(world.sent).toEqual(['opened service/market']);
});
