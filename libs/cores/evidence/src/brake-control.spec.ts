/**
 * When many are silent at once: whom a brake protects, and until when.
 *
 * @slow
 */
import { settled, until } from '../testing/settled.js';
import type { World } from '../testing/world.js';

test('processes that are stopped are no part of a mass: a host that is gone beside them is found', () => {
  const world = settled({ nodes: 12, zones: 3 });
  for (const nodeId of ['n1', 'n4']) world.set(nodeId, 'stopped');
  world.runUntil(world.nowMs + 5000);
  world.set('n7', 'gone');
  expect(until(world, 'n7', 'DOWN', 10_000)).toBeLessThanOrEqual(5000);
  expect(world.membership.brakes()).toEqual([]);
});

test('many that stand still at once are one event: the brake holds them, and they go on when their host does', () => {
  const world = settled({ nodes: 7, zones: 1 });
  const paused = ['n1', 'n2', 'n3', 'n4'];
  for (const nodeId of paused) world.set(nodeId, 'stopped');
  world.runUntil(world.nowMs + 20_000);
  expect(paused.map((nodeId) => world.status(nodeId))).toEqual(paused.map(() => 'SUSPECT'));
  expect(world.membership.brakes().map(({ nodeIds }) => nodeIds)).toEqual([paused]);
  for (const nodeId of paused) world.set(nodeId, 'well');
  world.runUntil(world.nowMs + 5000);
  expect(world.membership.brakes()).toEqual([]);
  world.runUntil(world.nowMs + 60_000);
  expect(world.commits.flat().join()).not.toContain('DOWN');
});

/** When each that was stopped went DOWN, in seconds from now on. */
function downs(world: World, forMs: number): Record<string, number> {
  const fromMs = world.nowMs;
  const at: Record<string, number> = {};
  world.onTransition = ({ member }) => {
    if (member.status === 'DOWN') at[member.nodeId] = (world.nowMs - fromMs) / 1000;
  };
  world.runUntil(fromMs + forMs);
  return at;
}

test('who stands still beyond the hold of a brake is given up one by one, each zone at its own pace, and who wakes meanwhile is not', () => {
  const world = settled({ nodes: 12, zones: 2 });
  world.membership.raise(2);
  for (let at = 1; at <= 6; at++) world.set(`n${at}`, 'stopped');
  world.after(90_000, () => [5, 6].forEach((at) => world.set(`n${at}`, 'well')));
  const at = downs(world, 200_000);
  expect(Object.keys(at)).toEqual(['n1', 'n2', 'n3', 'n4']);
  const [n1 = 0, n2 = 0, n3 = 0, n4 = 0] = Object.values(at);
  expect(Math.min(n1, n2)).toBeGreaterThan(60);
  expect(Math.min(n3 - n1, n4 - n2)).toBeGreaterThanOrEqual(10);
  expect(Math.max(n3 - n1, n4 - n2)).toBeLessThan(12);
});

test('when a paused host goes on, those of its processes that wake last are not given up because the first did', () => {
  const world = settled({ nodes: 20, zones: 2 });
  for (let at = 1; at <= 8; at++) world.set(`n${at}`, 'stopped');
  for (let at = 1; at <= 7; at++) world.after(30_000 + at * 1000, () => world.set(`n${at}`, 'well'));
  const at = downs(world, 100_000);
  expect(Object.keys(at)).toEqual(['n8']);
  // Released with the third or so that is back; from there on it has the time of one that stands still alone.
  expect(at['n8']).toBeGreaterThan(45);
  expect(at['n8']).toBeLessThan(55);
});

test('one that stands still alone is given up after failure.timeoutMs', () => {
  const world = settled({ nodes: 7, zones: 1 });
  world.set('n1', 'stopped');
  expect(until(world, 'n1', 'DOWN', 20_000)).toBeGreaterThan(10_000);
  expect(world.membership.brakes()).toEqual([]);
});

test('everything silent at once is braked at the deadline, and nobody is removed however long it lasts', () => {
  const world = settled({ nodes: 6, zones: 3 });
  for (const nodeId of world.nodes.keys()) world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 3000);
  expect(world.membership.brakes().length).toBeGreaterThan(0);
  world.runUntil(world.nowMs + 300_000);
  expect(world.commits.flat().join()).not.toContain('DOWN');
  for (const nodeId of world.nodes.keys()) world.set(nodeId, 'well');
  world.runUntil(world.nowMs + 2000);
  expect(world.membership.brakes()).toEqual([]);
  // Not even those whose first beat comes after the brake was released.
  world.runUntil(world.nowMs + 60_000);
  expect(world.commits.flat().join()).not.toContain('DOWN');
});

test('a fraction of 1 turns the brake off', () => {
  const world = settled({ nodes: 6, zones: 3, brakeFraction: 1 });
  for (const nodeId of ['n1', 'n2', 'n3', 'n4']) world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 20_000);
  expect(world.status('n1')).toBe('DOWN');
  expect(world.membership.brakes()).toEqual([]);
});

test('who was under a brake has a full deadline when it is released', () => {
  const world = settled({ nodes: 6, zones: 3 });
  for (const nodeId of world.nodes.keys()) world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 90_000);
  const brakes = world.membership.brakes();
  expect(brakes.length).toBeGreaterThan(0);
  for (const { zone } of brakes)
    world.apply({
      kind: 'release',
      term: 1,
      atUnixMs: world.now.unixMs,
      zone,
      reason: { kind: 'text', text: 'said so' },
    });
  for (let at = 2; at <= 6; at++) world.set(`n${at}`, 'well');
  const releasedMs = world.nowMs;
  expect(until(world, 'n1', 'DOWN', 30_000)).toBeGreaterThan(2000);
  expect(world.nowMs).toBeGreaterThan(releasedMs + 2000);
});

test('a pause of ours does not release a brake: who is not overdue for a moment is not back', () => {
  const world = settled({ nodes: 12, zones: 3 });
  for (const nodeId of ['n1', 'n4', 'n7', 'n10']) world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 6000);
  expect(world.membership.brakes()).toHaveLength(1);
  world.commits.length = 0;
  for (let pauses = 0; pauses < 3; pauses++) {
    world.pause(6000);
    world.runUntil(world.nowMs + 9000);
  }
  expect(world.commits.flat().filter((line) => line.startsWith('brake'))).toEqual([]);
  for (const nodeId of ['n1', 'n4', 'n7', 'n10']) world.set(nodeId, 'well');
  world.runUntil(world.nowMs + 2000);
  expect(world.membership.brakes()).toEqual([]);
});
