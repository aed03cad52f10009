/** What is measured on simulated clusters. */
import { SeededRandom } from '../seeded-random.js';
import { established, isSampled, metaOf, nameOf, type Scale } from './established.js';
import { type GossipWorld, LOCAL_RTT_MS } from './gossip-world.js';

/** By then nobody passes a change on any more. */
const CHANGE_MS = 3000;
const GIVE_UP_MS = 120_000;

const bytesSent = (world: GossipWorld, kind: 'bytesOut' | 'bytesToOtherZones' = 'bytesOut'): number =>
  [...world.members.values()].reduce((sum, one) => sum + one[kind], 0);

/** The names in all reports of this kind, once for each member that made the report. */
export const reported = (world: GossipWorld, is: 'updated' | 'suspected' | 'failed'): string[] =>
  world.seen.flatMap(({ report }) => (report.kind === 'member' && report.is === is ? [report.name] : []));

export interface Propagation {
  /** For each change, the time until the last member had it; infinite if one never did. */
  readonly timesMs: readonly number[];
  /** Mean of what a member sends in the half second after a change. */
  readonly burstBytesPerSecond: number;
  /** Share of all bytes that went to another zone. 0..1. */
  readonly crossZoneShare: number;
  readonly isSampled: boolean;
}

export function propagation(scale: Scale, changes: number): Propagation {
  const world = established({ ...scale, countsBytes: true });
  const arrivals = () => world.seen.filter(({ report }) => report.kind === 'member' && report.is === 'updated');
  const timesMs: number[] = [];
  let burstBytes = 0;
  for (let change = 0; change < changes; change += 1) {
    world.seen.length = 0;
    const [startMs, before] = [world.clock.nowMs, bytesSent(world)];
    world.get(nameOf(0)).give({ kind: 'describe', meta: metaOf(world) });
    world.run(500);
    burstBytes += bytesSent(world) - before;
    const waitedMs = world.runUntil(() => arrivals().length === scale.members - 1, GIVE_UP_MS, 100);
    timesMs.push(waitedMs === Infinity ? Infinity : (arrivals().at(-1)?.atMs ?? startMs) - startMs);
    world.run(CHANGE_MS + world.random() * 1000);
  }
  const burstBytesPerSecond = (2 * burstBytes) / changes / scale.members;
  const crossZoneShare = bytesSent(world, 'bytesToOtherZones') / bytesSent(world);
  return { timesMs, burstBytesPerSecond, crossZoneShare, isSampled: isSampled(scale) };
}

/** What one member sends while nobody comes or goes: probes, exchanges, and a card every 20 s, as services do. */
export function quietBytesPerSecond(scale: Scale, seconds: number): number {
  const world = established({ ...scale, countsBytes: true });
  world.run(30_000);
  const [startMs, before] = [world.clock.nowMs, bytesSent(world)];
  while (world.clock.nowMs - startMs < seconds * 1000) {
    world.get(nameOf(0)).give({ kind: 'describe', meta: metaOf(world) });
    world.run(20_000);
  }
  return (1000 * (bytesSent(world) - before)) / (world.clock.nowMs - startMs) / scale.members;
}

/**
 * The fault that Lifeguard was made for: a quarter of the members handle no message for 16 s at a time, for two minutes,
 * while their timers run. Counts how often anybody suspected a healthy member, or took one for failed.
 */
export function falseAlarms(scale: Scale): { readonly suspicions: number; readonly failures: number } {
  const world = established(scale);
  const slow = new Set(Array.from({ length: scale.members / 4 }, (_, at) => nameOf(at)));
  while (world.clock.nowMs < 120_000) {
    for (const name of slow) world.get(name).clog(16_000);
    world.run(16_000 + 64);
  }
  const count = (is: 'suspected' | 'failed'): number => reported(world, is).filter((name) => !slow.has(name)).length;
  return { suspicions: count('suspected'), failures: count('failed') };
}

/** Unplugs these members. Returns the time until all others take all of them for failed; infinite if they never do. */
export function lose(world: GossipWorld, names: readonly string[]): number {
  for (const name of names) world.get(name).unplug();
  const others = [...world.members.values()].filter(({ process }) => process === 'runs');
  const isKnown = () => others.every(({ core }) => names.every((name) => core.member(name)?.condition === 'dead'));
  return world.runUntil(isKnown, GIVE_UP_MS, 100);
}

/** The same for one host and then for the rest of its zone. */
export function losses(scale: Scale): { readonly hostMs: number; readonly zoneMs: number } {
  const world = established(scale);
  const zone = [...world.members.values()].filter((one) => one.zone === 'zone-0').map(({ name }) => name);
  return { hostMs: lose(world, zone.slice(0, 1)), zoneMs: lose(world, zone) };
}

/**
 * The relative errors of all round-trip estimates after this time. Members lie on a plane 50 ms wide, behind access
 * links of up to 5 ms, and each path takes a detour of up to 20 %.
 */
export function coordinateErrors(scale: Scale, seconds: number): number[] {
  const random = new SeededRandom(scale.seed);
  const placeOf = (name: string) => {
    const own = random.fork(name);
    return { x: own.between(0, 50), y: own.between(0, 50), accessMs: own.between(0, 5) };
  };
  const distanceMs = (from: string, to: string): number => {
    const [a, b] = [placeOf(from), placeOf(to)];
    const detour = random.fork([from, to].toSorted().join()).between(1, 1.2);
    return detour * Math.hypot(a.x - b.x, a.y - b.y) + a.accessMs + b.accessMs;
  };
  const world = established({ ...scale, distanceMs });
  world.run(1000 * seconds);
  return [...world.members.values()].flatMap(({ core, name }) =>
    core
      .members(0)
      .slice(1)
      .map((other) => Math.abs((other.rttMs ?? Infinity) / (2 * distanceMs(name, other.name) + LOCAL_RTT_MS) - 1)),
  );
}
