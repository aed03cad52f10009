/**
 * Finds the notifications that are due for one receiver, by comparing the problems with the notification log. There is
 * no queue of messages. A receiver that was unreachable therefore gets only the current state, and it gets the closing
 * of a problem only if it may have got the opening.
 */
import type { Affected, Problem, ProblemChange } from '@muster/contracts';
import { RISING_MS, SETTLING_MS } from '@muster/reports';
import { RESTART_KEY } from '../input/facts.js';
import { isPage, LOWEST_SEVERITY } from '../severity/severity.js';
import type { TrackedProblem } from '../state/conditions.js';
import { readLastSent } from '../state/last-sent.js';
import { isFailureOfRunningMembers } from '../state/life-cycle.js';
import { UNCONFIRMED } from '../state/log-name.js';
import {
  isSameProblem,
  muteOf,
  type NotificationLogEntry,
  type OwnersByKey,
  type ProblemState,
} from '../state/problem-state.js';
import { compareWorstFirst } from '../state/review.js';
import { TIMELINE_MAX } from '../state/timeline.js';
import { applyCurrentSeverity, buildVerdict } from '../state/verdict.js';
import { decideNotification, type Decision, isPaging } from './decision.js';
import { isAcknowledgement, type ProblemNotification } from './notification.js';
import type { Selected, Selection } from './routing.js';

export interface NotifyOptions {
  readonly nowUnixMs: number;
  /** How long the opening of a new problem is delayed, so that problems with the same cause can share one message. */
  readonly waitMs: number;
  /** The time between reminders of an open problem. The value 0 turns reminders off. */
  readonly repeatMs: number;
  /** True if the receiver gets a separate alert for each affected service. The default is false. */
  readonly isRouting?: boolean;
  /** True if the receiver keeps an alert open until it gets the closing. The default is false. */
  readonly keepsAlerts?: boolean;
  /**
   * Decides whether this receiver gets the opening of a problem. Later messages go to every receiver that got the
   * opening. By default, the receiver gets all problems.
   */
  readonly select?: Selection | undefined;
  /** Set if the receiver's alerts name their owners. */
  readonly findOwners?: ((notification: ProblemNotification) => OwnersByKey) | undefined;
}

/**
 * A notification that may still have to wait. `waitedShare` is the share of its delay that has passed. The notification
 * is due when that share reaches 1.
 */
type Pending = ProblemNotification & { readonly waitedShare: number };

/** Everything that decides what one receiver is sent about one open problem. */
interface Situation {
  readonly problem: TrackedProblem;
  readonly lastSent: NotificationLogEntry | null;
  readonly unconfirmed: NotificationLogEntry | undefined;
  readonly audience: readonly Affected[];
  readonly selected: Partial<Selected>;
  /** True if a silence or a mute holds back messages about the problem. */
  readonly isHeld: boolean;
}

type SentSituation = Situation & { readonly lastSent: NotificationLogEntry };

/** The entries of the notification log that belong to one receiver. */
interface ReceiverEntries {
  readonly confirmed: readonly NotificationLogEntry[];
  readonly attempted: readonly NotificationLogEntry[];
}

const CHANGE_ORDER: readonly ProblemChange[] = ['opened', 'worsened', 'reminder', 'closed'];
/**
 * If a problem outlasts a silence or the problem that it was merged into, a reminder is due this
 * long after the last message.
 */
const OUTLASTING_REMINDER_MS = 60_000;
const OMITTED_EVERY_MS = 60_000;

/**
 * Returns the notifications for the receiver's next message. The list is empty until at least one notification is due.
 * The list then also includes notifications that have waited half of their delay, so that they share the message.
 */
export function dueNotifications(state: ProblemState, receiver: string, options: NotifyOptions): ProblemNotification[] {
  const entries = {
    confirmed: state.told.filter((entry) => entry.receiver === receiver),
    attempted: state.told.filter((entry) => entry.receiver === receiver + UNCONFIRMED),
  };
  const closings = state.closed
    .filter(({ key }) => key !== RESTART_KEY || options.keepsAlerts === true)
    .flatMap((problem) => findClosing(problem, entries) ?? []);
  const closingKeys = new Set(closings.map(({ problem }) => problem.key));
  // A new problem waits until the closing of the last problem with its key has been sent, because a receiver may
  // process the notifications of one message in any order.
  const open = state.open.filter(({ key, partOf }) => partOf === undefined && !closingKeys.has(key));
  const changes = listSituations(open, state, entries, options).flatMap(
    (situation) => findPending(situation, options) ?? [],
  );
  const pending = [...changes, ...closings];
  if (!pending.some(({ waitedShare }) => waitedShare >= 1)) return [];
  return pending
    .filter(({ waitedShare }) => waitedShare >= 0.5)
    .map(({ waitedShare: _waitedShare, ...notification }) =>
      options.findOwners ? { ...notification, owners: options.findOwners(notification) } : notification,
    )
    .sort(compareNotifications);
}

function compareNotifications(first: ProblemNotification, second: ProblemNotification): number {
  const byChange = CHANGE_ORDER.indexOf(first.change) - CHANGE_ORDER.indexOf(second.change);
  return byChange || compareWorstFirst(first.problem, second.problem);
}

const findEntry = (entries: readonly NotificationLogEntry[], problem: Problem): NotificationLogEntry | undefined =>
  entries.find((entry) => isSameProblem(entry, problem));

function findClosing(closed: TrackedProblem, { confirmed, attempted }: ReceiverEntries): Pending | undefined {
  const unconfirmed = findEntry(attempted, closed);
  const lastSent = findEntry(confirmed, closed) ?? unconfirmed;
  const problem = { ...closed, title: lastSent?.title ?? closed.title };
  return lastSent && { change: 'closed', problem, lastSent, ...(unconfirmed && { unconfirmed }), waitedShare: 1 };
}

function listSituations(
  problems: readonly TrackedProblem[],
  state: ProblemState,
  { confirmed, attempted }: ReceiverEntries,
  options: NotifyOptions,
): Situation[] {
  const isMuted = (key: string): boolean => muteOf(state, key, options.nowUnixMs) !== undefined;
  const sentKeys = new Set(confirmed.map(({ key }) => key));
  return problems.map(applyCurrentSeverity).map((problem) => {
    const lastSent = findEntry(confirmed, problem) ?? null;
    const selected: Partial<Selected> = options.select?.(problem) ?? {};
    // An affected service is left out if its own problem has been sent, because the receiver already
    // has an alert for it.
    const audience = (problem.affected ?? []).filter(
      ({ key }) => !isMuted(key) && !sentKeys.has(key) && selected.subjects?.includes(key) !== false,
    );
    const isHeld = problem.silenced !== undefined || isProblemMuted(problem, audience, lastSent, isMuted);
    return { problem, lastSent, unconfirmed: findEntry(attempted, problem), audience, selected, isHeld };
  });
}

function isProblemMuted(
  { key, aliases = [], service, cause, affected = [] }: Problem,
  audience: readonly Affected[],
  lastSent: NotificationLogEntry | null,
  isMuted: (key: string) => boolean,
): boolean {
  if (/^(?:zone|cluster)\//.test(key)) return isMuted(key);
  // A problem of a host, a check or a connection is muted if all its affected services are muted, because such a
  // problem consists only of the trouble of those services.
  const isOfServices = /^(?:host|check)\//.test(key) || (key.startsWith('dependency/') && cause?.kind === 'connection');
  if (isOfServices && affected.length > 0 && affected.every((entry) => isMuted(entry.key))) return true;
  // A muted problem is still sent if it harms another service of which the receiver has not been told yet.
  const isUnsent = (entry: Affected): boolean =>
    entry.severity !== undefined && entry.name !== service && lastSent?.extent?.affected[entry.key] === undefined;
  return [key, ...aliases].some(isMuted) && !audience.some(isUnsent);
}

function findPending(situation: Situation, options: NotifyOptions): Pending | undefined {
  const { lastSent, unconfirmed } = situation;
  const pending =
    lastSent === null ? findFirstMessage(situation, options) : findFollowUp({ ...situation, lastSent }, options);
  if (pending === undefined) return undefined;
  const supersedesAttempt = unconfirmed !== undefined && isPaging(decide(situation, unconfirmed, options));
  return supersedesAttempt ? { ...pending, supersedesAttempt } : pending;
}

/** Finds the notification for a receiver that is not known to have got any message about the problem. */
function findFirstMessage(situation: Situation, options: NotifyOptions): Pending | undefined {
  const { unconfirmed, selected, isHeld } = situation;
  const mayBeBrief = unconfirmed === undefined && mayBeBriefLoss(situation.problem, options);
  // The page waits for the next failure. If none comes, the loss is over, and nobody need wake for it.
  if (mayBeBrief && situation.problem.closedAtUnixMs === undefined) return undefined;
  const problem = mayBeBrief ? { ...situation.problem, severity: LOWEST_SEVERITY } : situation.problem;
  const takesSeverity = isPage(problem.severity) || !selected.takesOnlyPages;
  if (selected.subjects?.length !== 0 && takesSeverity && !isHeld) {
    const delayMs = computeOpeningDelayMs(problem, options.waitMs);
    return buildPending(
      { ...situation, problem },
      'opened',
      computeWaitedShare(problem.openedAtUnixMs, delayMs, options),
    );
  }
  if (unconfirmed === undefined || problem.closedAtUnixMs !== undefined) return undefined;
  // An unconfirmed opening may have paged the receiver, so an improvement is sent even though
  // the opening is not retried.
  const hasImproved = decide(situation, unconfirmed, options) === 'improvement';
  return hasImproved ? findChange({ ...situation, lastSent: unconfirmed }, 'improvement') : undefined;
}

/** True for a critical problem whose failures have stopped within seconds of its start, and for the first time. */
function mayBeBriefLoss(problem: TrackedProblem, { nowUnixMs }: NotifyOptions): boolean {
  const { severity, openedAtUnixMs, closedAtUnixMs, isPaused, returns } = problem;
  const hasStopped = closedAtUnixMs !== undefined || isPaused === true;
  const isYoung = Math.abs((closedAtUnixMs ?? nowUnixMs) - openedAtUnixMs) < RISING_MS.from;
  return isPage(severity) && isFailureOfRunningMembers(problem) && hasStopped && isYoung && returns === undefined;
}

/** Finds the next notification for a receiver that has already got a message about the problem. */
function findFollowUp(situation: SentSituation, options: NotifyOptions): Pending | undefined {
  const { problem, lastSent, unconfirmed } = situation;
  if (problem.closedAtUnixMs !== undefined) return undefined;
  const decision = decide(situation, lastSent, options);
  if (decision !== 'same' || unconfirmed === undefined)
    return findChange(situation, decision) ?? findReminder(situation, decision === 'wait', options);
  // The receiver may have got the unconfirmed attempt, so the problem is also compared with what that attempt said.
  const attemptDecision = decide(situation, unconfirmed, options);
  return (
    findChange({ ...situation, lastSent: unconfirmed }, attemptDecision) ??
    findReminder(situation, attemptDecision === 'wait', options)
  );
}

function decide({ problem, audience }: Situation, entry: NotificationLogEntry, options: NotifyOptions): Decision {
  const { nowUnixMs, waitMs, isRouting = false } = options;
  const context = { nowUnixMs, waitMs, isRouting };
  return decideNotification(buildVerdict(problem, audience), readLastSent(entry, problem), context);
}

/**
 * Turns a decision into a notification. Returns undefined if the decision needs no message, or a silence holds it back.
 */
function findChange(situation: Situation, decision: Decision): Pending | undefined {
  if (decision === 'same' || decision === 'wait') return undefined;
  const { problem, lastSent, unconfirmed, selected, isHeld } = situation;
  const endsPage = isPage(lastSent?.severity) && !isPage(problem.severity);
  // The news that a problem is no longer critical is sent even during a silence, so that
  // the receiver's page is resolved.
  if (isHeld && !endsPage) return undefined;
  if (decision === 'improvement')
    return { ...buildPending(situation, endsPage && selected.takesOnlyPages ? 'closed' : 'reminder'), decision };
  const mayHaveGotClosing = selected.takesOnlyPages && unconfirmed !== undefined && !isPage(unconfirmed.severity);
  return { ...buildPending(situation, mayHaveGotClosing ? 'opened' : 'worsened'), decision };
}

/**
 * Finds a notification that is due although no change of the problem is sent, such as a reminder or an acknowledgement.
 * `isWaiting` means that the problem may be changing. Only an acknowledgement is sent in that case.
 */
function findReminder(situation: SentSituation, isWaiting: boolean, options: NotifyOptions): Pending | undefined {
  const { problem, lastSent, isHeld } = situation;
  if (isHeld || isWaiting) return findAcknowledgement(situation);
  if (standsInForFurtherTeam(situation)) return { ...buildPending(situation, 'worsened'), decision: 'update' };
  if (wasSentAsOver(situation)) return { ...buildPending(situation, 'worsened'), decision: 'update' };
  const hasAcknowledgementChanged = problem.acknowledged?.createdAtUnixMs !== lastSent.acknowledgedAtUnixMs;
  if (hasAcknowledgementChanged) return buildPending(situation, 'reminder');
  if (problem.acknowledged !== undefined) return undefined;
  const everyMs = hasOutlastedSinceLastMessage(situation, options) ? OUTLASTING_REMINDER_MS : options.repeatMs;
  if (everyMs <= 0) return undefined;
  return buildPending(situation, 'reminder', computeWaitedShare(lastSent.atUnixMs, everyMs, options));
}

function findAcknowledgement(situation: SentSituation): Pending | undefined {
  const { problem, lastSent } = situation;
  const reminder = buildPending(situation, 'reminder');
  if (!isAcknowledgement(reminder)) return undefined;
  // The acknowledgement shows the problem as critical if the last message did, so that it does not announce an
  // improvement that has not lasted yet.
  const severity = isPage(lastSent.severity) ? lastSent.severity : problem.severity;
  return { ...reminder, problem: { ...problem, severity } };
}

/**
 * True if this default receiver now gets the problem in place of a team that cannot be reached, and its last message
 * did not cover all of that team's services.
 */
const standsInForFurtherTeam = ({ selected: { unreached = [] }, lastSent }: SentSituation): boolean =>
  unreached.some(({ subjects }) => subjects.some((key) => lastSent.subjects?.includes(key) === false));

/**
 * True if the problem, which is active now, was over at the last message. That message has said that the problem seems
 * resolved already, and has given no advice.
 */
function wasSentAsOver({ problem: { timeline = [] }, lastSent }: SentSituation): boolean {
  const index = timeline.findLastIndex(
    ({ kind, atUnixMs }) => (kind === 'over' || kind === 'returned') && atUnixMs <= lastSent.atUnixMs,
  );
  const hasReturned = timeline.slice(index + 1).some(({ kind }) => kind === 'returned');
  // A long timeline has lost entries from its middle. It is not read, because a return may be among them.
  return timeline[index]?.kind === 'over' && hasReturned && timeline.length < TIMELINE_MAX;
}

function hasOutlastedSinceLastMessage({ problem, lastSent }: SentSituation, { nowUnixMs }: NotifyOptions): boolean {
  const { timeline = [] } = problem;
  return timeline.some(
    ({ kind, atUnixMs }) => kind === 'outlasting' && atUnixMs > lastSent.atUnixMs && atUnixMs <= nowUnixMs,
  );
}

function buildPending(situation: Situation, change: ProblemChange, waitedShare = 1): Pending {
  const { problem, lastSent, unconfirmed, audience, selected, isHeld } = situation;
  const { takesOnlyPages: _takesOnlyPages, ...routing } = selected;
  const notification = { change, problem, lastSent, audience: isHeld ? [] : audience, ...routing, waitedShare };
  return unconfirmed === undefined ? notification : { ...notification, unconfirmed };
}

const computeWaitedShare = (sinceUnixMs: number, delayMs: number, { nowUnixMs }: NotifyOptions): number =>
  delayMs === 0 ? 1 : (nowUnixMs - sinceUnixMs) / delayMs;

/**
 * Returns how long the opening of a problem is delayed. A warning about a failure or restart that affects
 * other services waits longer, because it often becomes critical moments later, and the receiver should then
 * get one message, not two.
 */
function computeOpeningDelayMs({ kind, severity, affected }: Problem, waitMs: number): number {
  const mayBecomeCritical = (kind === 'failing' || kind === 'back') && affected !== undefined && !isPage(severity);
  return waitMs > 0 && mayBecomeCritical ? waitMs + SETTLING_MS : waitMs;
}

/**
 * True if a message about the number of problems beyond the limit of open problems is due. Such problems get no
 * notifications of their own, so their number is sent whenever it has grown, but at most once a minute.
 */
export const isOmittedDue = (count: number, last: { readonly count: number; readonly agoMs: number }): boolean =>
  count > last.count && last.agoMs >= OMITTED_EVERY_MS;

/**
 * Lists a reminder for each open problem that the receiver has got. It is meant for receivers
 * whose alerts expire unless repeated.
 */
export function activeNotifications(state: ProblemState, receiver: string, select?: Selection): ProblemNotification[] {
  const confirmed = state.told.filter((entry) => entry.receiver === receiver);
  return state.open.map(applyCurrentSeverity).flatMap((problem) => {
    const lastSent = findEntry(confirmed, problem);
    return lastSent === undefined ? [] : [{ change: 'reminder', problem, lastSent, ...select?.(problem) } as const];
  });
}
