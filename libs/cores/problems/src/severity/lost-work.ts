/**
 * Holds the one table by which lost good work is rated. It reads how much is lost, and never how or why: failures,
 * refusals, error replies and missing replies all meet the same rows.
 */
import { HANDFUL, ORDINARY_SHARE, REPLACED } from '@muster/reports';

export interface LostWork {
  /** Counts the lost requests, messages or jobs. */
  readonly count: number;
  /** True if the work has failed, or has been refused after a failure. */
  readonly isFailure: boolean;
  /** This share of the good work of its route, handler or job is lost. */
  readonly ofSeries?: number;
  /** This share of the good work of its whole service is lost. */
  readonly ofService?: number;
  /** True if the loss may be intended, or if the figures leave it in doubt. */
  readonly isInDoubt?: boolean;
}

type Extent = 'outage' | 'part';

/** The first row that applies decides. A loss that fits no row is a part. */
const ROWS: readonly (readonly [applies: (lost: LostWork) => boolean, extent: Extent])[] = [
  [({ isInDoubt = false }) => isInDoubt, 'part'],
  // A few refusals may be the mistakes of users, so it takes more of them than of failures.
  [({ count, isFailure }) => count < (isFailure ? HANDFUL : REPLACED.count), 'part'],
  [({ ofService = 0 }) => ofService >= ORDINARY_SHARE, 'outage'],
  [({ ofSeries = 0 }) => ofSeries > 1 / 2, 'outage'],
];

/** An outage pages, and the loss of a part is a warning. */
export const isOutage = (lost: LostWork): boolean => ROWS.find(([applies]) => applies(lost))?.[1] === 'outage';
