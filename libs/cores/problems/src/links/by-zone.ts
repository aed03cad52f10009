/**
 * Gives one cause to many members that are lost together. The cause is their zone, or the whole cluster if the members
 * of several zones fall silent at once. An active brake is evidence of such a loss. A brake keeps many silent members
 * from being declared DOWN at once.
 */
import { isOwnMember } from '@muster/membership';
import { LOST_SHARE, PATTERN_FROM } from '@muster/reports';
import { type Facts, listServiceNames, type Watched } from '../input/facts.js';
import { isBack, readLastWords, readLossKind } from '../input/reasons.js';
import { isSilencedBy } from '../symptoms/of-withheld.js';
import { filterByKind } from '../symptoms/symptom.js';
import { listServing } from '../topology/members.js';
import type { Context } from '../topology/topology.js';
import type { ZoneCause } from './cause.js';
import type { Graph } from './graph.js';

/** Describes the members of one zone. If the field `zone` is null, the value describes the whole cluster. */
type Zone = Pick<ZoneCause, 'zone' | 'members' | 'lost' | 'back'>;

const buildZoneKey = ({ zone }: Zone): string => (zone === null ? 'cluster/silence' : `zone/${zone}`);
const isDownOrSuspect = ({ status }: Watched): boolean => status === 'DOWN' || status === 'SUSPECT';
const isSilent = (member: Watched): boolean => isDownOrSuspect(member) && readLossKind(member) === 'silent';

function describeZone(zone: string | null, members: readonly Watched[]): Zone {
  return { zone, members, lost: members.filter(isDownOrSuspect), back: members.filter(isBack) };
}

export function explainByZone(graph: Graph, { facts, past, topology }: Context): void {
  if (!graph.symptoms.some(({ kind }) => kind === 'member')) return;
  // A member that is silent because Muster refuses it says nothing about its zone.
  const [turnedAway] = filterByKind('turned-away', graph.symptoms);
  const expected = topology.services
    .flatMap((service) => service.expected)
    .filter((member) => !isSilencedBy(turnedAway, member, facts));
  const membersByZone = Map.groupBy(expected, ({ zone }) => zone);
  const zones = Array.from(membersByZone, ([zone, members]) => describeZone(zone, members));
  const brakedZones = findBrakedZones(expected, facts);
  // A zone's problem of the kind `failing` is ignored here, because that problem is about
  // failing members, not lost ones.
  const isOpen = (zone: Zone): boolean =>
    past.problems.some(({ key, kind }) => key === buildZoneKey(zone) && kind !== 'failing');
  const applications = expected.filter((member) => !isOwnMember(member));
  const isCutOff = applications.length > 1 && applications.every(isSilent);
  // The loss of all members is detected without a brake too, because a small cluster is too small to trigger a brake.
  const isAllLost =
    isCutOff && listServiceNames(applications).length > 1 && applications.some(({ status }) => status === 'DOWN');
  const blame = (zone: Zone, isBraked: boolean): void => {
    const symptoms = [...zone.lost, ...zone.back]
      .flatMap(({ nodeId }) => graph.listMemberSymptoms(nodeId))
      .filter(graph.isUnlinked);
    graph.blame({ kind: 'zone', key: buildZoneKey(zone), symptoms, ...zone, isBraked, isCutOff }, 'shared-place');
  };

  const cluster = describeZone(null, expected);
  const isClusterBraked = brakedZones.size > 1 && facts.brakes.some(({ zone }) => zone === null);
  const hasSeveralZones = applications.some(({ zone }) => zone !== applications[0]?.zone);
  const areAllZonesNewlyLost = isAllLost && hasSeveralZones && !zones.some(isOpen);
  if (isClusterBraked || areAllZonesNewlyLost || (isOpen(cluster) && isStillLost(cluster))) {
    blame(cluster, isClusterBraked);
    return;
  }
  for (const zone of zones) {
    const hasLostMembers = zone.lost.length > 0;
    const isBraked = hasLostMembers && brakedZones.has(zone.zone ?? '');
    const isLostWithAll = hasLostMembers && isAllLost;
    if (isBraked || isLostWithAll || (isOpen(zone) ? isStillLost(zone) : isNewlyLost(zone, zones)))
      blame(zone, isBraked);
  }
}

function findBrakedZones(members: readonly Watched[], { brakes }: Facts): Set<string> {
  const heldIds = new Set(brakes.flatMap(({ nodeIds }) => nodeIds));
  return new Set(members.filter(({ nodeId }) => heldIds.has(nodeId)).map(({ zone }) => zone));
}

/** True if most members of the zone are down, while members in other zones still serve. */
function isNewlyLost(zone: Zone, zones: readonly Zone[]): boolean {
  // A member that reported an error before it ended is not counted, because its host was still working.
  const down = zone.lost.filter((member) => member.status === 'DOWN' && readLastWords(member) === undefined);
  if (down.length < PATTERN_FROM || down.length <= LOST_SHARE.from * zone.members.length) return false;
  const lostServices = new Set(down.map(({ service }) => service));
  const servingElsewhere = zones.flatMap((other) => (other === zone ? [] : listServing(other.members)));
  if (lostServices.size > 1) return servingElsewhere.length > 0;
  // If only one service is lost, that service must serve in another zone. Otherwise the service itself is at fault.
  return servingElsewhere.some(({ service }) => lostServices.has(service));
}

/**
 * True if the open problem of a zone must stay open, because members are still returning or too many are still lost.
 */
const isStillLost = ({ members, lost, back }: Zone): boolean =>
  back.length > 0 || lost.length > Math.max(1, LOST_SHARE.until * members.length);
