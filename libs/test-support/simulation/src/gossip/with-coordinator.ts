/** What gossip changes for a coordinator, and the coordinator for gossip. */
import { observe } from '../observe.js';
import type { Figures } from '../quality-of-service.js';
import { SCENARIOS } from '../scenarios.js';
import { SETTLED_MS } from '../weather.js';
import { World, WORLD_DEFAULTS, type WorldSettings } from '../world.js';
import { GossipBeside, type GossipConditions } from './gossip-beside.js';

export const settingsOf = (seed: number, nodes = 20): WorldSettings => ({
  ...WORLD_DEFAULTS,
  seed,
  nodes,
  intervalMs: 1000,
});

export interface PairedRun {
  readonly scenario: string;
  /** Every decision was the same, at the same millisecond. */
  readonly isSame: boolean;
  readonly surveys: number;
  readonly plain: Figures;
  readonly withGossip: Figures;
}

/**
 * Runs scenarios of the fault matrix without and with gossip. One member always claims to reach others, and one never
 * does. Throws if an invariant breaks.
 */
export function pairedRuns(settings: WorldSettings, minutes: number, only?: readonly string[]): PairedRun[] {
  const liars = new Map([
    ['node-3', 'ack'],
    ['node-4', 'nack'],
  ] as const);
  const run = (world: World): Figures => {
    world.runUntil(minutes * 60_000);
    return world.quality.finish(world.clock.nowMs());
  };
  return SCENARIOS.filter(({ name }) => only?.includes(name) ?? true).map(({ name, plan }) => {
    const world = new World(settings, observe);
    plan(world);
    const gossip = new GossipBeside(settings, plan, { liars });
    const [plain, withGossip] = [run(world), run(gossip.world)];
    const isSame = world.digest() === gossip.world.digest();
    return { scenario: name, isSame, surveys: gossip.surveys, plain, withGossip };
  });
}

/** A cluster in which all members are HEALTHY and know each other. */
export function settledWithGossip(settings: WorldSettings, conditions: GossipConditions): GossipBeside {
  const gossip = new GossipBeside(settings, () => undefined, conditions);
  gossip.world.runUntil(2 * SETTLED_MS);
  return gossip;
}

/** Runs until the condition holds, and returns the time taken; infinite after two minutes. */
export function timeUntil(world: World, holds: () => boolean): number {
  for (let ms = 0; ms < 120_000; ms += 10) {
    if (holds()) return ms;
    world.runUntil(world.clock.nowMs() + 10);
  }
  return Infinity;
}

/** From a crash until every member knows of it by gossip. */
export function crashKnownMs(settings: WorldSettings, how: 'process' | 'host', spreads: boolean): number {
  const gossip = settledWithGossip(settings, { spreads });
  const victims = gossip.world.nodes.slice(-1);
  for (const node of victims) gossip.world.end(node, how);
  return timeUntil(gossip.world, () => victims.every(({ nodeId }) => gossip.isKnownDead(nodeId)));
}
