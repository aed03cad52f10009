/** A killed container closes its lanes, and then nothing answers or refuses at its address. */
import { settled, until } from '../testing/settled.js';
import type { World } from '../testing/world.js';

const closeLane = (world: World, nodeId: string) => world.step({ kind: 'lane', nodeId, incarnation: 1, is: 'closed' });

test.each([0, 250, 500, 750, 950])('killed at +%d ms, it is SUSPECT after one probe and DOWN within 1.5 s', (atMs) => {
  const world = settled({ nodes: 8 });
  world.runUntil(world.nowMs + atMs);
  const killedAtMs = world.nowMs;
  world.set('n1', 'gone');
  closeLane(world, 'n1');
  expect(until(world, 'n1', 'SUSPECT', 5000)).toBeLessThan(550);
  until(world, 'n1', 'DOWN', 5000);
  expect(world.nowMs - killedAtMs).toBeLessThan(1500);
  // Only a refused connection proves a crash.
  expect(world.observer.why('n1', world.now)?.lastVerdict?.evidence.class).toBe('unreachable');
});

test.each<[string, (world: World) => void]>([
  ['it answers probes', () => undefined],
  ['another member reaches it', (world) => (world.hides = (_, by) => by === 'self')],
  [
    'no other member answers',
    (world) => {
      world.mutes.add('n1');
      world.nodes.forEach(({ nodeId }) => world.deaf.add(nodeId));
    },
  ],
])('a closed lane changes nothing if %s', (_, prepare) => {
  const world = settled({ nodes: 8 });
  const before = world.commits.length;
  prepare(world);
  closeLane(world, 'n1');
  world.runUntil(world.nowMs + 10_000);
  expect(world.commits.slice(before)).toEqual([]);
});

test('a member whose heartbeats go on is never DOWN for a closed lane and silent probes', () => {
  const world = settled({ nodes: 8 });
  world.mutes.add('n1');
  closeLane(world, 'n1');
  world.runUntil(world.nowMs + 30_000);
  expect(world.lines.filter((line) => line.includes('DOWN'))).toEqual([]);
  expect(world.status('n1')).toBe('HEALTHY');
});

test('a brake protects many containers that vanish together', () => {
  const world = settled({ nodes: 8 });
  const gone = ['n1', 'n2', 'n3', 'n4'];
  for (const nodeId of gone) world.set(nodeId, 'gone');
  for (const nodeId of gone) closeLane(world, nodeId);
  world.runUntil(world.nowMs + 10_000);
  expect(gone.map((nodeId) => world.status(nodeId))).toEqual(Array(4).fill('SUSPECT'));
});
