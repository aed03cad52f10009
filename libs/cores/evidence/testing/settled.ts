/** Worlds in which everybody is well, to be disturbed by a test. */
import { World, type WorldOptions } from './world.js';

/** A world in which all members are HEALTHY, with its recorded output cleared. */
export function settled(options: WorldOptions): World {
  const world = new World(options);
  world.runUntil(40_000);
  expect([...world.nodes.keys()].map((nodeId) => world.status(nodeId))).toEqual(
    [...world.nodes.keys()].map(() => 'HEALTHY'),
  );
  world.lines.length = 0;
  world.commits.length = 0;
  return world;
}

/** Milliseconds from now until the node has that status; Infinity when it does not get it in that time. */
export function until(world: World, nodeId: string, status: string, limitMs: number): number {
  const fromMs = world.nowMs;
  while (world.nowMs < fromMs + limitMs) {
    world.runUntil(world.nowMs + 10);
    if (world.status(nodeId) === status) return world.nowMs - fromMs;
  }
  return Infinity;
}
