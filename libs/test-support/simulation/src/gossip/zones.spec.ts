/** @slow */
import { encodeTags } from '@muster/gossip-node/protocol';
import { established, metaOf, nameOf } from './established.js';
import type { GossipWorld } from './gossip-world.js';
import { lose, propagation, reported } from './scenarios.js';

const SCALE = { members: 66, zones: 3, seed: 1, settings: { flatMembersMax: 32 } };

const running = (world: GossipWorld) => [...world.members.values()].filter(({ process }) => process === 'runs');
const inZone = (world: GossipWorld, zone: string, role?: string): string[] =>
  running(world)
    .filter((one) => one.zone === zone && (role ?? one.core.role) === one.core.role)
    .map(({ name }) => name);

function spreadMs(world: GossipWorld, from: string): number {
  world.seen.length = 0;
  world.get(from).give({ kind: 'publish', name: 'deploy', payload: new Uint8Array(), isCoalesced: false });
  return world.runUntil(
    () => world.seen.filter(({ report }) => report.kind === 'event').length === running(world).length,
    10_000,
  );
}

test.each([
  ['up to flatMembersMax', { settings: { flatMembersMax: 66 } }],
  ['in a single zone', { zones: 1 }],
  ['in small zones', { zones: 6 }],
])('gossip is flat %s', (_, more) => {
  expect(new Set(running(established({ ...SCALE, ...more })).map(({ core }) => core.role))).toEqual(new Set(['flat']));
});

test('A16: relays bring a change to all zones with a fraction of the traffic between zones', () => {
  const [zoned, flat] = [propagation(SCALE, 3), propagation({ ...SCALE, settings: {} }, 3)];
  expect(Math.max(...zoned.timesMs)).toBeLessThan(1500);
  expect(zoned.crossZoneShare).toBeLessThan(flat.crossZoneShare / 4);
});

test('a zone whose relays fail still gets news, and has three new ones later', () => {
  const world = established(SCALE);
  const relays = inZone(world, 'zone-1', 'relay');
  expect(relays).toHaveLength(3);
  for (const name of relays) world.get(name).unplug();
  expect(spreadMs(world, nameOf(0))).toBeLessThan(1500);
  expect(world.runUntil(() => inZone(world, 'zone-1', 'relay').length === 3, 60_000, 1000)).toBeLessThan(60_000);
  expect(spreadMs(world, inZone(world, 'zone-1', 'zoned')[0] ?? '')).toBeLessThan(1500);
});

test('a new member and a serf agent send and get news, and the agent is no relay', () => {
  const world = established(SCALE);
  const agent = world.start('serf', nameOf(0), { meta: encodeTags({ zone: 'zone-0' }) });
  world.start('new', nameOf(0), { meta: metaOf(world, 2) });
  world.run(5000);
  expect(agent.core.role).toBe('flat');
  for (const from of ['serf', 'new']) expect(spreadMs(world, from)).toBeLessThan(1500);
});

test('the loss of a whole zone is found, and nobody else is taken for failed', () => {
  const world = established(SCALE);
  const lost = inZone(world, 'zone-2');
  expect(lose(world, lost)).toBeLessThan(30_000);
  expect(new Set(reported(world, 'failed'))).toEqual(new Set(lost));
});

test('there is one view again after a zone was cut off', () => {
  const world = established(SCALE);
  const all = [...world.members.keys()];
  world.cut(inZone(world, 'zone-2'));
  world.run(70_000);
  expect(world.get(nameOf(0)).sees('dead')).toHaveLength(22);
  world.cut();
  expect(world.runUntil(() => world.agree(all), 60_000, 2000)).toBeLessThan(60_000);
});
