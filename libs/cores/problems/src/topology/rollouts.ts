/**
 * Decides which rollout has started a member. A service has several rollouts if its workloads are released separately.
 */
import { releaseIn } from '@muster/membership';
import {
  type Crashes,
  isOfRollout,
  RECENT_DEPLOYMENT_MS,
  type ReportsView,
  type Rollout,
  identifyTrack,
} from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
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
 * Returns the version or release of a crashed process if no serving member runs that version or release. The known
 * rollouts cannot answer this, because a process that crashes at its start may never send a heartbeat.
 */
export function findFailedRollout(
  { version, tags = {} }: Crashes,
  service: Service,
): Pick<Rollout, 'version' | 'previous' | 'track'> | undefined {
  const newVersion = findChange(version, 'version', service, () => true);
  if (newVersion !== undefined) return newVersion;
  const track = identifyTrack(tags);
  const newRelease = findChange(releaseIn(tags), 'release', service, (member) => identifyTrack(member.tags) === track);
  return newRelease && { ...newRelease, track };
}

/** Returns the crashed version and the previous version, unless a comparable member also runs the crashed version. */
function findChange(
  crashed: string | undefined,
  trait: Trait,
  service: Service,
  isComparable: (member: Watched) => boolean,
): { version: string; previous: string } | undefined {
  const running = service.expected.filter(isServing).filter(isComparable).map(TRAITS[trait]);
  const previous = running[0] ?? service.all.filter(isComparable).map(TRAITS[trait])[0];
  if (crashed === undefined || previous === undefined) return undefined;
  return [previous, ...running].includes(crashed) ? undefined : { version: crashed, previous };
}
