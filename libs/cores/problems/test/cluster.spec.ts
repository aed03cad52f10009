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

test.each([
  ["Muster's producer is part of the bus's problem", {}, ['cluster/bus']],
  ["a team's producer has a problem of its own", { 'muster-owner': 'team' }, ['cluster/bus', 'service/producer']],
])('while the embedded bus is away and producers fail, %s', (_, tags, keys) => {
  const world = new World();
  const nodeIds = world.add('producer', 1, { tags });
  world.facts = { ...world.facts, bus: { detail: 'refused', sinceUnixMs: 0, wasUp: true, isKafka: false } };
  const failing = { cause: 'errors', detail: '', isTotal: true, isOut: false, sinceUnixMs: world.nowUnixMs };
  world.set(nodeIds, 'DEGRADED', undefined, { failing });
  for (let second = 1; second <= 40; second++) {
    world.report(nodeIds, { results: { count: 10 * second, failed: 10 * second } });
    world.run(1);
  }
  expect(world.open.map(({ key }) => key).toSorted()).toEqual(keys);
});
