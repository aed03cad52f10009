/**
 * The notifications that are due: the difference between the problems and the notification log. There is no queue,
 * so a receiver that was away gets the current state, and never a closing without its opening.
 */
import type { Problem, ProblemChange } from '@muster/contracts';
import { SUSPECTED } from '../find/of-losses.js';
import {
  type ProblemState,
  type ProblemEdit,
  isSame,
  muteOf,
  type NotificationLogEntry,
} from '../state/problem-state.js';
import { worstFirst } from '../state/review.js';

export interface ProblemNotification {
  readonly change: ProblemChange;
  readonly problem: Problem;
  /** The last notification about it to this receiver; null for `opened`. */
  readonly lastSent: NotificationLogEntry | null;
}

export interface NotifyOptions {
  readonly nowUnixMs: number;
  /** How long a new problem waits for others with the same cause. */
  readonly waitMs: number;
  /** 0: no reminders. */
  readonly repeatMs: number;
}

const CHANGES: readonly ProblemChange[] = ['opened', 'worsened', 'reminder', 'closed'];
const ALIVE: readonly Problem['kind'][] = ['degraded', 'failing'];
const CRASHED: readonly Problem['kind'][] = ['lost', 'damped', 'back'];

/** Empty until one notification is due. Then it batches those that have waited half their delay. */
export function dueNotifications(
  state: ProblemState,
  receiver: string,
  { nowUnixMs, waitMs, repeatMs }: NotifyOptions,
): ProblemNotification[] {
  const lastSentOf = (problem: Problem): NotificationLogEntry | null => lastSentTo(state, receiver, problem);
  const share = (sinceUnixMs: number, ofMs: number): number => (ofMs === 0 ? 1 : (nowUnixMs - sinceUnixMs) / ofMs);
  const all: (ProblemNotification & { readonly waitedShare: number })[] = [];
  for (const problem of state.open) {
    if (muteOf(state, problem.key, nowUnixMs) !== undefined) continue;
    const lastSent = lastSentOf(problem);
    const add = (change: ProblemChange, waitedShare: number): void =>
      void all.push({ change, problem, lastSent, waitedShare });
    if (lastSent === null) add('opened', share(problem.openedAtUnixMs, waitMs));
    else if (problem.closedAtUnixMs !== undefined) continue;
    else if (problem.severity === 'critical' && lastSent.severity !== 'critical') add('worsened', 1);
    else if (lastSent.wasAlive && CRASHED.includes(problem.kind) && hasLostMember(problem)) add('worsened', 1);
    else if (repeatMs > 0) add('reminder', share(lastSent.atUnixMs, repeatMs));
  }
  for (const problem of state.closed) {
    const lastSent = lastSentOf(problem);
    // One that was merged waits for the message about the larger problem.
    const waitedShare = problem.partOf === undefined ? 1 : Math.max(0.5, share(problem.closedAtUnixMs ?? 0, waitMs));
    if (lastSent !== null) all.push({ change: 'closed', problem, lastSent, waitedShare });
  }
  if (!all.some(({ waitedShare }) => waitedShare >= 1)) return [];
  return all
    .filter(({ waitedShare }) => waitedShare >= 0.5)
    .map(({ change, problem, lastSent }) => ({ change, problem, lastSent }))
    .sort((a, b) => CHANGES.indexOf(a.change) - CHANGES.indexOf(b.change) || worstFirst(a.problem, b.problem));
}

/** A suspect keeps a problem open, and is no news. */
const hasLostMember = ({ title }: Problem): boolean => !title.endsWith(SUSPECTED);

const OMITTED_EVERY_MS = 60_000;

/**
 * Problems beyond the limit cause no notification. So that they do not go unnoticed, their count gets a message of its
 * own when it has grown since the last message, once a minute at most.
 */
export const isOmittedDue = (count: number, last: { readonly count: number; readonly agoMs: number }): boolean =>
  count > last.count && last.agoMs >= OMITTED_EVERY_MS;

/** The open problems that were sent before, for a receiver that needs them resent. */
export const activeNotifications = (state: ProblemState, receiver: string): ProblemNotification[] =>
  state.open.flatMap((problem) => {
    const lastSent = lastSentTo(state, receiver, problem);
    return lastSent === null ? [] : [{ change: 'reminder', problem, lastSent } as const];
  });

const lastSentTo = (state: ProblemState, receiver: string, problem: Problem): NotificationLogEntry | null =>
  state.told.find((entry) => entry.receiver === receiver && isSame(entry, problem)) ?? null;

/** The edits that record a delivery. */
export const delivered = (
  notifications: readonly ProblemNotification[],
  receiver: string,
  atUnixMs: number,
): ProblemEdit[] =>
  notifications.map(({ change, problem: { key, kind, openedAtUnixMs, severity }, lastSent }) => ({
    kind: change === 'closed' ? 'settled' : 'told',
    told: {
      receiver,
      key,
      openedAtUnixMs,
      severity: lastSent?.severity === 'critical' ? 'critical' : severity,
      ...(ALIVE.includes(kind) && { wasAlive: true as const }),
      atUnixMs,
    },
  }));

/** The same for every attempt and every leader, and different for any other set of notifications. */
export const identityOf = (notifications: readonly ProblemNotification[]): string =>
  JSON.stringify(
    notifications
      .map(({ change, problem, lastSent }) => [change, problem.key, problem.openedAtUnixMs, lastSent?.atUnixMs].join())
      .sort(),
  );
