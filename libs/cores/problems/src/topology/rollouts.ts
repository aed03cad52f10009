/**
 * Compares a release with the one before it. Every rule and sentence that blames or names a release asks here.
 * A service has several rollouts if its workloads are released separately.
 */
import { releaseIn } from '@muster/membership';
import {
  AT_ONSET,
  type Comparison,
  identifyTrack,
  isOfRollout,
  isTarget,
  RECENT_DEPLOYMENT_MS,
  type ReportsView,
  type Rollout,
  SINCE_START_MS,
  type Work,
} from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { TRAITS } from './members.js';
import type { Service } from './topology.js';

type Process = Pick<Watched, 'nodeId' | 'tags'>;

/** Describes what goes badly in a service. The more a rule knows of it, the more the comparison can decide. */
export interface Trouble {
  /** Default: all members, or with `work` those of the newest release, since the counts tell the releases apart. */
  readonly members?: readonly Process[];
  /** It is absent if the records of releases do not count this kind of trouble. */
  readonly work?: Work;
  /** It is absent if the trouble builds up over time, as a leak does. */
  readonly sinceUnixMs?: number | undefined;
  /** True if the processes themselves show that they had it from their start, and their predecessors did not. */
  readonly isFromStart?: boolean;
  /** These members do the same work well at present. */
  readonly peers?: readonly Process[];
}

/** A release that is not known to be worse is only named, and nobody is told to roll it back. */
export interface SuspectRelease extends Rollout {
  readonly isWorse: boolean;
}

/** Returns the rollouts of a service, with the newest rollout first. */
export function listRollouts(service: string, reports: ReportsView | undefined): Rollout[] {
  const { rollout, earlier = [] } = reports?.findDeployments(service) ?? {};
  return rollout ? [rollout, ...earlier] : [];
}

export const listRecentRollouts = (service: string, { reports }: Facts): Rollout[] =>
  listRollouts(service, reports).filter(({ agoMs }) => agoMs < RECENT_DEPLOYMENT_MS);

/** Returns the newest of the recent rollouts that all the given members belong to. */
export const findSharedRollout = (service: string, members: readonly Process[], facts: Facts): Rollout | undefined =>
  listRecentRollouts(service, facts).find((rollout) => members.every((member) => isOfRollout(member, rollout)));

/** Returns the recent release of the troubled members, unless the comparison clears it. */
export function findSuspectRelease(service: Service, trouble: Trouble, facts: Facts): SuspectRelease | undefined {
  const { members = [], isFromStart } = trouble;
  const seen = findSharedRollout(service.name, trouble.work ? members : (trouble.members ?? service.expected), facts);
  const rollout = seen ?? (isFromStart ? inferRollout(service, trouble, facts) : undefined);
  if (rollout === undefined) return undefined;
  const comparison = compareReleases(service, rollout, trouble, facts);
  return comparison === 'not-worse' ? undefined : { ...rollout, isWorse: comparison === 'worse' };
}

/** Peers that run side by side decide first, then the counts of the work, and then the time at which the trouble began. */
export function compareReleases(service: Service, rollout: Rollout, trouble: Trouble, facts: Facts): Comparison {
  const { members = service.expected, work, peers = [] } = trouble;
  if (rollout.isSideBySide && work?.outcome === 'failed' && !isTarget(work.name)) return 'worse';
  if (peers.some((peer) => isOfRollout(peer, rollout))) return 'not-worse';
  const hasOlderPeer = peers.some(({ tags }) => rollout.track === undefined || identifyTrack(tags) === rollout.track);
  if (hasOlderPeer && members.length > 1) return 'worse';

  const own = service.expected.filter((member) => isOfRollout(member, rollout));
  const isSideBySide = members.length > 1 && service.serving.some((member) => !own.includes(member));
  const byCounts = (work && facts.reports?.compareWork(service.name, rollout, { ...work, isSideBySide })) ?? 'unknown';
  // One troubled member among several of its release may have a fault of its own, such as a full disk.
  const isAlone = members.length === 1 && own.length > 1;
  if (byCounts !== 'unknown') return byCounts === 'worse' && isAlone ? 'unknown' : byCounts;
  return compareByOnset(rollout, members, trouble, facts);
}

function compareByOnset(rollout: Rollout, members: readonly Process[], trouble: Trouble, facts: Facts): Comparison {
  const { sinceUnixMs, isFromStart } = trouble;
  if (sinceUnixMs === undefined) return 'unknown';
  const troubleMs = facts.nowUnixMs - sinceUnixMs;
  const agesMs = members.map(({ nodeId }) => facts.reports?.measureAgeMs(nodeId) ?? Infinity);
  const isLate = Math.min(rollout.agoMs, ...agesMs) - troubleMs > SINCE_START_MS;
  if (isLate || troubleMs - rollout.agoMs > AT_ONSET.afterMs) return 'not-worse';
  // Processes may have been restarted since the rollout, so their start is not always that of the release.
  const workedMs = rollout.agoMs - troubleMs;
  return isFromStart && workedMs >= 0 && workedMs <= SINCE_START_MS ? 'worse' : 'unknown';
}

/**
 * A process that crashes at its start may never send a heartbeat, so its rollout is inferred from the members. It is a
 * rollback if it undoes the latest rollout that was seen.
 */
function inferRollout(service: Service, trouble: Trouble, { reports, nowUnixMs }: Facts): Rollout | undefined {
  const { tags = {} } = trouble.members?.[0] ?? {};
  const agoMs = nowUnixMs - (trouble.sinceUnixMs ?? nowUnixMs);
  const track = identifyTrack(tags);
  const isOfTrack = (member: Watched): boolean => identifyTrack(member.tags) === track;
  // If no member serves, the previous release is that of the member that ended last.
  const members = [...service.serving, ...service.all.toSorted((a, b) => b.changedAtUnixMs - a.changedAtUnixMs)];
  const changes = [
    { version: tags['version'], others: members.map(TRAITS.version) },
    { version: releaseIn(tags), others: members.filter(isOfTrack).map(TRAITS.release), track },
  ];
  for (const { version, others, ...scope } of changes) {
    const previous = others.find((other) => other !== version);
    const latest = listRollouts(service.name, reports).find((rollout) => rollout.track === scope.track);
    if (version === undefined || previous === undefined || latest?.version === version) continue;
    const isRollback = latest?.version === previous && latest.previous === version && !latest.isRollback;
    return {
      version,
      previous,
      ...scope,
      isRollback,
      rollbackTarget: isRollback ? null : previous,
      agoMs,
      blame: null,
    };
  }
  return undefined;
}
