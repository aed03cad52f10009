/** Which rollout has brought some members. A service has several if its workloads are released one by one. */
import {
  type Crashes,
  isOfRollout,
  RECENT_DEPLOYMENT_MS,
  type ReportsView,
  type Rollout,
  trackOf,
} from '@muster/reports';
import { releaseIn } from '@muster/membership';
import type { Facts, Watched } from '../input/facts.js';
import { isServing, type Trait, TRAITS } from './members.js';
import type { Service } from './topology.js';

/** The newest first. */
export function rolloutsOf(service: string, reports: ReportsView | undefined): Rollout[] {
  const { rollout, earlier = [] } = reports?.deploymentsOf(service) ?? {};
  return rollout ? [rollout, ...earlier] : [];
}

export const recentRolloutsOf = (service: string, { reports }: Facts): Rollout[] =>
  rolloutsOf(service, reports).filter(({ agoMs }) => agoMs < RECENT_DEPLOYMENT_MS);

/** The latest recent one that all these members are of. */
export const sharedRolloutOf = (service: string, members: readonly Watched[], facts: Facts): Rollout | undefined =>
  recentRolloutsOf(service, facts).find((rollout) => members.every((one) => isOfRollout(one, rollout)));

/** Set if no serving member has the version or release that has crashed. It may never have sent a heartbeat. */
export function failedRolloutOf(
  { version, tags = {} }: Crashes,
  { all, expected }: Service,
): Pick<Rollout, 'version' | 'previous' | 'track'> | undefined {
  const newAmong = (own: string | undefined, trait: Trait, isPeer: (one: Watched) => boolean) => {
    const running = expected.filter(isServing).filter(isPeer).map(TRAITS[trait]);
    const previous = running[0] ?? all.filter(isPeer).map(TRAITS[trait])[0];
    const isNew = own !== undefined && previous !== undefined && ![previous, ...running].includes(own);
    return isNew ? { version: own, previous } : undefined;
  };
  const track = trackOf(tags);
  const release = newAmong(releaseIn(tags), 'release', (one) => trackOf(one.tags) === track);
  return newAmong(version, 'version', () => true) ?? (release && { ...release, track });
}
