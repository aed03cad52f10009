/** One change of one problem, as it is sent to one receiver. */
import type { Affected, ProblemChange } from '@muster/contracts';
import type { TrackedProblem } from '../state/conditions.js';
import type { NotificationLogEntry } from '../state/problem-state.js';
import type { Worsening } from './decision.js';
import type { Unreached } from './routing.js';

export interface ProblemNotification {
  readonly change: ProblemChange;
  readonly problem: TrackedProblem;
  /** The last notification about it to this receiver; null for `opened`. */
  readonly lastSent: NotificationLogEntry | null;
  /** An earlier attempt that may have arrived, although no answer is recorded. */
  readonly unconfirmed?: NotificationLogEntry;
  /** The verdict would page a receiver that has got that attempt. */
  readonly supersedesAttempt?: true;
  /** How the verdict differs from the one last sent. It is absent for openings, reminders, and the final closing. */
  readonly decision?: Worsening | 'improvement';
  /** The affected that are not muted, and have no message of their own. Default: none. */
  readonly audience?: readonly Affected[];
  /** What `select` has returned for it. */
  readonly subjects?: readonly string[];
  readonly unreached?: readonly Unreached[];
}

/** Whether it only says who has the problem. Its `change` is `reminder`, because released receivers know no other. */
export const isAcknowledgement = ({
  change,
  problem: { acknowledged },
  lastSent,
  decision,
}: ProblemNotification): boolean =>
  change === 'reminder' &&
  decision === undefined &&
  lastSent !== null &&
  acknowledged !== undefined &&
  acknowledged.createdAtUnixMs !== lastSent.acknowledgedAtUnixMs;

/** Whether the receiver knows of an acknowledgement that has ended. */
export const isUnacknowledged = ({ problem, lastSent }: ProblemNotification): boolean =>
  problem.acknowledged === undefined && lastSent?.acknowledgedAtUnixMs !== undefined;
