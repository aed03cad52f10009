/**
 * The notifications that are due: the difference between the problems and the notification log. There is no queue,
 * so a receiver that was away gets the current state, and no closing unless it may have got the opening.
 */
import type { Affected, Problem, ProblemChange } from '@muster/contracts';
import { SETTLING_MS } from '@muster/reports';
import { isPage } from '../severity/severity.js';
import type { TrackedProblem } from '../state/conditions.js';
import { readLastSent } from '../state/last-sent.js';
import { UNCONFIRMED } from '../state/log-name.js';
import { isSame, muteOf, type NotificationLogEntry, type ProblemState } from '../state/problem-state.js';
import { worstFirst } from '../state/review.js';
import { verdictOf, withCurrentSeverity } from '../state/verdict.js';
import { decideNotification, type Decision, isPaging } from './decision.js';
import { isAcknowledgement, type ProblemNotification } from './notification.js';
import type { Selected, Selection } from './routing.js';

export interface NotifyOptions {
  readonly nowUnixMs: number;
  /** How long a new problem waits for others with the same cause. */
  readonly waitMs: number;
  /** 0: no reminders. */
  readonly repeatMs: number;
  /** The receiver gets an alert for each affected service. Default: false. */
  readonly isRouting?: boolean;
  /** Decides who gets an opening. What follows goes to all who got that. Default: the receiver gets everything. */
  readonly select?: Selection | undefined;
}

/** A notification that is due once `waitedShare` reaches 1. */
type Pending = ProblemNotification & { readonly waitedShare: number };

/** What one receiver knows of one open problem, and what it may be told. */
interface Situation {
  readonly problem: TrackedProblem;
  readonly lastSent: NotificationLogEntry | null;
  readonly unconfirmed: NotificationLogEntry | undefined;
  readonly audience: readonly Affected[];
  readonly selected: Partial<Selected>;
  /** A silence or a mute covers the problem. */
  readonly isHeld: boolean;
}

const CHANGES: readonly ProblemChange[] = ['opened', 'worsened', 'reminder', 'closed'];
const OUTLASTING_EVERY_MS = 60_000;

/** Empty until one notification is due. Then it batches those that have waited half their delay. */
export function dueNotifications(state: ProblemState, receiver: string, options: NotifyOptions): ProblemNotification[] {
  const told = state.told.filter((entry) => entry.receiver === receiver);
  const attempted = state.told.filter((entry) => entry.receiver === receiver + UNCONFIRMED);
  const closings = state.closed.flatMap((problem): Pending | [] => {
    const unconfirmed = findEntry(attempted, problem);
    const lastSent = findEntry(told, problem) ?? unconfirmed;
    return lastSent ? { change: 'closed', problem, lastSent, ...(unconfirmed && { unconfirmed }), waitedShare: 1 } : [];
  });
  const isMuted = (key: string): boolean => muteOf(state, key, options.nowUnixMs) !== undefined;
  const sentKeys = new Set(told.map(({ key }) => key));
  const closingKeys = new Set(closings.map(({ problem }) => problem.key));
  // A receiver may take the changes of one message in any order, so an opening waits for the closing of its key.
  const open = state.open.filter(({ key, partOf }) => partOf === undefined && !closingKeys.has(key));
  const changes = open.map(withCurrentSeverity).flatMap((problem) => {
    const [lastSent, unconfirmed] = [findEntry(told, problem) ?? null, findEntry(attempted, problem)];
    const selected: Partial<Selected> = options.select?.(problem) ?? {};
    // An affected service whose own problem was sent already has an alert.
    const audience = (problem.affected ?? []).filter(
      ({ key }) => !isMuted(key) && !sentKeys.has(key) && selected.subjects?.includes(key) !== false,
    );
    const isHeld = problem.silenced !== undefined || isMutedFor(problem, audience, lastSent, isMuted);
    const situation = { problem, lastSent, unconfirmed, audience, selected, isHeld };
    const pending = findPending(situation, options);
    if (pending === undefined) return [];
    const supersedesAttempt = unconfirmed !== undefined && isPaging(decide(situation, unconfirmed, options));
    return supersedesAttempt ? { ...pending, supersedesAttempt } : pending;
  });
  const all = [...changes, ...closings];
  if (!all.some(({ waitedShare }) => waitedShare >= 1)) return [];
  return all
    .filter(({ waitedShare }) => waitedShare >= 0.5)
    .map(({ waitedShare: _share, ...notification }) => notification)
    .sort((a, b) => CHANGES.indexOf(a.change) - CHANGES.indexOf(b.change) || worstFirst(a.problem, b.problem));
}

const findEntry = (entries: readonly NotificationLogEntry[], problem: Problem): NotificationLogEntry | undefined =>
  entries.find((entry) => isSame(entry, problem));

const shareOfWait = (sinceUnixMs: number, waitMs: number, { nowUnixMs }: NotifyOptions): number =>
  waitMs === 0 ? 1 : (nowUnixMs - sinceUnixMs) / waitMs;

function pendingOf(situation: Situation, change: ProblemChange, waitedShare = 1): Pending {
  const { problem, lastSent, unconfirmed, audience, selected, isHeld } = situation;
  const { takesOnlyPages: _takesOnlyPages, ...routing } = selected;
  const notification = { change, problem, lastSent, audience: isHeld ? [] : audience, ...routing, waitedShare };
  return unconfirmed === undefined ? notification : { ...notification, unconfirmed };
}

function findPending(situation: Situation, options: NotifyOptions): Pending | undefined {
  const { problem, lastSent, unconfirmed, selected, isHeld } = situation;
  const isOver = problem.closedAtUnixMs !== undefined;
  if (lastSent === null) {
    const isSelected = selected.subjects?.length !== 0 && (isPage(problem.severity) || !selected.takesOnlyPages);
    if (isSelected && !isHeld) {
      const waitMs = openingWaitMsOf(problem, options.waitMs);
      return pendingOf(situation, 'opened', shareOfWait(problem.openedAtUnixMs, waitMs, options));
    }
    // An unconfirmed opening is not repeated now, but if it was a page, that page must still be resolved.
    const isResolved =
      unconfirmed !== undefined && !isOver && decide(situation, unconfirmed, options) === 'improvement';
    return isResolved ? findChange({ ...situation, lastSent: unconfirmed }, 'improvement') : undefined;
  }
  if (isOver) return undefined;
  const decision = decide(situation, lastSent, options);
  // The receiver may have got an unconfirmed attempt, so a difference from that is sent too.
  const ofAttempt = decision === 'same' && unconfirmed !== undefined ? decide(situation, unconfirmed, options) : 'same';
  return (
    findChange(situation, decision) ??
    findChange({ ...situation, lastSent: unconfirmed ?? lastSent }, ofAttempt) ??
    findReminder({ ...situation, lastSent }, decision === 'wait' || ofAttempt === 'wait', options)
  );
}

function decide({ problem, audience }: Situation, entry: NotificationLogEntry, options: NotifyOptions): Decision {
  const { nowUnixMs, waitMs, isRouting = false } = options;
  const context = { nowUnixMs, waitMs, isRouting };
  return decideNotification(verdictOf(problem, audience), readLastSent(entry, problem), context);
}

/** Turns a decision into the change that this receiver gets, if a silence lets it through. */
function findChange(situation: Situation, decision: Decision): Pending | undefined {
  if (decision === 'same' || decision === 'wait') return undefined;
  const { problem, lastSent, unconfirmed, selected, isHeld } = situation;
  const endsPage = isPage(lastSent?.severity) && !isPage(problem.severity);
  // A silence holds back no end of a page, just as it holds back no closing.
  if (isHeld && !endsPage) return undefined;
  if (decision === 'improvement')
    return { ...pendingOf(situation, endsPage && selected.takesOnlyPages ? 'closed' : 'reminder'), decision };
  const mayHaveGotClosing = selected.takesOnlyPages && unconfirmed !== undefined && !isPage(unconfirmed.severity);
  return { ...pendingOf(situation, mayHaveGotClosing ? 'opened' : 'worsened'), decision };
}

/** Finds what is due although the verdict is the same. While an improvement is awaited, only an acknowledgement is. */
function findReminder(
  situation: Situation & { readonly lastSent: NotificationLogEntry },
  isWaiting: boolean,
  options: NotifyOptions,
): Pending | undefined {
  const { problem, lastSent, selected, isHeld } = situation;
  const reminder = pendingOf(situation, 'reminder');
  if (isHeld || isWaiting) {
    // An acknowledgement must not announce an improvement that has not lasted yet.
    const severity = isPage(lastSent.severity) ? lastSent.severity : problem.severity;
    return isAcknowledgement(reminder) ? { ...reminder, problem: { ...problem, severity } } : undefined;
  }
  const standsInForFurtherTeam = selected.unreached?.some(({ subjects }) =>
    subjects.some((key) => lastSent.subjects?.includes(key) === false),
  );
  if (standsInForFurtherTeam) return { ...pendingOf(situation, 'worsened'), decision: 'update' };
  if (problem.acknowledged?.createdAtUnixMs !== lastSent.acknowledgedAtUnixMs) return reminder;
  if (problem.acknowledged !== undefined) return undefined;
  const outlastsSilence = problem.timeline?.some(
    ({ kind, atUnixMs }) => kind === 'outlasting' && atUnixMs > lastSent.atUnixMs && atUnixMs <= options.nowUnixMs,
  );
  const everyMs = outlastsSilence ? OUTLASTING_EVERY_MS : options.repeatMs;
  return everyMs > 0 ? { ...reminder, waitedShare: shareOfWait(lastSent.atUnixMs, everyMs, options) } : undefined;
}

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
export function activeNotifications(state: ProblemState, receiver: string, select?: Selection): ProblemNotification[] {
  const told = state.told.filter((entry) => entry.receiver === receiver);
  return state.open.map(withCurrentSeverity).flatMap((problem) => {
    const lastSent = findEntry(told, problem);
    return lastSent === undefined ? [] : [{ change: 'reminder', problem, lastSent, ...select?.(problem) } as const];
  });
}
