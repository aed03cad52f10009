/** Texts about leases, for the page and the command line. */
import type { LeaseView } from '@muster/contracts';
import { formatDuration } from '@muster/wording';

export const STALE_LEASES =
  'The coordinators have no majority: this list may be out of date, and no lease is granted or renewed.';

/** What has become of a holder whose lease is not free yet; empty while it holds the lease. */
export function formatLeaseEnding({ state, freeInMs }: NonNullable<LeaseView['holder']>): string {
  return state === 'held'
    ? ''
    : `${state === 'crashed' ? 'crashed' : 'released it'}, free in ${formatDuration(freeInMs)}`;
}

export const formatLeaseHolder = (holder: LeaseView['holder']): string =>
  holder === null ? 'nobody' : `${holder.nodeId} ${formatLeaseEnding(holder)}`.trimEnd();
