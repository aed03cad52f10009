/**
 * Gives one cause to members of several services that fail together in the same place, which is a host or a zone, or
 * that fail the same health check.
 */
import { MINOR_SHARE, PATTERN_FROM, sumBy, TOGETHER_MS } from '@muster/reports';
import { findEarliest, findLatest, listServiceNames, type Watched } from '../input/facts.js';
import { parseCheckError } from '../input/prose.js';
import { isBack, readFailedCheck, readLastWords } from '../input/reasons.js';
import { type CallsSymptom, listMembersWithSymptoms, type Symptom } from '../symptoms/symptom.js';
import { TRAITS } from '../topology/members.js';
import type { Context, Topology } from '../topology/topology.js';
import type { PlaceCause } from './cause.js';
import type { Graph } from './graph.js';

/** Returns a list with the time at which the member's trouble began, or an empty list for a healthy member. */
export const listTroubleStart = ({ failing, status, changedAtUnixMs }: Watched): number[] =>
  status === 'HEALTHY' && failing === undefined ? [] : [failing?.sinceUnixMs ?? changedAtUnixMs];

/**
 * True if the member is suspect, or is down without having reported an error. Only such a member
 * may have lost its host.
 */
export const isLostSilently = (member: Watched): boolean =>
  member.status === 'SUSPECT' || (member.status === 'DOWN' && readLastWords(member) === undefined);

const isLostOrBack = (member: Watched): boolean => isLostSilently(member) || isBack(member);

function didTroubleBeginTogether(members: readonly Watched[]): boolean {
  const startTimes = members.flatMap(listTroubleStart);
  return startTimes.length === 0 || findLatest(startTimes) - findEarliest(startTimes) <= TOGETHER_MS;
}

export function explainBySharedPlace(graph: Graph, context: Context): void {
  blamePlaces('host', graph, context);
  blamePlaces('zone', graph, context);
}

function blamePlaces(trait: PlaceCause['trait'], graph: Graph, { past, topology }: Context): void {
  const troubled = findTroubledMembers(graph);
  const troubledByService = Map.groupBy(troubled, ({ service }) => service);
  let membersByPlace: Map<string | undefined, Watched[]> | undefined;
  for (const [value, members] of Map.groupBy(troubled, TRAITS[trait])) {
    const key = `${trait}/${value}`;
    const isOpen = past.open.has(key);
    if (value === undefined || (!isOpen && listServiceNames(members).length < 2)) continue;
    // A zone whose members are lost is skipped here, because `explainByZone` decides about lost zones.
    if (trait === 'zone' && (members.every(isLostOrBack) || graph.causes.some((cause) => cause.key === key))) continue;
    membersByPlace ??= Map.groupBy(listExpectedMembers(topology), TRAITS[trait]);
    const residents = membersByPlace.get(value) ?? [];
    const isBlamed = isOpen
      ? members.length > 1 || members.some(isBack)
      : isPlaceToBlame(members, residents, troubledByService, topology);
    if (!isBlamed) continue;
    const symptoms = collectSymptoms(members, graph);
    graph.blame({ kind: 'place', key, trait, value, members, memberCount: residents.length, symptoms }, 'shared-place');
  }
}

const listExpectedMembers = ({ services }: Topology): Watched[] => services.flatMap(({ expected }) => expected);

/** Returns the members that are lost or marked as failing for no known reason, or whose calls to a dependency fail. */
function findTroubledMembers(graph: Graph): Set<Watched> {
  const unexplained = [
    ...graph.listUnlinked('member'),
    ...graph.listUnlinked('failed').filter(({ isMaterial }) => isMaterial),
  ];
  const unwell = listMembersWithSymptoms(unexplained).filter(
    (member) => isLostOrBack(member) || member.failing !== undefined,
  );
  const failingCallers = graph
    .listUnlinked('dependency')
    .flatMap(({ target }) => target?.failing.map(({ from }) => from) ?? [])
    .filter(({ nodeId }) => graph.listMemberCalls(nodeId).some(({ symptom }) => graph.isUnlinked(symptom)));
  return new Set([...unwell, ...failingCallers]);
}

/**
 * True if most members in a place began to fail together, while the same services are healthy elsewhere. `troubled`
 * holds the failing members in the place, and `residents` holds all members in the place.
 */
function isPlaceToBlame(
  troubled: readonly Watched[],
  residents: readonly Watched[],
  troubledByService: ReadonlyMap<string, readonly Watched[]>,
  topology: Topology,
): boolean {
  const isWhollyLost = troubled.length === residents.length && troubled.every(isLostSilently);
  const areEnough = (troubled.length >= PATTERN_FROM || isWhollyLost) && troubled.length > residents.length / 2;
  if (!areEnough || !didTroubleBeginTogether(troubled)) return false;
  if (troubled.every((member) => member.status === 'SUSPECT' || isBack(member))) return false;

  const services = listServiceNames(troubled);
  const memberCount = sumBy(services, (name) => topology.getService(name).expected.length);
  const elsewhereCount = memberCount - residents.filter(({ service }) => services.includes(service)).length;
  const troubledCount = sumBy(services, (name) => {
    const members = troubledByService.get(name) ?? [];
    return isWhollyLost ? members.filter(isLostSilently).length : members.length;
  });
  const hasEnoughToCompare = elsewhereCount >= (isWhollyLost ? 1 : 2);
  return hasEnoughToCompare && troubledCount - troubled.length <= MINOR_SHARE * elsewhereCount;
}

/** Returns the unexplained symptoms of the members, including the symptoms of calls that fail only on these members. */
function collectSymptoms(members: readonly Watched[], graph: Graph): Symptom[] {
  const nodeIds = new Set(members.map(({ nodeId }) => nodeId));
  const failsOnlyHere = ({ calls, target, isFailing }: CallsSymptom): boolean =>
    calls.every((report) => nodeIds.has(report.from.nodeId) || (isFailing && !target.failing.includes(report)));
  const callSymptoms = [...nodeIds]
    .flatMap((nodeId) => graph.listMemberCalls(nodeId).map(({ symptom }) => symptom))
    .filter(failsOnlyHere);
  const memberSymptoms = [...nodeIds].flatMap((nodeId) => graph.listMemberSymptoms(nodeId));
  return [...memberSymptoms, ...new Set(callSymptoms)].filter(graph.isUnlinked);
}

/** Blames a health check that began to fail in several services at the same time, and with the same error. */
export function explainBySharedCheck(graph: Graph, { past }: Context): void {
  for (const [check, symptoms] of Map.groupBy(graph.listUnlinked('member'), ({ member }) => readFailedCheck(member))) {
    if (check === undefined) continue;
    const key = `check/${check}`;
    const members = listMembersWithSymptoms(symptoms);
    // Members that are still starting, and members whose checks a coordinator runs, are no evidence of a shared fault.
    const witnesses = members.filter(({ status, checked }) => status !== 'JOINING' && checked === undefined);
    if (listServiceNames(witnesses).length < 2) continue;
    // Checks with the same name are unrelated if their errors name different addresses, or differ in every service.
    const namedPlaces = new Set(members.flatMap((member) => parseCheckError(member).place ?? []));
    const witnessesByError = Map.groupBy(witnesses, (member) => parseCheckError(member).fingerprint);
    const isErrorShared = [...witnessesByError.values()].some((sameError) => listServiceNames(sameError).length > 1);
    const isSameFault = namedPlaces.size <= 1 && isErrorShared && didTroubleBeginTogether(witnesses);
    if (past.open.has(key) || isSameFault) graph.blame({ kind: 'check', key, check, symptoms }, 'shared-place');
  }
}
