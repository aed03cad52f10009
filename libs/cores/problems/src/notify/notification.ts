/** Defines a notification, which tells one receiver about one change of one problem. */
import type { Affected, ProblemChange } from '@muster/contracts';
import type { TrackedProblem } from '../state/conditions.js';
import type { NotificationLogEntry, OwnersByKey } from '../state/problem-state.js';
import type { Worsening } from './decision.js';
import type { Unreached } from './routing.js';

export interface ProblemNotification {
  readonly change: ProblemChange;
  readonly problem: TrackedProblem;
  /** The log entry of the last notification that this receiver got about the problem, or null if there was none. */
  readonly lastSent: NotificationLogEntry | null;
  /** The log entry of an earlier attempt that may have reached the receiver, although no answer is recorded. */
  readonly unconfirmed?: NotificationLogEntry;
  /**
   * Set if the problem has worsened so much since the unconfirmed attempt that it needs a new page
   * even if that attempt arrived.
   */
  readonly supersedesAttempt?: true;
  /**
   * How the problem has changed since the last message. It is absent for first openings, reminders and final closings.
   */
  readonly decision?: Worsening | 'improvement';
  /**
   * The affected services and groups that this notification covers. A service or group is left out if it is muted, or
   * if the receiver has got a message about its own problem.
   */
  readonly audience?: readonly Affected[];
  /** The keys of the services and groups for which the routing has chosen this receiver. */
  readonly subjects?: readonly string[];
  /** The present owners of the problem and of its audience. Only a receiver that routes by labels is given them. */
  readonly owners?: OwnersByKey;
  readonly unreached?: readonly Unreached[];
}

/**
 * True if the notification only announces that somebody has acknowledged the problem. Such a notification is sent as a
 * `reminder`, because existing receivers know no separate kind of change for it.
 */
export function isAcknowledgement({ change, problem, lastSent, decision }: ProblemNotification): boolean {
  const isPlainReminder = change === 'reminder' && decision === undefined;
  if (!isPlainReminder || lastSent === null || problem.acknowledged === undefined) return false;
  return problem.acknowledged.createdAtUnixMs !== lastSent.acknowledgedAtUnixMs;
}

/** True if the receiver was told of an acknowledgement, and the problem is no longer acknowledged. */
export const hasAcknowledgementEnded = ({ problem, lastSent }: ProblemNotification): boolean =>
  problem.acknowledged === undefined && lastSent?.acknowledgedAtUnixMs !== undefined;
