/** A simulated cluster that has long been running: members with the cards of real services, and 1 % loss. */
import { relaysAmong } from '@muster/gossip';
import { encodeTags, tagsOf } from '@muster/gossip-node/protocol';
import { GossipWorld, type GossipWorldOptions } from './gossip-world.js';

export interface Scale extends Omit<GossipWorldOptions, 'lossRate'> {
  readonly members: number;
  /** Members are dealt to this many zones in turn. Default 1. */
  readonly zones?: number;
}

/** Complete member lists take quadratic memory, so in larger clusters each member knows a random sample. */
const COMPLETE_UP_TO = 2000;
const SAMPLE = 200;
const START_UNIX_MS = 1_800_000_000_000;

export const nameOf = (at: number): string => `billing-${at}`;
export const isSampled = ({ members }: Scale): boolean => members > COMPLETE_UP_TO;

export function metaOf({ random }: GossipWorld, zone = 0): Uint8Array {
  const atUnixMs = START_UNIX_MS + Math.floor(random() * 1e9);
  const card = {
    cluster: 'muster',
    incarnation: atUnixMs * 1024,
    service: 'billing',
    zone: `zone-${zone}`,
    httpUrl: `http://${Math.floor(random() * 2 ** 32).toString(16)}:8080`,
    resources: { cores: 2, memoryBytes: 2 ** 30 },
    isDraining: false,
    tags: {},
  };
  return encodeTags(tagsOf(card, atUnixMs).tags);
}

/** Everybody knows the first member and all relays. */
export function established(scale: Scale): GossipWorld {
  const { members, zones = 1, settings } = scale;
  // Members send broadcasts and use zones as with a complete list; exchanges would complete the samples.
  const retransmitMult = (4 * Math.ceil(Math.log10(members + 1))) / Math.ceil(Math.log10(SAMPLE));
  const forSamples = isSampled(scale)
    ? { retransmitMult, flatMembersMax: SAMPLE / 2, exchangeIntervalMs: Number.MAX_SAFE_INTEGER }
    : {};
  const world = new GossipWorld({ ...scale, lossRate: 0.01, settings: { ...forSamples, ...settings } });
  const all = Array.from({ length: members }, (_, at) =>
    world.start(nameOf(at), null, { meta: metaOf(world, at % zones) }),
  );
  const nodes = all.flatMap(({ core }) => core.knowledge(false, 0).nodes);
  const byZone = [...Map.groupBy(all, ({ zone }) => zone).values()];
  const wellKnown = new Set([nameOf(0), ...byZone.flatMap((zone) => relaysAmong(zone.map(({ name }) => name)))]);
  const sample = () => nodes.filter(({ node }) => wellKnown.has(node) || world.random() < SAMPLE / members);
  for (const member of all) member.give({ kind: 'recall', nodes: isSampled(scale) ? sample() : nodes });
  // Members find their role at their first probe.
  world.run(1000);
  return world;
}
