/**
 * Computes what the notification log records once a notification has reached its receiver. It also computes the page
 * number and the identity of a notification, by which a receiver tells a retry from a new message.
 */
import type { Affected, Problem } from '@muster/contracts';
import { isPage, rankSeverity } from '../severity/severity.js';
import { PAGING, type TrackedProblem } from '../state/conditions.js';
import { combineSizes, measureSize } from '../state/growth.js';
import { readLastSent, readPageNumber } from '../state/last-sent.js';
import {
  addDiagnosisToExtent,
  type Extent,
  type NotificationLogEntry,
  type OwnersByKey,
  type ProblemEdit,
} from '../state/problem-state.js';
import { buildVerdict, recordVerdict } from '../state/verdict.js';
import { isPaging } from './decision.js';
import { isAcknowledgement, type ProblemNotification } from './notification.js';
import { combineOwners } from './owners.js';

const KINDS_OF_RUNNING_MEMBERS: readonly Problem['kind'][] = ['degraded', 'failing'];
/**
 * At most this many unconfirmed pages are remembered, which limits the resolves sent to a receiver that never answers.
 */
const ATTEMPTED_PAGES_MAX = 5;

/** Builds the entry that the notification log holds once this notification has reached the receiver. */
export function buildLogEntry(
  notification: ProblemNotification,
  receiver: string,
  atUnixMs: number,
): NotificationLogEntry {
  const { lastSent, problem } = notification;
  // A message that only announces an acknowledgement does not describe the problem, so the earlier log entry is kept.
  const keepsEntry = lastSent !== null && isAcknowledgement(notification);
  return {
    ...(keepsEntry ? { ...lastSent, receiver } : buildFreshEntry(notification, receiver, atUnixMs)),
    ...(problem.acknowledged && { acknowledgedAtUnixMs: problem.acknowledged.createdAtUnixMs }),
  };
}

function buildFreshEntry(notification: ProblemNotification, receiver: string, atUnixMs: number): NotificationLogEntry {
  const { problem, lastSent, audience = [], subjects, decision } = notification;
  const keepsSeverity =
    lastSent !== null && decision !== 'improvement' && rankSeverity(lastSent.severity) > rankSeverity(problem.severity);
  const areMembersRunning = KINDS_OF_RUNNING_MEMBERS.includes(problem.kind) && !problem.downCount;
  const owners = computeOwners(notification);
  const knownBefore = lastSent === null ? {} : readLastSent(lastSent, problem).known;
  return {
    receiver,
    key: problem.key,
    openedAtUnixMs: problem.openedAtUnixMs,
    // The title of a recovery would not say what has been resolved.
    title: (problem.kind === 'back' && lastSent?.title) || problem.title,
    severity: keepsSeverity ? lastSent.severity : problem.severity,
    ...(areMembersRunning && { wasAlive: true as const }),
    extent: computeExtent(notification, audience),
    verdict: { ...recordVerdict(buildVerdict(problem, audience), knownBefore), page: computePageNumber(notification) },
    ...(subjects && { subjects }),
    ...(owners && { owners }),
    atUnixMs,
  };
}

/**
 * Returns the size, faults, symptoms and affected services that the receiver knows after this
 * notification. These normally only grow from one message to the next. A message about an improvement
 * resets the size to the problem's current size.
 */
export function computeExtent(
  { problem, lastSent, decision }: ProblemNotification,
  audience: readonly Affected[],
): Extent {
  const sentExtent = lastSent?.extent;
  const isImprovement = decision === 'improvement';
  const currentSize = measureSize(problem);
  const size = isImprovement || sentExtent === undefined ? currentSize : combineSizes(currentSize, sentExtent);
  // Affected services stay listed for as long as the problem is critical, because their failures may only have paused.
  const forgetsAffected = isImprovement && !isPage(problem.severity);
  const affected = forgetsAffected ? {} : { ...sentExtent?.affected };
  for (const { key, severity } of audience)
    if (rankSeverity(severity) >= rankSeverity(affected[key])) affected[key] = severity ?? 'none';
  return addDiagnosisToExtent({ ...sentExtent, ...size, affected }, problem);
}

/**
 * Returns the owners that the receiver's alerts name after this notification. An owner stays until the problem closes,
 * because dropping it would tell its team that the problem is resolved. An acknowledgement adds none, because it is not
 * logged anew.
 */
export function computeOwners(notification: ProblemNotification): OwnersByKey | undefined {
  const { lastSent, unconfirmed, owners } = notification;
  return isAcknowledgement(notification)
    ? lastSent?.owners
    : combineOwners(lastSent?.owners, unconfirmed?.owners, owners);
}

/**
 * Returns the number of the problem's latest page once this notification has arrived. Each page needs a new number,
 * because a paging service ignores an alert that it already knows. Retries and other leaders compute the same number.
 */
export function computePageNumber(notification: ProblemNotification): number | undefined {
  const { change, problem, lastSent, unconfirmed, supersedesAttempt, decision } = notification;
  const lastPage = lastSent === null ? undefined : readPageNumber(lastSent);
  const isNewPage = (change === 'opened' || isPaging(decision)) && isPage(problem.severity);
  if (!isNewPage) return lastPage;
  // A receiver that takes only critical problems loses its log entry, and with it the last page number, when the
  // problem eases to a warning. If the problem becomes critical again, the time of that relapse therefore serves as a
  // page number that has not been used before.
  const nextPage = lastPage === undefined ? (findRelapseTime(problem) ?? 0) : lastPage + 1;
  const attemptedPage = unconfirmed && readPageNumber(unconfirmed);
  if (attemptedPage === undefined) return nextPage;
  return Math.max(nextPage, supersedesAttempt ? attemptedPage + 1 : attemptedPage);
}

/**
 * Lists the numbers of the pages that may have reached the receiver without confirmation, with the latest page last.
 */
export function listAttemptedPages(unconfirmed: NotificationLogEntry | undefined): number[] {
  const page = unconfirmed && readPageNumber(unconfirmed);
  if (page === undefined) return [];
  return [...(unconfirmed?.verdict?.supersededPages ?? []), page].slice(-ATTEMPTED_PAGES_MAX);
}

/** Returns when the problem last became critical again after an improvement, or undefined if that never happened. */
export const findRelapseTime = ({ conditions = [] }: TrackedProblem): number | undefined =>
  conditions.find(({ id, pauseMs }) => id === PAGING && pauseMs !== undefined)?.sinceUnixMs;

/**
 * Returns the edits that record these notifications as delivered. Use it only for a
 * receiver whose deliveries cannot fail.
 */
export const recordDelivery = (
  notifications: readonly ProblemNotification[],
  receiver: string,
  atUnixMs: number,
): ProblemEdit[] =>
  notifications.map((notification) => ({
    kind: notification.change === 'closed' ? 'settled' : 'told',
    told: buildLogEntry(notification, receiver, atUnixMs),
  }));

/**
 * Returns a string that identifies a set of notifications. Every retry and every leader computes the same string, so
 * that a receiver can drop duplicates.
 */
export const identityOf = (notifications: readonly ProblemNotification[]): string =>
  JSON.stringify(notifications.map((notification) => listIdentifyingParts(notification).join()).sort());

function listIdentifyingParts(notification: ProblemNotification): unknown[] {
  const { change, problem, lastSent, decision } = notification;
  // An ordinary notification has none of these optional parts, and they must stay optional: a leader of the release
  // before must compute the same identity.
  const optionalParts = [
    problem.acknowledged?.createdAtUnixMs,
    findRelapseTime(problem),
    decision === 'improvement' ? decision : undefined,
    followsUnconfirmedPage(notification) ? `page ${computePageNumber(notification)}` : undefined,
    differsFromLastAttempt(notification) ? `${problem.severity}/${problem.faultKind}` : undefined,
  ];
  return [
    change,
    problem.key,
    problem.openedAtUnixMs,
    lastSent?.atUnixMs,
    ...optionalParts.filter((part) => part !== undefined),
  ];
}

function followsUnconfirmedPage({ change, supersedesAttempt, unconfirmed }: ProblemNotification): boolean {
  if (change === 'closed') return false;
  return supersedesAttempt || unconfirmed?.verdict?.supersededPages !== undefined;
}

function differsFromLastAttempt({ change, problem, supersedesAttempt, unconfirmed }: ProblemNotification): boolean {
  if (change === 'closed' || supersedesAttempt || unconfirmed?.verdict === undefined) return false;
  return unconfirmed.severity !== problem.severity || unconfirmed.verdict.fault !== problem.faultKind;
}
