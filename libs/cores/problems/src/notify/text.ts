/**
 * Writes the text of a message as plain paragraphs, one for each notification. The formats for the different receivers
 * add their own markup to these paragraphs. Nothing in this file affects whether or when a message is sent.
 */
import type { Problem, Severity } from '@muster/contracts';
import {
  affectedSentence,
  asSentence,
  formatCount,
  formatReturns,
  formatSeconds,
  impactSentence,
  isAccepted,
  plain,
} from '@muster/explain';
import { isPage } from '../severity/severity.js';
import { type TrackedProblem, removeTrackingFields } from '../state/conditions.js';
import { OPEN_MAX } from '../state/problem-state.js';
import { isSymptomAmong } from '../state/symptom-ids.js';
import { NO_ZONE } from '../topology/members.js';
import { findRelapseTime } from './log-entry.js';
import { hasAcknowledgementEnded, isAcknowledgement, type ProblemNotification } from './notification.js';

/** The settings and facts of the sending coordinator that are needed to format a message. */
export interface Sender {
  readonly cluster: string;
  /** The address at which people reach a gateway, without a trailing slash. It is null if no such address is known. */
  readonly pageUrl: string | null;
  /** If false, messages leave out the reasons of problems, because reasons may quote text from members. */
  readonly hasReasons: boolean;
  /**
   * The number of open problems beyond the limit of the problem state. These problems get
   * no notifications of their own.
   */
  readonly omittedCount: number;
  readonly nowUnixMs: number;
  /** Formats a time in the format of ISO 8601. */
  readonly formatTime: (unixMs: number) => string;
}

export interface Paragraph {
  /** The lines of the paragraph as unescaped text, which may quote members. The first line is the heading. */
  readonly lines: readonly string[];
  readonly link: string | null;
}

/** The maximum number of problems that one message describes in full. */
export const FORMATTED_MAX = 8;
export const AFTER_MAINTENANCE = 'It is still open after the maintenance';
export const AFTER_EXPECTED = 'It has grown or lasted beyond what was expected';
const UNREACHED_MAX = 3;
const SEVERITY_LABELS: Readonly<Record<Severity, string>> = { critical: '🔴 Critical', warning: '🟠 Warning' };

export const buildProblemLink = ({ key }: Problem, { pageUrl }: Sender): string | null =>
  pageUrl === null ? null : `${pageUrl}/ui/problem?key=${encodeURIComponent(key.toWellFormed())}`;

/**
 * Removes the internal fields from a problem. If the sender must not send reasons, the quoted errors are removed too.
 */
export function prepareForReceiver(tracked: TrackedProblem, { hasReasons }: Pick<Sender, 'hasReasons'>): Problem {
  const problem = removeTrackingFields(tracked);
  if (hasReasons) return problem;
  const affected = problem.affected?.map(({ detail: _detail, ...entry }) => entry);
  return { ...problem, reason: '', ...(affected && { affected }) };
}

/** True if the message is a test notification, which is recognised by having no problem to report. */
export const isTest = (notifications: readonly ProblemNotification[], { omittedCount }: Sender): boolean =>
  notifications.length + omittedCount === 0;

export const truncate = (text: string, lengthMax: number): string =>
  (text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`).toWellFormed();

export const formatOmitted = (count: number): string =>
  `${formatCount(count, 'open problem')} beyond the ${OPEN_MAX} that Muster lists`;

/**
 * Explains that a default receiver gets this problem because a team cannot be reached. Returns '' if
 * that is not the case.
 */
export function formatStandIn({ unreached = [] }: ProblemNotification): string {
  if (unreached.length === 0) return '';
  const named = unreached
    .slice(0, UNREACHED_MAX)
    .map(({ receiver, fault }) => `${receiver} cannot be reached: ${fault}`);
  const more = unreached.length > named.length ? `; and ${unreached.length - named.length} more` : '';
  return `Sent here because ${named.join('; ')}${more}.`;
}

/** Says who has acknowledged the problem, or that its acknowledgement has ended. Returns '' if neither is the case. */
export function formatAcknowledgement(notification: ProblemNotification): string {
  const { by, reason } = notification.problem.acknowledged ?? {};
  if (by === undefined) return hasAcknowledgementEnded(notification) ? 'It is no longer acknowledged.' : '';
  return asSentence(reason ? `Acknowledged by ${by}: ${reason}` : `Acknowledged by ${by}`);
}

/**
 * Names the first symptom that the receiver has not been told of, or returns '' if there is none or the title names it.
 * The sentence is needed because the title names the worst symptom, which may be an old one.
 */
export function formatNewSymptom({ problem: { title, symptoms = [] }, lastSent }: ProblemNotification): string {
  const sentIds = lastSent?.extent?.symptoms;
  const newSymptom = sentIds && symptoms.find((symptom) => !isSymptomAmong(symptom, sentIds));
  return newSymptom === undefined || title.startsWith(newSymptom.title) ? '' : `New: ${plain(newSymptom.title)}.`;
}

/** Formats notifications as one plain text. */
export const textOf = (notifications: readonly ProblemNotification[], sender: Sender): string =>
  joinParagraphs(buildParagraphs(notifications, sender));

export const joinParagraphs = (paragraphs: readonly Paragraph[]): string =>
  paragraphs.map(({ lines, link }) => (link === null ? lines : [...lines, link]).join('\n')).join('\n\n');

/**
 * Builds one paragraph for each of the first `formattedMax` notifications. A final paragraph counts the remaining ones.
 */
export function buildParagraphs(
  notifications: readonly ProblemNotification[],
  sender: Sender,
  formattedMax = FORMATTED_MAX,
): Paragraph[] {
  const { cluster, pageUrl, omittedCount } = sender;
  const link = pageUrl === null ? null : `${pageUrl}/ui/`;
  if (isTest(notifications, sender)) {
    const line = `This is a test message from the Muster cluster "${cluster}". Problems will be reported here.`;
    return [{ lines: [line], link }];
  }
  const paragraphs = notifications.slice(0, formattedMax).map((notification) => buildParagraph(notification, sender));
  const remainder =
    paragraphs.length === 0
      ? `${SEVERITY_LABELS.critical}: ${formatOmitted(omittedCount)}.`
      : formatRemainder(notifications.length - paragraphs.length, omittedCount);
  if (remainder !== null) paragraphs.push({ lines: [remainder], link });
  return paragraphs.map((paragraph, index) => (index === 0 ? addClusterName(paragraph, cluster) : paragraph));
}

function addClusterName(paragraph: Paragraph, cluster: string): Paragraph {
  if (cluster === 'muster') return paragraph;
  const [heading, ...body] = paragraph.lines;
  return { ...paragraph, lines: [`[${cluster}] ${heading}`, ...body] };
}

function formatRemainder(changeCount: number, omittedCount: number): string | null {
  if (omittedCount === 0) return changeCount === 0 ? null : `And ${formatCount(changeCount, 'more change')}.`;
  if (changeCount === 0) return `And ${formatOmitted(omittedCount)}.`;
  return `And ${changeCount + omittedCount} more: ${formatCount(changeCount, 'change')}, and ${formatOmitted(omittedCount)}.`;
}

function buildParagraph(notification: ProblemNotification, sender: Sender): Paragraph {
  const { change, problem, decision } = notification;
  const isFinalClosing = change === 'closed' && decision !== 'improvement';
  if (isFinalClosing && !isAccepted(problem) && problem.partOf !== undefined) {
    const heading = `✅ Over${formatKey(problem)}, as a part of ${plain(problem.partOf)}. It was: ${problem.title}`;
    return { lines: [heading], link: null };
  }
  const lines = listLines(notification, sender).filter((line) => line !== '');
  return { lines, link: buildProblemLink(problem, sender) };
}

function listLines(notification: ProblemNotification, sender: Sender): string[] {
  if (notification.change === 'closed') return describeClosing(notification, sender);
  if (isAcknowledgement(notification)) return describeAcknowledgement(notification);
  if (notification.problem.closedAtUnixMs !== undefined) return describeProblemThatIsOver(notification, sender);
  return describeOpenProblem(notification, sender);
}

/**
 * Formats the problem's key for a heading. Readers need the key to match a closing with its opening, and to set a mute.
 */
const formatKey = ({ key, zone }: Problem): string => (zone === NO_ZONE ? '' : ` (${plain(key)})`);

const formatDuration = ({ openedAtUnixMs, closedAtUnixMs }: Problem, { nowUnixMs }: Sender): string =>
  formatSeconds((closedAtUnixMs ?? nowUnixMs) - openedAtUnixMs);

function describeClosing({ problem, decision }: ProblemNotification, sender: Sender): string[] {
  const { title, kind } = problem;
  const key = formatKey(problem);
  if (decision === 'improvement')
    return [`✅ No longer critical${key}. It goes on as a warning: ${title}`, impactSentence(problem)];
  const duration = formatDuration(problem, sender);
  if (!isAccepted(problem)) return [`✅ Over after ${duration}${key}. It was: ${title}`];
  const level = kind === 'degraded' ? 'slow' : 'failing as often';
  return [`☑️ Accepted as the new usual after ${duration}, and still ${level}${key}: ${title}`];
}

function describeAcknowledgement({ problem }: ProblemNotification): string[] {
  const { by, reason = '' } = problem.acknowledged ?? {};
  return [`👀 Acknowledged by ${by}${formatKey(problem)}: ${problem.title}`, reason && `Note: ${reason}`];
}

function describeProblemThatIsOver(notification: ProblemNotification, sender: Sender): string[] {
  const { problem } = notification;
  const { severity, title, reason } = prepareForReceiver(problem, sender);
  return [
    `${SEVERITY_LABELS[severity]}, and seems to be over already${formatKey(problem)}. It was: ${title}`,
    formatStandIn(notification),
    reason && `At the time: ${reason}`,
    affectedSentence(problem),
    impactSentence(problem),
  ];
}

function describeOpenProblem(notification: ProblemNotification, sender: Sender): string[] {
  const { problem } = notification;
  const { severity, title, earlier, reason, advice } = prepareForReceiver(problem, sender);
  const remarks = [
    sender.hasReasons && formatNewSymptom(notification),
    formatStandIn(notification),
    formatAcknowledgement(notification),
    formatOutlastedSilence(problem),
    earlier !== undefined && `Before that: ${earlier}.`,
    formatFlapping(notification),
  ];
  return [
    `${SEVERITY_LABELS[severity]}${formatHeadingNote(notification, sender)}${formatKey(problem)}: ${title}`,
    remarks.filter(Boolean).join(' '),
    reason,
    affectedSentence(problem),
    impactSentence(problem),
    `What to do: ${advice}`,
  ];
}

function formatOutlastedSilence({ timeline }: Problem): string {
  const entry = timeline?.findLast(({ text }) => text === AFTER_MAINTENANCE || text === AFTER_EXPECTED);
  return entry === undefined ? '' : `${entry.text}.`;
}

/**
 * Says how often the problem has returned. A message about a new fault omits this, because it was
 * the old fault that returned.
 */
function formatFlapping({ problem: { returns }, decision }: ProblemNotification): string {
  if (returns === undefined || decision === 'new-fault') return '';
  return `It comes and goes: it has returned ${formatReturns(returns)}.`;
}

/** Returns the words that follow the severity in the heading of an open problem. They say why this message is sent. */
function formatHeadingNote(notification: ProblemNotification, sender: Sender): string {
  const { change, problem, lastSent, decision } = notification;
  const isCritical = isPage(problem.severity);
  const wasSentAsCritical = isPage(lastSent?.severity);
  if (decision === 'improvement')
    return isCritical === wasSentAsCritical ? ', partly repaired' : ', no longer critical';
  if (change === 'reminder') return `, for ${formatDuration(problem, sender)} now`;
  const hasBecomeCritical = isCritical && (decision === 'now-critical' || !wasSentAsCritical);
  const wasCriticalBefore = findRelapseTime(problem) !== undefined || wasSentAsCritical;
  if (hasBecomeCritical && wasCriticalBefore) return ' again';
  if (change === 'worsened') {
    if (hasBecomeCritical) return ' now';
    return decision === 'new-fault' ? ', another fault' : ', updated';
  }
  return problem.affected === undefined ? '' : ` since ${sender.formatTime(problem.openedAtUnixMs).slice(11, 19)} UTC`;
}
