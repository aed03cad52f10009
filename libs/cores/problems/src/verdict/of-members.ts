/** Judges the causes that lie in members: of one service, or of several services that share a place or a check. */
import type { ProblemKind } from '@muster/contracts';
import { findEarliest, type Facts, findLatest, type Watched } from '../input/facts.js';
import type { Fault } from '../input/fault.js';
import { isBack, wasRestarted } from '../input/reasons.js';
import { isLostSilently, listTroubleStart } from '../links/by-place.js';
import type { CauseOf, MemberKind } from '../links/cause.js';
import { listMembersWithSymptoms } from '../symptoms/symptom.js';
import { isCounted } from '../topology/members.js';
import type { Service } from '../topology/topology.js';
import { findLatestCrash } from './of-targets.js';
import { blameCheck, blamePlace, blameZone } from './suspects.js';
import type { CauseVerdict, Judge } from './verdict.js';

/** Lists the members that the cause is about. Members that fail all their requests come first. */
export function listConcernedMembers({ symptoms }: CauseOf<MemberKind>): Watched[] {
  const members = listMembersWithSymptoms(symptoms);
  const failsTotally = ({ failing }: Watched): boolean => failing?.isTotal === true;
  return [...members.filter(failsTotally), ...members.filter((member) => !failsTotally(member))];
}

function buildMemberVerdict(cause: CauseOf<MemberKind>, kind: ProblemKind, fault: Fault | undefined): CauseVerdict {
  return { kind, fault, faultyService: cause.service, members: listConcernedMembers(cause) };
}

/** Returns the reason that Kubernetes gives for the end of any of these members, if it gives one. */
function findPodFault(members: readonly Watched[], { reports }: Facts): Fault | undefined {
  const pods = members.flatMap((member) => reports?.findPodFacts(member) ?? []);
  if (pods.some(({ isOomKilled }) => isOomKilled)) return 'oom-killed';
  return pods.some(({ eviction }) => eviction !== undefined) ? 'pod-evicted' : undefined;
}

export const judgeLost: Judge<'lost'> = (cause, { facts }) => {
  const down = listMembersWithSymptoms(cause.symptoms).filter(({ status }) => status === 'DOWN');
  return buildMemberVerdict(cause, 'lost', down.length === 0 ? 'suspected' : (findPodFault(down, facts) ?? 'down'));
};

export const judgeDamped: Judge<'damped'> = (cause, { facts }) =>
  buildMemberVerdict(cause, 'damped', findPodFault(listMembersWithSymptoms(cause.symptoms), facts) ?? 'crash-loop');

export const judgeStalls: Judge<'stalls'> = (cause) => buildMemberVerdict(cause, 'damped', 'stalls');

export const judgeBack: Judge<'back'> = (cause, { facts }) => {
  const restarted = listMembersWithSymptoms(cause.symptoms).filter(wasRestarted);
  return buildMemberVerdict(cause, 'back', findPodFault(restarted, facts) ?? 'recovering');
};

/** The fault is known only if all members are marked for the same reason. */
export const judgeMarked: Judge<'marked'> = (cause) => {
  const [mark, ...otherMarks] = new Set(listMembersWithSymptoms(cause.symptoms).map(({ failing }) => failing?.cause));
  const fault = otherMarks.length === 0 && (mark === 'slow' || mark === 'check') ? mark : undefined;
  return buildMemberVerdict(cause, 'failing', fault);
};

export const judgeNotReady: Judge<'not-ready'> = (cause) => buildMemberVerdict(cause, 'not-ready', 'not-ready');

/**
 * Low health scores are a problem only once all members have them, so the problem begins at the latest change
 * of status among the members.
 */
export const judgeWeak: Judge<'weak'> = (cause) => ({
  ...buildMemberVerdict(cause, 'degraded', undefined),
  openedAtUnixMs: findLatest(listMembersWithSymptoms(cause.symptoms).map(({ changedAtUnixMs }) => changedAtUnixMs)),
});

export const judgeCrashes: Judge<'crash'> = ({ service, symptoms }, { facts }) => {
  const latestCrash = findLatestCrash(symptoms);
  const crashedIds = new Set(symptoms.map(({ crash }) => crash.nodeId));
  const members = service.all.filter(({ nodeId }) => crashedIds.has(nodeId));
  if (latestCrash.isAtStart) return { kind: 'not-ready', fault: 'start', faultyService: service, members };
  const latestMember = members.filter(({ nodeId }) => nodeId === latestCrash.nodeId);
  return { kind: 'damped', fault: findPodFault(latestMember, facts) ?? 'crash-loop', faultyService: service, members };
};

/** Lists the members that are near the same limit as the member of the first symptom. */
export const listMembersNearLimit = ({ symptoms }: CauseOf<'limit'>): Watched[] =>
  listMembersWithSymptoms(symptoms.filter(({ limit }) => limit.resource === symptoms[0]?.limit.resource));

export const judgeLimit: Judge<'limit'> = (cause) => ({
  kind: 'degraded',
  fault: cause.symptoms[0]?.limit.resource === 'heap' ? 'heap-full' : 'descriptors-used-up',
  faultyService: cause.service,
  members: listMembersNearLimit(cause),
});

/** Lists the members that do not count towards the service's minimum, with the most recently changed member first. */
export const listMissingMembers = (service: Service): Watched[] =>
  service.all
    .filter((member) => !isCounted(member))
    .sort((left, right) => right.changedAtUnixMs - left.changedAtUnixMs);

export const judgeShortage: Judge<'shortage'> = ({ service }) => ({
  kind: 'too-few',
  fault: 'too-few',
  faultyService: service,
  members: listMissingMembers(service),
});

export const judgeZone: Judge<'zone'> = ({ zone, members, lost, back }) => {
  const suspect = blameZone(zone, members);
  const isComingBack = back.length > lost.length;
  const kindWhileLost = zone === null ? 'silence' : 'zone';
  const concerned = [...lost, ...back];
  const changeTimes = concerned.map(({ changedAtUnixMs }) => changedAtUnixMs).sort((left, right) => left - right);
  return {
    kind: isComingBack ? 'back' : kindWhileLost,
    fault: isComingBack ? 'recovering' : 'place-lost',
    suspect,
    culprit: suspect.kind === 'unknown' ? 'unknown' : 'source',
    zone: zone ?? undefined,
    members: concerned,
    // The problem begins at the median of the times at which the members changed status. The earliest time would
    // mislead, because one member may have failed days before this incident.
    openedAtUnixMs: changeTimes[Math.floor(changeTimes.length / 2)] ?? 0,
  };
};

export const judgePlace: Judge<'place'> = ({ trait, value, members }, { facts }) => {
  const away = members.filter((member) => !isBack(member));
  const kindWhileAway = away.every(isLostSilently) ? 'lost' : 'failing';
  return {
    kind: away.length === 0 ? 'back' : kindWhileAway,
    fault: away.length === 0 ? 'recovering' : 'place-lost',
    suspect: blamePlace(trait, value),
    zone: trait === 'zone' ? value : undefined,
    members,
    openedAtUnixMs: findEarliest([facts.nowUnixMs, ...members.flatMap(listTroubleStart)]),
  };
};

export const judgeCheck: Judge<'check'> = ({ check, symptoms }) => ({
  kind: 'failing',
  fault: 'check',
  suspect: blameCheck(check),
  members: listMembersWithSymptoms(symptoms),
});
