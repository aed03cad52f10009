/**
 * The notifications that are due: the difference between the problems and the notification log. There is no queue,
 * so a receiver that was away gets the current state, and no closing unless it may have got the opening.
 */
import type { Affected, Problem, ProblemChange } from '@muster/contracts';
import { SETTLING_MS } from '@muster/reports';
import {
  type ProblemState,
  type ProblemEdit,
  isSame,
  muteOf,
  type NotificationLogEntry,
} from '../state/problem-state.js';
import { isPage, rankOf } from '../severity/severity.js';
import { worstFirst } from '../state/review.js';
import { extentOf, isWorse } from './escalation.js';
import type { Selection, Unreached } from './routing.js';

export interface ProblemNotification {
  readonly change: ProblemChange;
  readonly problem: Problem;
  /** The last notification about it to this receiver; null for `opened`. */
  readonly lastSent: NotificationLogEntry | null;
  /** The affected that are not muted, and have no message of their own. Default: none. */
  readonly audience?: readonly Affected[];
  /** What `select` has returned for it. */
  readonly subjects?: readonly string[];
  readonly unreached?: readonly Unreached[];
}

export interface NotifyOptions {
  readonly nowUnixMs: number;
  /** How long a new problem waits for others with the same cause. */
  readonly waitMs: number;
  /** 0: no reminders. */
  readonly repeatMs: number;
  /** The receiver gets an alert for each affected service. Default: false. */
  readonly isRouting?: boolean;
  /** Decides only who gets an opening: what follows goes to all who got that. Default: the receiver gets everything. */
  readonly select?: Selection | undefined;
}

const CHANGES: readonly ProblemChange[] = ['opened', 'worsened', 'reminder', 'closed'];
const ALIVE: readonly Problem['kind'][] = ['degraded', 'failing'];
const OUTLASTING_EVERY_MS = 60_000;

/** Empty until one notification is due. Then it batches those that have waited half their delay. */
export function dueNotifications(
  state: ProblemState,
  receiver: string,
  { nowUnixMs, waitMs, repeatMs, isRouting = false, select }: NotifyOptions,
): ProblemNotification[] {
  const told = state.told.filter((entry) => entry.receiver === receiver);
  const lastSentOf = (problem: Problem): NotificationLogEntry | null => lastSentTo({ told }, receiver, problem);
  const share = (sinceUnixMs: number, ofMs: number): number => (ofMs === 0 ? 1 : (nowUnixMs - sinceUnixMs) / ofMs);
  const all: (ProblemNotification & { readonly waitedShare: number })[] = [];
  const isMuted = (key: string): boolean => muteOf(state, key, nowUnixMs) !== undefined;
  // An affected service whose own problem was sent already has an alert.
  const sent = new Set(told.map(({ key }) => key));
  for (const problem of state.open.filter(({ partOf }) => partOf === undefined)) {
    const lastSent = lastSentOf(problem);
    const selected = select?.(problem);
    const { subjects, unreached = [] } = selected ?? {};
    if (lastSent === null && subjects?.length === 0) continue;
    const audience = (problem.affected ?? []).filter(
      ({ key }) => !isMuted(key) && !sent.has(key) && subjects?.includes(key) !== false,
    );
    const isHeld = problem.silenced !== undefined || isMutedFor(problem, audience, lastSent, isMuted);
    if (isHeld && !isAcknowledgement({ change: 'reminder', problem, lastSent })) continue;
    const add = (change: ProblemChange, waitedShare: number): void =>
      void all.push({ change, problem, lastSent, audience: isHeld ? [] : audience, ...selected, waitedShare });
    if (lastSent === null) add('opened', share(problem.openedAtUnixMs, openingWaitMsOf(problem, waitMs)));
    else if (problem.closedAtUnixMs !== undefined) continue;
    else if (isHeld) add('reminder', 1);
    else if (isWorse(problem, audience, lastSent, { nowUnixMs, waitMs, isRouting })) add('worsened', 1);
    else if (unreached.some((one) => one.subjects.some((key) => lastSent.subjects?.includes(key) === false)))
      add('worsened', 1);
    else if (problem.acknowledged?.createdAtUnixMs !== lastSent.acknowledgedAtUnixMs) add('reminder', 1);
    else if (problem.acknowledged !== undefined) continue;
    else if (
      problem.timeline?.some(
        ({ kind, atUnixMs }) => kind === 'outlasting' && atUnixMs > lastSent.atUnixMs && atUnixMs <= nowUnixMs,
      )
    )
      add('reminder', share(lastSent.atUnixMs, OUTLASTING_EVERY_MS));
    else if (repeatMs > 0) add('reminder', share(lastSent.atUnixMs, repeatMs));
  }
  for (const problem of state.closed) {
    const lastSent = lastSentOf(problem);
    if (lastSent !== null) all.push({ change: 'closed', problem, lastSent, waitedShare: 1 });
  }
  if (!all.some(({ waitedShare }) => waitedShare >= 1)) return [];
  return all
    .filter(({ waitedShare }) => waitedShare >= 0.5)
    .map(({ waitedShare: _share, ...notification }) => notification)
    .sort((a, b) => CHANGES.indexOf(a.change) - CHANGES.indexOf(b.change) || worstFirst(a.problem, b.problem));
}

/** Whether it only says who has the problem. Its `change` is `reminder`, because released receivers know no other. */
export const isAcknowledgement = ({ change, problem: { acknowledged }, lastSent }: ProblemNotification): boolean =>
  change === 'reminder' &&
  lastSent !== null &&
  acknowledged !== undefined &&
  acknowledged.createdAtUnixMs !== lastSent.acknowledgedAtUnixMs;

/** Whether the receiver knows of an acknowledgement that has ended. */
export const isUnacknowledged = ({ problem, lastSent }: ProblemNotification): boolean =>
  problem.acknowledged === undefined && lastSent?.acknowledgedAtUnixMs !== undefined;

/**
 * Calls fail a little before enough work does, and a member that has just restarted has made none yet. Such a warning
 * waits longer, so that no page follows a second later.
 */
const openingWaitMsOf = ({ kind, severity, affected }: Problem, waitMs: number): number =>
  waitMs > 0 && (kind === 'failing' || kind === 'back') && affected !== undefined && !isPage(severity)
    ? waitMs + SETTLING_MS
    : waitMs;

function isMutedFor(
  { key, aliases = [], service, cause, affected = [] }: Problem,
  audience: readonly Affected[],
  lastSent: NotificationLogEntry | null,
  isMuted: (key: string) => boolean,
): boolean {
  if (/^(?:zone|cluster)\//.test(key)) return isMuted(key);
  // These problems consist only of their services' trouble, so muting all those services mutes them.
  const isOfServices = /^(?:host|check)\//.test(key) || (key.startsWith('dependency/') && cause?.kind === 'connection');
  if (isOfServices && affected.length > 0 && affected.every((one) => isMuted(one.key))) return true;
  // A muted cause is still sent if it affects another service that no notification has named yet.
  const isUnsent = (one: Affected): boolean =>
    one.severity !== undefined && one.name !== service && lastSent?.extent?.affected[one.key] === undefined;
  return [key, ...aliases].some(isMuted) && !audience.some(isUnsent);
}

const OMITTED_EVERY_MS = 60_000;

/**
 * Problems beyond the limit cause no notification. So that they do not go unnoticed, their count gets a message of its
 * own when it has grown since the last message, once a minute at most.
 */
export const isOmittedDue = (count: number, last: { readonly count: number; readonly agoMs: number }): boolean =>
  count > last.count && last.agoMs >= OMITTED_EVERY_MS;

/** The open problems that were sent before, for a receiver that needs them resent. */
export const activeNotifications = (state: ProblemState, receiver: string, select?: Selection): ProblemNotification[] =>
  state.open.flatMap((problem) => {
    const lastSent = lastSentTo(state, receiver, problem);
    return lastSent === null ? [] : [{ change: 'reminder', problem, lastSent, ...select?.(problem) } as const];
  });

const lastSentTo = (
  state: Pick<ProblemState, 'told'>,
  receiver: string,
  problem: Problem,
): NotificationLogEntry | null =>
  state.told.find((entry) => entry.receiver === receiver && isSame(entry, problem)) ?? null;

/** An acknowledgement describes no problem, so it leaves the extent that was sent as it is. */
export function logEntryOf(
  notification: ProblemNotification,
  receiver: string,
  atUnixMs: number,
): NotificationLogEntry {
  const { lastSent, problem } = notification;
  return {
    ...(lastSent && isAcknowledgement(notification) ? lastSent : describedIn(notification, receiver, atUnixMs)),
    ...(problem.acknowledged && { acknowledgedAtUnixMs: problem.acknowledged.createdAtUnixMs }),
  };
}

const describedIn = (
  { problem, lastSent, audience = [], subjects }: ProblemNotification,
  receiver: string,
  atUnixMs: number,
): NotificationLogEntry => ({
  receiver,
  key: problem.key,
  openedAtUnixMs: problem.openedAtUnixMs,
  severity: lastSent && rankOf(lastSent.severity) > rankOf(problem.severity) ? lastSent.severity : problem.severity,
  ...(ALIVE.includes(problem.kind) && !problem.downCount && { wasAlive: true as const }),
  extent: extentOf(problem, audience, lastSent?.extent),
  ...(subjects && { subjects }),
  atUnixMs,
});

/** The edits that record a delivery to a receiver that takes every message at once. */
export const delivered = (
  notifications: readonly ProblemNotification[],
  receiver: string,
  atUnixMs: number,
): ProblemEdit[] =>
  notifications.map((one) => ({
    kind: one.change === 'closed' ? 'settled' : 'told',
    told: logEntryOf(one, receiver, atUnixMs),
  }));

/** The same for every attempt and every leader, and different for any other set of notifications. */
export const identityOf = (notifications: readonly ProblemNotification[]): string =>
  JSON.stringify(
    notifications
      .map(({ change, problem, lastSent }) =>
        [change, problem.key, problem.openedAtUnixMs, lastSent?.atUnixMs]
          .concat(problem.acknowledged?.createdAtUnixMs ?? [])
          .join(),
      )
      .sort(),
  );
