/**
 * Builds and reads the field `receiver` of an entry in the notification log. The field says who got the notification,
 * and whether the delivery is confirmed:
 *
 * | form | meaning |
 * |---|---|
 * | `email` | All recipients of the receiver `email` have got the notification. |
 * | `email#ID` | The recipient `ID` has got the notification, and the log of another recipient differs. |
 * | `email?`, `email#ID?` | An opening or a changed verdict was sent, but no answer is recorded. |
 */
import type { Problem } from '@muster/contracts';
import { isSameProblem, type NotificationLogEntry, type ProblemState } from './problem-state.js';

type NamedEntry = Pick<NotificationLogEntry, 'receiver'>;

/** This suffix on a name in the notification log means that the message was sent, but no answer is recorded. */
export const UNCONFIRMED = '?';

/** Returns the name of a recipient in the notification log. An empty `recipient` stands for all recipients. */
export const logName = (receiver: string, recipient: string): string =>
  recipient === '' ? receiver : `${receiver}#${recipient}`;

export const isUnconfirmed = ({ receiver }: NamedEntry): boolean => receiver.endsWith(UNCONFIRMED);

/** Returns the name in a log entry, without the suffix that marks an unconfirmed delivery. */
export const readConfirmedName = (entry: NamedEntry): string =>
  isUnconfirmed(entry) ? entry.receiver.slice(0, -UNCONFIRMED.length) : entry.receiver;

/** Returns the name of the receiver to which a log entry belongs, without any recipient or suffix. */
export const readReceiverName = (entry: NamedEntry): string => readConfirmedName(entry).split('#', 1)[0] ?? '';

/** Finds the log entry of the latest notification about the problem that is known to have reached any receiver. */
export const findLastDelivery = ({ told }: ProblemState, problem: Problem): NotificationLogEntry | undefined =>
  told.findLast((entry) => isSameProblem(entry, problem) && !isUnconfirmed(entry));
