/** Recurring faults from which scenarios are built. All times are virtual milliseconds. */
import type { SeededRandom } from './seeded-random.js';
import { ANY } from './simulated-network.js';
import type { SimulatedNode } from './simulated-node.js';
import type { World } from './world.js';

/** Without faults, all members are HEALTHY by this time. */
export const SETTLED_MS = 30_000;

/** Runs `act` at random times after `SETTLED_MS`, on average every `meanMs`. */
export function nowAndThen(world: World, random: SeededRandom, meanMs: number, act: () => void): void {
  const again = (): void => {
    world.clock.after(random.exponential(meanMs), () => {
      act();
      again();
    });
  };
  world.clock.at(SETTLED_MS, again);
}

/** Runs `act` periodically, for ever. */
export function every(world: World, firstMs: number, periodMs: number, act: () => void): void {
  world.clock.at(firstMs, () => {
    act();
    every(world, firstMs + periodMs, periodMs, act);
  });
}

/** A random running node. */
export function anyNode(world: World, random: SeededRandom): SimulatedNode | null {
  return (
    random.sample(
      world.nodes.filter(({ isRunning }) => isRunning),
      1,
    )[0] ?? null
  );
}

/** Crashes a node on average every `meanMs`, and restarts it one to two minutes later. */
export function crashes(world: World, meanMs: number, how: 'process' | 'host' | 'either'): void {
  const random = world.random.fork('crashes');
  nowAndThen(world, random, meanMs, () => {
    const node = anyNode(world, random);
    if (node === null) return;
    world.end(node, how === 'either' ? (random.chance(0.5) ? 'process' : 'host') : how);
    world.clock.after(random.between(60_000, 120_000), () => world.start(node));
  });
}

/** Pauses each node on average every `meanMs`. The coordinator is not paused. */
export function pauses(world: World, meanMs: number, durationMs: number): void {
  const random = world.random.fork('pauses');
  for (const node of world.nodes) nowAndThen(world, random, meanMs, () => node.pause(durationMs));
}

/** Sets the loss rate of all links, including the coordinator's. */
export function lossEverywhere(world: World, lossRate: number): void {
  world.network.change(ANY, ANY, { lossRate });
}

/** Gives a node network faults of its own, and marks it for the statistics. */
export function impair(world: World, node: SimulatedNode, atMs: number, act: () => void): void {
  world.clock.at(atMs, () => {
    world.quality.impair(node.nodeId, world.clock.nowMs());
    act();
  });
}

/** Periodically isolates these nodes, so that they fall silent together while still running. */
export function dark(
  world: World,
  nodes: readonly SimulatedNode[],
  {
    firstMs,
    periodMs,
    durationMs,
  }: { readonly firstMs: number; readonly periodMs: number; readonly durationMs: number },
): void {
  every(world, firstMs, periodMs, () => {
    world.quality.outageBegins(world.clock.nowMs());
    for (const { nodeId } of nodes) world.network.changeBoth(nodeId, { isCut: true });
  });
  every(world, firstMs + durationMs, periodMs, () => {
    world.quality.outageEnds(world.clock.nowMs());
    for (const { nodeId } of nodes) world.network.changeBoth(nodeId, { isCut: false });
  });
}
