/** Converts changes into pages of events, in the format of coordinators. Pure. */
import { clusterEvent } from '@muster/cluster-api';
import type { EventPage } from '@muster/contracts';
import type { Membership } from '@muster/membership';

/** The events after `since`. A page never splits a log entry, so one large entry may exceed `limit`. */
export function eventPage(
  cluster: string,
  membership: Pick<Membership, 'forgottenIndex' | 'changesAfter'>,
  since: number,
  limit: number,
): EventPage {
  const { forgottenIndex } = membership;
  const changes = membership.changesAfter(since, limit);
  return {
    events: changes
      .map((change) => clusterEvent({ name: cluster, founding: null }, change))
      .filter((event) => event !== null),
    nextSince: changes.at(-1)?.index ?? Math.max(since, forgottenIndex),
    missingUpToIndex: since < forgottenIndex ? forgottenIndex : null,
  };
}
