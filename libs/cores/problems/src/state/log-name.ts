/**
 * The field `receiver` of an entry in the notification log. Releases up to 1.2 take the longer forms for receivers that
 * are no longer configured. They drop those entries and send the opening again, so it is not lost.
 *
 * | form | the last notification has reached |
 * |---|---|
 * | `email` | the receiver, with all its recipients |
 * | `email#ID` | this recipient, while another one is behind |
 * | `email?`, `email#ID?` | perhaps: an opening or a changed verdict was sent, and no answer is recorded |
 */
import type { Problem } from '@muster/contracts';
import { isSame, type NotificationLogEntry, type ProblemState } from './problem-state.js';

type Named = Pick<NotificationLogEntry, 'receiver'>;

export const UNCONFIRMED = '?';

/** An empty `recipient` stands for all. */
export const logName = (receiver: string, recipient: string): string =>
  recipient === '' ? receiver : `${receiver}#${recipient}`;

export const isUnconfirmed = ({ receiver }: Named): boolean => receiver.endsWith(UNCONFIRMED);

export const confirmedName = (entry: Named): string =>
  isUnconfirmed(entry) ? entry.receiver.slice(0, -UNCONFIRMED.length) : entry.receiver;

export const receiverOf = (entry: Named): string => confirmedName(entry).split('#', 1)[0] ?? '';

/** The latest notification about the problem that has reached any receiver. */
export const sentAbout = ({ told }: ProblemState, problem: Problem): NotificationLogEntry | undefined =>
  told.findLast((entry) => isSame(entry, problem) && !isUnconfirmed(entry));
