/**
 * Decides which rollout has started a member. A service has several rollouts if its workloads are released separately.
 */
import type { RouteReport } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import {
  AT_ONSET,
  type Crashes,
  isOfRollout,
  PERIOD,
  RECENT_DEPLOYMENT_MS,
  type ReportsView,
  type Loss,
  type Rollout,
  identifyTrack,
  SINCE_START_MS,
  WINDOW_MS,
} from '@muster/reports';
import { identifyBug } from '../input/errors.js';
import { type Facts, findEarliest, type Watched } from '../input/facts.js';
import { isServing, type Trait, TRAITS } from './members.js';
import type { Service } from './topology.js';

/** Returns the rollouts of a service, with the newest rollout first. */
export function listRollouts(service: string, reports: ReportsView | undefined): Rollout[] {
  const { rollout, earlier = [] } = reports?.findDeployments(service) ?? {};
  return rollout ? [rollout, ...earlier] : [];
}

export const listRecentRollouts = (service: string, { reports }: Facts): Rollout[] =>
  listRollouts(service, reports).filter(({ agoMs }) => agoMs < RECENT_DEPLOYMENT_MS);

/** Returns the newest of the recent rollouts that all the given members belong to. */
export const findSharedRollout = (service: string, members: readonly Watched[], facts: Facts): Rollout | undefined =>
  listRecentRollouts(service, facts).find((rollout) => members.every((member) => isOfRollout(member, rollout)));

/**
 * Returns the recent rollout of these members if it could explain their trouble. It does not explain routes that had
 * the same error on the previous release, nor routes that worked for minutes on the new release before they failed.
 * Pass no routes for trouble that builds up over time, such as a leak.
 */
export function findSuspectedRollout(
  service: string,
  members: readonly Watched[],
  routes: readonly Pick<RouteReport, 'route' | 'failures'>[],
  facts: Facts,
): Rollout | undefined {
  const rollout = findSharedRollout(service, members, facts);
  const records = rollout && facts.reports?.findReleaseRecords(service, rollout);
  if (rollout === undefined || records === undefined) return rollout;
  const isUnrelated = ({ route, failures }: (typeof routes)[number]): boolean => {
    const listSameError = (record: typeof records.own): ReturnType<typeof record.listFailures> =>
      record.listFailures(route).filter((recorded) => identifyBug(recorded.failures) === identifyBug(failures));
    if (listSameError(records.previous).some(({ isFrequent }) => isFrequent)) return true;
    const [first] = listSameError(records.own).sort((a, b) => a.firstAtMs - b.firstAtMs);
    const workedMs = (first?.firstAtMs ?? 0) - (records.own.findFirstSuccessMs(route) ?? Infinity);
    // A rollback returns to code that is known, so any time in which the route has worked again clears it.
    return workedMs > (rollout.isRollback ? WINDOW_MS : SINCE_START_MS);
  };
  return routes.length > 0 && routes.every(isUnrelated) ? undefined : rollout;
}

/**
 * Returns the recent rollout of these members if the symptoms began while it was under way, or just after its last
 * member started. Trouble that begins later has come with something else.
 */
export function findRolloutAtOnset(
  service: string,
  members: readonly Watched[],
  symptoms: readonly { readonly sinceUnixMs: number }[],
  facts: Facts,
): Rollout | undefined {
  const rollout = findSharedRollout(service, members, facts);
  if (rollout === undefined) return undefined;
  const youngestMs = members.reduce(
    (leastMs, { nodeId }) => Math.min(leastMs, facts.reports?.measureAgeMs(nodeId) ?? Infinity),
    rollout.agoMs,
  );
  const troubleMs = facts.nowUnixMs - findEarliest(symptoms.map(({ sinceUnixMs }) => sinceUnixMs));
  return youngestMs - troubleMs <= SINCE_START_MS ? rollout : undefined;
}

/** Returns the rollout at the onset of a loss, unless that loss was there before. Its onset is an estimate. */
export function findRolloutBeforeLoss(
  { name, expected }: Service,
  { sinceMs }: Loss,
  facts: Facts,
): Rollout | undefined {
  const rollout = findRolloutAtOnset(name, expected, [{ sinceUnixMs: facts.nowUnixMs - sinceMs }], facts);
  return sinceMs - (rollout?.agoMs ?? 0) <= PERIOD.ms + AT_ONSET.afterMs ? rollout : undefined;
}

/** Describes a release, the release that ran before it, and which of them came first. */
export type Release = Pick<Rollout, 'version' | 'previous' | 'track' | 'isRollback' | 'rollbackTarget'>;

/**
 * Returns the version or release of a crashed process if no serving member runs that version or release. The known
 * rollouts alone cannot answer this, because a process that crashes at its start may never send a heartbeat.
 */
export function findFailedRollout(
  { version, tags = {} }: Crashes,
  service: Service,
  facts: Facts,
): Release | undefined {
  const track = identifyTrack(tags);
  const isOfTrack = (member: Watched): boolean => identifyTrack(member.tags) === track;
  const newVersion = findChange(version, 'version', service, () => true);
  const newRelease = findChange(releaseIn(tags), 'release', service, isOfTrack);
  const change = newVersion ?? (newRelease && { ...newRelease, track });
  return change && completeChange(change, service.name, facts);
}

/**
 * Adds what is known about the order of releases to a change of release. A change that no heartbeat has shown is a
 * rollback if it undoes the latest rollout.
 */
function completeChange(
  change: Pick<Rollout, 'version' | 'previous' | 'track'>,
  service: string,
  { reports }: Facts,
): Release | undefined {
  const latest = listRollouts(service, reports).find(({ track }) => track === change.track);
  if (latest?.version === change.version) return latest.agoMs < RECENT_DEPLOYMENT_MS ? latest : undefined;
  const returnsToEarlier = latest?.version === change.previous && latest.previous === change.version;
  const isRollback = returnsToEarlier && !latest.isRollback;
  return { ...change, isRollback, rollbackTarget: isRollback ? null : change.previous };
}

/** Returns the crashed version and the previous version, unless a comparable member also runs the crashed version. */
function findChange(
  crashed: string | undefined,
  trait: Trait,
  service: Service,
  isComparable: (member: Watched) => boolean,
): { version: string; previous: string } | undefined {
  const running = service.expected.filter(isServing).filter(isComparable).map(TRAITS[trait]);
  // If no member serves, the previous version is that of the member that ended last.
  const latestFirst = service.all.filter(isComparable).sort((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  const previous = running[0] ?? latestFirst.map(TRAITS[trait]).find((value) => value !== crashed);
  if (crashed === undefined || previous === undefined) return undefined;
  return running.includes(crashed) ? undefined : { version: crashed, previous };
}
