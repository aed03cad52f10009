/** What a receiver's log says once a notification has reached it, and what identifies that notification. */
import type { Affected, Problem } from '@muster/contracts';
import { isPage, rankOf } from '../severity/severity.js';
import { PAGING, type TrackedProblem } from '../state/conditions.js';
import { largerOf, sizeOf } from '../state/growth.js';
import { pageOf, readLastSent } from '../state/last-sent.js';
import { type Extent, type NotificationLogEntry, type ProblemEdit, withNamed } from '../state/problem-state.js';
import { recordVerdict, verdictOf } from '../state/verdict.js';
import { isPaging } from './decision.js';
import { isAcknowledgement, type ProblemNotification } from './notification.js';

const KINDS_OF_RUNNING_MEMBERS: readonly Problem['kind'][] = ['degraded', 'failing'];

/** An acknowledgement describes no problem, so it leaves the verdict that was sent as it is. */
export function logEntryOf(
  notification: ProblemNotification,
  receiver: string,
  atUnixMs: number,
): NotificationLogEntry {
  const { lastSent, problem } = notification;
  return {
    ...(lastSent && isAcknowledgement(notification)
      ? { ...lastSent, receiver }
      : describe(notification, receiver, atUnixMs)),
    ...(problem.acknowledged && { acknowledgedAtUnixMs: problem.acknowledged.createdAtUnixMs }),
  };
}

function describe(notification: ProblemNotification, receiver: string, atUnixMs: number): NotificationLogEntry {
  const { problem, lastSent, audience = [], subjects, decision } = notification;
  const isImprovement = decision === 'improvement';
  const keepsSeverity = lastSent !== null && !isImprovement && rankOf(lastSent.severity) > rankOf(problem.severity);
  const knew = lastSent === null ? {} : readLastSent(lastSent, problem).known;
  return {
    receiver,
    key: problem.key,
    openedAtUnixMs: problem.openedAtUnixMs,
    severity: keepsSeverity ? lastSent.severity : problem.severity,
    ...(KINDS_OF_RUNNING_MEMBERS.includes(problem.kind) && !problem.downCount && { wasAlive: true as const }),
    extent: extentAfter(notification, audience),
    verdict: { ...recordVerdict(verdictOf(problem, audience), knew), page: pageAfter(notification) },
    ...(subjects && { subjects }),
    atUnixMs,
  };
}

/** The extent only grows from message to message, until an improvement says that the problem is smaller. */
export function extentAfter(
  { problem, lastSent, decision }: ProblemNotification,
  audience: readonly Affected[],
): Extent {
  const { adoptedSeverity: _adoptedSeverity, ...before } = lastSent?.extent ?? {};
  const largest = decision === 'improvement' ? undefined : lastSent?.extent;
  // An affected service keeps its alert while the problem is critical, because its failures may only pause.
  const affected = { ...(largest === undefined && !isPage(problem.severity) ? {} : lastSent?.extent?.affected) };
  for (const { key, severity } of audience)
    if (rankOf(severity) >= rankOf(affected[key])) affected[key] = severity ?? 'none';
  return withNamed({ ...before, ...largerOf(sizeOf(problem), largest ?? sizeOf(problem)), affected }, problem);
}

/**
 * Returns the number of the latest page once this notification has arrived. A pager drops an alert that it knows, so
 * each page of a problem has a number of its own. Every attempt and every leader computes the same one.
 */
export function pageAfter(notification: ProblemNotification): number | undefined {
  const { change, problem, lastSent, unconfirmed, supersedesAttempt, decision } = notification;
  const lastPage = lastSent === null ? undefined : pageOf(lastSent);
  const isNewPage = change === 'opened' || isPaging(decision);
  if (!isNewPage || !isPage(problem.severity)) return lastPage;
  // A receiver that takes only pages has no entry after an improvement, so its numbers go on from the relapse's time.
  const nextPage = lastPage === undefined ? (relapsedAtOf(problem) ?? 0) : lastPage + 1;
  const attemptedPage = unconfirmed && pageOf(unconfirmed);
  return attemptedPage === undefined ? nextPage : Math.max(nextPage, attemptedPage + (supersedesAttempt ? 1 : 0));
}

/** A receiver that never answers gets no more than this many resolves for the pages that it may have got. */
const ATTEMPTED_PAGES_MAX = 5;

/** Lists the pages that an unconfirmed entry stands for, the latest last. */
export function listAttemptedPages(unconfirmed: NotificationLogEntry | undefined): number[] {
  const page = unconfirmed && pageOf(unconfirmed);
  return page === undefined ? [] : [...(unconfirmed?.verdict?.supersededPages ?? []), page].slice(-ATTEMPTED_PAGES_MAX);
}

/** When the problem last became critical again after an improvement, or undefined if it never did. */
export const relapsedAtOf = ({ conditions = [] }: TrackedProblem): number | undefined =>
  conditions.find(({ id, pauseMs }) => id === PAGING && pauseMs !== undefined)?.sinceUnixMs;

/** The edits that record a delivery to a receiver that takes every message at once. */
export const delivered = (
  notifications: readonly ProblemNotification[],
  receiver: string,
  atUnixMs: number,
): ProblemEdit[] =>
  notifications.map((notification) => ({
    kind: notification.change === 'closed' ? 'settled' : 'told',
    told: logEntryOf(notification, receiver, atUnixMs),
  }));

/** The same for every attempt and every leader, and different for any other set of notifications. */
export const identityOf = (notifications: readonly ProblemNotification[]): string =>
  JSON.stringify(notifications.map((notification) => listIdentifyingParts(notification).join()).sort());

/** The further parts are absent from ordinary notifications, whose identity is the same in every release. */
function listIdentifyingParts(notification: ProblemNotification): unknown[] {
  const { change, problem, lastSent, unconfirmed, decision } = notification;
  const followsUnconfirmedPage =
    change !== 'closed' && (notification.supersedesAttempt || unconfirmed?.verdict?.supersededPages !== undefined);
  const saysOtherThanLastAttempt =
    change !== 'closed' &&
    !notification.supersedesAttempt &&
    unconfirmed?.verdict !== undefined &&
    (unconfirmed.severity !== problem.severity || unconfirmed.verdict.fault !== problem.faultKind);
  const further = [
    problem.acknowledged?.createdAtUnixMs,
    relapsedAtOf(problem),
    decision === 'improvement' ? decision : undefined,
    followsUnconfirmedPage ? `page ${pageAfter(notification)}` : undefined,
    saysOtherThanLastAttempt ? `${problem.severity}/${problem.faultKind}` : undefined,
  ];
  return [
    change,
    problem.key,
    problem.openedAtUnixMs,
    lastSent?.atUnixMs,
    ...further.filter((part) => part !== undefined),
  ];
}
