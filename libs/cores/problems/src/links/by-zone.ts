/** Many members that are lost together have one cause: their zone, or whatever all zones share. */
import { isOwnService } from '@muster/explain';
import { LOST_SHARE, TOGETHER_MIN } from '@muster/reports';
import { servicesOf, type Watched } from '../input/facts.js';
import { isBack, lastWordsOf, lossOf } from '../input/prose.js';
import { isServing } from '../topology/members.js';
import type { ZoneCause } from './cause.js';
import type { Explainer } from './graph.js';

const keyOf = (zone: string | null): string => (zone === null ? 'cluster/silence' : `zone/${zone}`);

type Zone = Pick<ZoneCause, 'zone' | 'members' | 'lost' | 'back'>;

const zoneOf = (zone: string | null, members: readonly Watched[]): Zone => ({
  zone,
  members,
  lost: members.filter(({ status }) => status === 'DOWN' || status === 'SUSPECT'),
  back: members.filter(isBack),
});

const isUnheard = (member: Watched): boolean =>
  (member.status === 'DOWN' || member.status === 'SUSPECT') && lossOf(member) === 'silent';

export const byZone: Explainer = (graph, { facts, past, topology }) => {
  if (!graph.symptoms.some(({ kind }) => kind === 'member')) return;
  const expected = topology.services.flatMap((one) => one.expected);
  const zones = Array.from(
    Map.groupBy(expected, ({ zone }) => zone),
    ([zone, own]) => zoneOf(zone, own),
  );
  const held = new Set(facts.brakes.flatMap(({ nodeIds }) => nodeIds));
  const braked = new Set(expected.filter(({ nodeId }) => held.has(nodeId)).map(({ zone }) => zone));
  // A problem of the kind `failing` under that key is of a shared place.
  const isOpen = ({ zone }: Zone): boolean =>
    past.problems.some(({ key, kind }) => key === keyOf(zone) && kind !== 'failing');
  const watched = expected.filter(({ service }) => !isOwnService(service));
  const isCutOff = watched.length > 1 && watched.every(isUnheard);
  // A small fleet sets off no brake.
  const isAllLost = isCutOff && servicesOf(watched).length > 1 && watched.some(({ status }) => status === 'DOWN');
  const isSpread = watched.some(({ zone }) => zone !== watched[0]?.zone);
  const blame = (zone: Zone, isBraked: boolean): void => {
    const symptoms = [...zone.lost, ...zone.back]
      .flatMap(({ nodeId }) => graph.ofMember(nodeId))
      .filter(graph.isUnlinked);
    graph.blame({ kind: 'zone', key: keyOf(zone.zone), symptoms, ...zone, isBraked, isCutOff }, 'shared-place');
  };
  const all = zoneOf(null, expected);
  const isSilent = braked.size > 1 && facts.brakes.some(({ zone }) => zone === null);
  if (isSilent || (isAllLost && isSpread && !zones.some(isOpen)) || (isOpen(all) && isStillLost(all)))
    return blame(all, isSilent);
  for (const zone of zones) {
    const isBraked = braked.has(zone.zone ?? '') && zone.lost.length > 0;
    if (isBraked || (isAllLost && zone.lost.length > 0) || (isOpen(zone) ? isStillLost(zone) : isLost(zone, zones)))
      blame(zone, isBraked);
  }
};

/** One service that fails everywhere is no fault of a zone, however many of the zone's members it has. */
function isLost(zone: Zone, zones: readonly Zone[]): boolean {
  // A process that has said why it ended did not lose its host.
  const down = zone.lost.filter((one) => one.status === 'DOWN' && lastWordsOf(one) === '');
  if (down.length < TOGETHER_MIN || down.length <= LOST_SHARE.from * zone.members.length) return false;
  const services = new Set(down.map(({ service }) => service));
  const elsewhere = zones.flatMap((other) => (other === zone ? [] : other.members.filter(isServing)));
  return services.size > 1 ? elsewhere.length > 0 : elsewhere.some(({ service }) => services.has(service));
}

const isStillLost = ({ members, lost, back }: Zone): boolean =>
  back.length > 0 || lost.length > Math.max(1, LOST_SHARE.until * members.length);
