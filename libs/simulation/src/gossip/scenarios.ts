/** What is measured on simulated clusters: members with the cards of real services, on a network that loses 1 %. */
import type { GossipOptions } from '@muster/gossip';
import { tagsOf, encodeTags } from '@muster/gossip-node/protocol';
import { GossipWorld } from './gossip-world.js';

export interface Scale {
  readonly members: number;
  readonly seed: number;
  readonly settings?: Partial<GossipOptions>;
}

/** Complete member lists take quadratic memory, so in larger clusters each member knows a random sample. */
const COMPLETE_UP_TO = 2000;
const SAMPLE = 200;
/** By then nobody passes a change on any more. */
const CHANGE_MS = 3000;
const GIVE_UP_MS = 60_000;
const START_UNIX_MS = 1_800_000_000_000;

const nameOf = (at: number): string => `billing-${at}`;
const bytesSent = (world: GossipWorld): number =>
  [...world.members.values()].reduce((sum, one) => sum + one.bytesOut, 0);

function metaOf({ random }: GossipWorld): Uint8Array {
  const atUnixMs = START_UNIX_MS + Math.floor(random() * 1e9);
  const card = {
    cluster: 'muster',
    incarnation: atUnixMs * 1024,
    service: 'billing',
    zone: 'zone-a',
    httpUrl: `http://${Math.floor(random() * 2 ** 32).toString(16)}:8080`,
    resources: { cores: 2, memoryBytes: 2 ** 30 },
    isDraining: false,
    tags: {},
  };
  return encodeTags(tagsOf(card, atUnixMs).tags);
}

/** A cluster that has long been running. Everybody knows the first member. */
function established({ members, seed, settings = {} }: Scale): GossipWorld {
  const isSampled = members > COMPLETE_UP_TO;
  // News is sent as often as with a complete list; exchanges would complete the samples.
  const retransmitMult = (4 * Math.ceil(Math.log10(members + 1))) / Math.ceil(Math.log10(SAMPLE));
  const forSamples = isSampled ? { retransmitMult, exchangeIntervalMs: Number.MAX_SAFE_INTEGER } : {};
  const world = new GossipWorld({ seed, lossRate: 0.01, settings: { ...forSamples, ...settings } });
  const all = Array.from({ length: members }, (_, at) => world.start(nameOf(at), null, { meta: metaOf(world) }));
  const nodes = all.flatMap(({ core }) => core.knowledge(false, 0).nodes);
  const sample = () => nodes.filter((_, at) => at === 0 || world.random() < SAMPLE / members);
  for (const member of all) member.give({ kind: 'recall', nodes: isSampled ? sample() : nodes });
  return world;
}

export interface Propagation {
  /** For each change, the time until the last member had it; infinite if one never did. */
  readonly timesMs: readonly number[];
  /** Mean of what a member sends in the half second after a change. */
  readonly burstBytesPerSecond: number;
  readonly isSampled: boolean;
}

export function propagation(scale: Scale, changes: number): Propagation {
  const world = established(scale);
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
  return { timesMs, burstBytesPerSecond, isSampled: scale.members > COMPLETE_UP_TO };
}

/** What one member sends while nobody comes or goes: probes, exchanges, and a card every 20 s, as services do. */
export function quietBytesPerSecond(scale: Scale, seconds: number): number {
  const world = established(scale);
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
 * while their timers run. Counts how often anybody took one of the healthy members for failed.
 */
export function falseFailures(scale: Scale): number {
  const world = established(scale);
  const slow = new Set(Array.from({ length: scale.members / 4 }, (_, at) => nameOf(at)));
  while (world.clock.nowMs < 120_000) {
    for (const name of slow) world.get(name).clog(16_000);
    world.run(16_000 + 64);
  }
  return world.seen.filter(({ report }) => report.kind === 'member' && report.is === 'failed' && !slow.has(report.name))
    .length;
}
