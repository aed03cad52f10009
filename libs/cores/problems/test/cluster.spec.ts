import { World } from '../testing/world.js';

test.each([
  [null, 'cluster/behind'],
  [{ detail: 'refused', sinceUnixMs: 0, wasUp: true, isKafka: true }, 'cluster/bus'],
])('late heartbeats are one problem, with the outage %j', (bus, key) => {
  const world = new World();
  world.facts = { ...world.facts, bus, backlog: { cause: 'bus', forMs: 30_000 } };
  world.run(1);
  expect(world.open.map((problem) => problem.key)).toEqual([key]);
  world.facts = { ...world.facts, bus: null, backlog: null };
  world.run(120);
  expect(world.open).toEqual([]);
});
