import type { ClusterStatus } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import type { MembershipView } from './membership-view.js';

/** The current status. Throws a 503 with the reason while there is no view. */
export function knownStatus(view: Pick<MembershipView, 'status' | 'readiness'>): ClusterStatus {
  const status = view.status();
  if (status === null)
    throw new AppError(
      'VIEW_UNKNOWN',
      `this gateway knows nothing of the cluster yet (${view.readiness().detail}); try again in a second`,
      { statusCode: 503 },
    );
  return status;
}
