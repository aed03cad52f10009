/**
 * Writes the text of a message as plain paragraphs, one for each notification. The formats for the different receivers
 * add their own markup to these paragraphs. Nothing in this file affects whether or when a message is sent.
 */
import type { Problem, Severity, TeamLink } from '@muster/contracts';
import {
  affectedSentence,
  asSentence,
  formatCount,
  formatLostWork,
  formatReturns,
  formatSeconds,
  impactSentence,
  isAccepted,
  listCommands,
  measureLastedMs,
  plain,
  splitAdvice,
} from '@muster/explain';
import { isPage } from '../severity/severity.js';
import { type TrackedProblem, findLeadingStart, removeTrackingFields } from '../state/conditions.js';
import { OPEN_MAX, type Owner } from '../state/problem-state.js';
import { isSymptomAmong } from '../state/symptom-ids.js';
import { NO_ZONE } from '../topology/members.js';
import type { LinkSubject } from './link-templates.js';
import { findRelapseTime } from './log-entry.js';
import { hasAcknowledgementEnded, isAcknowledgement, type ProblemNotification } from './notification.js';

/** The settings and facts of the sending coordinator that are needed to format a message. */
export interface Sender {
  readonly cluster: string;
  /** The address at which people reach a gateway, without a trailing slash. It is null if no such address is known. */
  readonly pageUrl: string | null;
  /** Fills in the team's own links. It is absent if a message must have none. */
  readonly linksOf?: ((subject: LinkSubject) => TeamLink[]) | undefined;
  /** The owner of Muster itself, whom the alerts that belong to no problem name. Absent: not known. */
  readonly owner?: Owner | undefined;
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
  /** The lines that are commands. A format must leave them as they are, so that they work when they are pasted. */
  readonly commands?: readonly string[];
  readonly link: string | null;
  readonly teamLinks?: readonly TeamLink[];
}

/** The maximum number of problems that one message describes in full. */
export const FORMATTED_MAX = 8;
export const AFTER_MAINTENANCE = 'It is still open after the maintenance';
export const AFTER_EXPECTED = 'It has grown or lasted beyond what was expected';
const UNREACHED_MAX = 3;
const SEVERITY_LABELS: Readonly<Record<Severity, string>> = { critical: '🔴 Critical', warning: '🟠 Warning' };

/** The link names the opening time, so that it leads to this very problem also after later ones with its key. */
export const buildProblemLink = ({ key, openedAtUnixMs }: Problem, { pageUrl }: Sender): string | null =>
  pageUrl === null
    ? null
    : `${pageUrl}/ui/problem?key=${encodeURIComponent(key.toWellFormed())}&opened=${openedAtUnixMs}`;

export const listTeamLinks = (subject: LinkSubject, { linksOf }: Sender): TeamLink[] => linksOf?.(subject) ?? [];

export const formatTeamLink = ({ name, url }: TeamLink): string => `${name}: ${url}`;

/** Formats a test notification as one line without links, for receivers that take only a summary. */
export const formatTestSummary = (sender: Sender): string =>
  textOf([], { ...sender, pageUrl: null, linksOf: undefined });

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
  paragraphs
    .map(({ lines, link, teamLinks = [] }) => [lines, link ?? [], teamLinks.map(formatTeamLink)].flat().join('\n'))
    .join('\n\n');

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
    // A test has the team's links with sample values, so that the templates can be tried before the first problem.
    const sample = { service: 'example', nodeIds: ['example-1'], fault: 'bug', openedAtUnixMs: sender.nowUnixMs };
    return [{ lines: [line], link, teamLinks: listTeamLinks(sample, sender) }];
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
  const partOf = isFinalClosing && !isAccepted(problem) ? problem.partOf : undefined;
  const content =
    partOf === undefined ? listLines(notification, sender) : [`✅ Merged into ${plain(partOf)}: ${problem.title}`];
  const lines = [...content, formatFooter(notification, sender)].filter((line) => line !== '');
  const commands = listCommands(problem.advice);
  if (partOf !== undefined) return { lines, commands, link: null };
  return { lines, commands, link: buildProblemLink(problem, sender), teamLinks: listTeamLinks(problem, sender) };
}

function listLines(notification: ProblemNotification, sender: Sender): string[] {
  if (notification.change === 'closed') return describeClosing(notification, sender);
  if (isAcknowledgement(notification)) return describeAcknowledgement(notification);
  if (notification.problem.closedAtUnixMs !== undefined) return describeProblemThatIsOver(notification, sender);
  return describeOpenProblem(notification, sender);
}

/**
 * Gives the key of the problem, and the start of an open one. Readers need the key to match a closing with its opening,
 * and to acknowledge or mute the problem. It comes last, so that a phone's notification has room for the title.
 */
function formatFooter({ change, problem }: ProblemNotification, { formatTime }: Sender): string {
  const { key, zone } = problem;
  const start = change === 'closed' ? '' : `Started at ${formatTime(findLeadingStart(problem)).slice(11, 19)} UTC. `;
  return `${start}${zone === NO_ZONE ? '' : `Key: ${plain(key)}`}`.trim();
}

const formatDuration = (problem: Problem, { nowUnixMs }: Sender): string =>
  formatSeconds(measureLastedMs({ closedAtUnixMs: nowUnixMs, ...removeTrackingFields(problem) }));

function describeClosing({ problem, decision }: ProblemNotification, sender: Sender): string[] {
  const { title, kind } = problem;
  if (decision === 'improvement') return [`✅ Downgraded to a warning: ${title}`, impactSentence(problem)];
  const duration = formatDuration(problem, sender);
  const lost = formatLostWork(removeTrackingFields(problem));
  if (!isAccepted(problem)) return [`✅ Resolved after ${duration}: ${title}`, lost];
  const level = kind === 'degraded' ? 'slow' : 'failing as often';
  return [`☑️ Accepted as the new normal after ${duration}, and still ${level}: ${title}`, lost];
}

function describeAcknowledgement({ problem }: ProblemNotification): string[] {
  const { by, reason = '' } = problem.acknowledged ?? {};
  return [`👀 Acknowledged by ${by}: ${problem.title}`, reason && `Note: ${reason}`];
}

function describeProblemThatIsOver(notification: ProblemNotification, sender: Sender): string[] {
  const { problem } = notification;
  const { severity, title, reason } = prepareForReceiver(problem, sender);
  return [
    `${SEVERITY_LABELS[severity]} (seems resolved already): ${title}`,
    impactSentence(problem),
    formatAffected(problem),
    formatStandIn(notification),
    reason && `Details at the time: ${reason}`,
  ];
}

/** The impact and the next step come before the details, because a reader who is woken may read no further. */
function describeOpenProblem(notification: ProblemNotification, sender: Sender): string[] {
  const { problem } = notification;
  const { severity, title, earlier, reason, advice } = prepareForReceiver(problem, sender);
  const note = formatHeadingNote(notification, sender);
  const remarks = [
    formatStandIn(notification),
    formatAcknowledgement(notification),
    formatOutlastedSilence(problem),
    earlier !== undefined && `Earlier: ${earlier}.`,
    formatFlapping(notification),
  ];
  return [
    `${SEVERITY_LABELS[severity]}${note && ` (${note})`}: ${title}`,
    sender.hasReasons ? formatNewSymptom(notification) : '',
    impactSentence(problem),
    formatAffected(problem),
    ...listAdviceLines(advice),
    reason && `Details: ${reason}`,
    remarks.filter(Boolean).join(' '),
  ];
}

/** Leaves the list of those affected out if it would only repeat the impact. */
export function formatAffected(problem: Problem): string {
  const { impact, affected: [first, second] = [] } = problem;
  const repeatsImpact = first && !second && impact?.replace(` to ${first.name} are`, '') === `${first.effect}.`;
  return repeatsImpact ? '' : affectedSentence(problem);
}

/** Puts each command on a line of its own, so that it can be copied without the text around it. */
export const listAdviceLines = (advice: string): string[] =>
  splitAdvice(advice && `What to do: ${advice}`).map((part) => ('command' in part ? part.command : part.text));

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
  return `It is flapping: it has come back ${formatReturns(returns)}.`;
}

/** Says why a further message about an open problem is sent. Returns '' for the first message. */
function formatHeadingNote(notification: ProblemNotification, sender: Sender): string {
  const { change, problem, lastSent, decision } = notification;
  const isCritical = isPage(problem.severity);
  const wasSentAsCritical = isPage(lastSent?.severity);
  if (decision === 'improvement') return isCritical === wasSentAsCritical ? 'partly resolved' : 'no longer critical';
  if (change === 'reminder') return `still open after ${formatDuration(problem, sender)}`;
  const hasBecomeCritical = isCritical && (decision === 'now-critical' || !wasSentAsCritical);
  const wasCriticalBefore = findRelapseTime(problem) !== undefined || wasSentAsCritical;
  if (hasBecomeCritical && wasCriticalBefore) return 'again';
  if (change !== 'worsened') return '';
  if (hasBecomeCritical) return 'escalated';
  return decision === 'new-fault' ? 'new cause' : 'updated';
}
