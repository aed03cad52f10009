/** What a message says, before it is given the markup of a receiver. */
import type { Problem, Severity } from '@muster/contracts';
import {
  affectedSentence,
  asSentence,
  impactSentence,
  isAccepted,
  plain,
  formatCount,
  formatReturns,
  formatSeconds,
} from '@muster/explain';
import { isPage } from '../severity/severity.js';
import { type TrackedProblem, withoutTracking } from '../state/conditions.js';
import { isSymptomAmong } from '../state/symptom-ids.js';
import { NO_ZONE } from '../topology/members.js';
import { OPEN_MAX } from '../state/problem-state.js';
import { relapsedAtOf } from './log-entry.js';
import { isAcknowledgement, isUnacknowledged, type ProblemNotification } from './notification.js';

export interface Sender {
  readonly cluster: string;
  /** A gateway as people reach it, without a slash at the end; null if none is known. */
  readonly pageUrl: string | null;
  /** False leaves out the reasons, which may quote members. */
  readonly hasReasons: boolean;
  /** Open problems beyond the limit of the problem state. They have no notifications of their own. */
  readonly omittedCount: number;
  readonly nowUnixMs: number;
  /** ISO 8601. */
  readonly formatTime: (unixMs: number) => string;
}

export interface Paragraph {
  /** Plain text that may quote members. The first line is the heading. */
  readonly lines: readonly string[];
  readonly link: string | null;
}

/** The most problems that one message describes in full. */
export const FORMATTED_MAX = 8;
export const AFTER_MAINTENANCE = 'It is still open after the maintenance';
export const AFTER_EXPECTED = 'It has grown or lasted beyond what was expected';
const UNREACHED_MAX = 3;
const SIGNS: Readonly<Record<Severity, string>> = { critical: '🔴 Critical', warning: '🟠 Warning' };

export const linkOf = ({ key }: Problem, { pageUrl }: Sender): string | null =>
  pageUrl === null ? null : `${pageUrl}/ui/problem?key=${encodeURIComponent(key.toWellFormed())}`;

export function shown(tracked: TrackedProblem, { hasReasons }: Pick<Sender, 'hasReasons'>): Problem {
  const problem = withoutTracking(tracked);
  if (hasReasons) return problem;
  const affected = problem.affected?.map(({ detail: _detail, ...rest }) => rest);
  return { ...problem, reason: '', ...(affected && { affected }) };
}

/** A message with nothing to report is a test notification. */
export const isTest = (notifications: readonly ProblemNotification[], { omittedCount }: Sender): boolean =>
  notifications.length + omittedCount === 0;

export const truncated = (text: string, lengthMax: number): string =>
  (text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`).toWellFormed();

export const formatOmitted = (count: number): string =>
  `${formatCount(count, 'open problem')} beyond the ${OPEN_MAX} that Muster lists`;

/** Why a default receiver gets the problem of a team; empty if it does not stand in. */
export function standInSentence({ unreached = [] }: ProblemNotification): string {
  if (unreached.length === 0) return '';
  const named = unreached
    .slice(0, UNREACHED_MAX)
    .map(({ receiver, fault }) => `${receiver} cannot be reached: ${fault}`);
  const more = unreached.length > named.length ? `; and ${unreached.length - named.length} more` : '';
  return `Sent here because ${named.join('; ')}${more}.`;
}

/** Who has the problem, or that nobody has it any more; else empty. */
export function acknowledgedSentence(notification: ProblemNotification): string {
  const { by, reason } = notification.problem.acknowledged ?? {};
  if (by === undefined) return isUnacknowledged(notification) ? 'It is no longer acknowledged.' : '';
  return asSentence(`Acknowledged by ${by}${reason ? `: ${reason}` : ''}`);
}

/** Describes the first notifications in full, up to the given limit, and counts the rest in a last paragraph. */
export function paragraphsOf(
  notifications: readonly ProblemNotification[],
  sender: Sender,
  formattedMax = FORMATTED_MAX,
): Paragraph[] {
  const { cluster, pageUrl, omittedCount } = sender;
  const link = pageUrl === null ? null : `${pageUrl}/ui/`;
  if (isTest(notifications, sender))
    return [
      { lines: [`This is a test message from the Muster cluster "${cluster}". Problems will be reported here.`], link },
    ];
  const formatted = notifications.slice(0, formattedMax).map((one) => paragraphOf(one, sender));
  const rest =
    formatted.length === 0
      ? `${SIGNS.critical}: ${formatOmitted(omittedCount)}.`
      : restOf(notifications.length - formatted.length, omittedCount);
  const prefix = cluster === 'muster' ? '' : `[${cluster}] `;
  return [...formatted, ...(rest === null ? [] : [{ lines: [rest], link }])].map((paragraph, at) =>
    at === 0 ? { ...paragraph, lines: [prefix + paragraph.lines[0], ...paragraph.lines.slice(1)] } : paragraph,
  );
}

export const textOf = (notifications: readonly ProblemNotification[], sender: Sender): string =>
  joined(paragraphsOf(notifications, sender));

export const joined = (paragraphs: readonly Paragraph[]): string =>
  paragraphs.map(({ lines, link }) => [...lines, ...(link === null ? [] : [link])].join('\n')).join('\n\n');

function restOf(changeCount: number, omittedCount: number): string | null {
  if (omittedCount === 0) return changeCount === 0 ? null : `And ${formatCount(changeCount, 'more change')}.`;
  if (changeCount === 0) return `And ${formatOmitted(omittedCount)}.`;
  return `And ${changeCount + omittedCount} more: ${formatCount(changeCount, 'change')}, and ${formatOmitted(omittedCount)}.`;
}

/** The title names the worst symptom, which the reader may know already. */
export function newsSentence({ problem: { title, symptoms = [] }, lastSent }: ProblemNotification): string {
  const sentIds = lastSent?.extent?.symptoms;
  const news = sentIds && symptoms.find((symptom) => !isSymptomAmong(symptom, sentIds));
  return news === undefined || title.startsWith(news.title) ? '' : `New: ${plain(news.title)}.`;
}

/** The key ties a closing to its opening, and is what a mute takes. */
function paragraphOf(notification: ProblemNotification, sender: Sender): Paragraph {
  const { change, problem, decision } = notification;
  const { title, earlier, reason, advice, severity, openedAtUnixMs, closedAtUnixMs, partOf } = shown(problem, sender);
  const lasted = formatSeconds((closedAtUnixMs ?? sender.nowUnixMs) - openedAtUnixMs);
  const key = problem.zone === NO_ZONE ? '' : ` (${plain(problem.key)})`;
  const linked = (...lines: string[]): Paragraph => ({
    lines: lines.filter((line) => line !== ''),
    link: linkOf(problem, sender),
  });
  if (change === 'closed' && decision === 'improvement')
    return linked(`✅ No longer critical${key}. It goes on as a warning: ${title}`, impactSentence(problem));
  if (change === 'closed' && isAccepted(problem))
    return linked(
      `☑️ Accepted as the new usual after ${lasted}, and still ${problem.kind === 'degraded' ? 'slow' : 'failing as often'}${key}: ${title}`,
    );
  if (change === 'closed')
    return partOf === undefined
      ? linked(`✅ Over after ${lasted}${key}. It was: ${title}`)
      : { lines: [`✅ Over${key}, as a part of ${plain(partOf)}. It was: ${title}`], link: null };
  const { by, reason: comment = '' } = problem.acknowledged ?? {};
  if (isAcknowledgement(notification))
    return linked(`👀 Acknowledged by ${by}${key}: ${title}`, comment && `Note: ${comment}`);
  if (closedAtUnixMs !== undefined)
    return linked(
      `${SIGNS[severity]}, and seems to be over already${key}. It was: ${title}`,
      standInSentence(notification),
      reason && `At the time: ${reason}`,
      affectedSentence(problem),
      impactSentence(problem),
    );
  const before = earlier === undefined ? '' : `Before that: ${earlier}.`;
  const outlasts = problem.timeline?.findLast(({ text }) => text === AFTER_MAINTENANCE || text === AFTER_EXPECTED);
  // The returns are those of the earlier fault.
  const again =
    problem.returns === undefined || decision === 'new-fault'
      ? ''
      : `It comes and goes: it has returned ${formatReturns(problem.returns)}.`;
  return linked(
    `${SIGNS[severity]}${headingNoteOf(notification, lasted, sender)}${key}: ${title}`,
    [
      sender.hasReasons && newsSentence(notification),
      standInSentence(notification),
      acknowledgedSentence(notification),
      outlasts && `${outlasts.text}.`,
      before,
      again,
    ]
      .filter(Boolean)
      .join(' '),
    reason,
    affectedSentence(problem),
    impactSentence(problem),
    `What to do: ${advice}`,
  );
}

/** Follows the severity in the heading of an open problem, and says why this message is sent. */
function headingNoteOf(
  { change, problem, lastSent, decision }: ProblemNotification,
  lasted: string,
  sender: Sender,
): string {
  const isCritical = isPage(problem.severity);
  if (decision === 'improvement')
    return isCritical === isPage(lastSent?.severity) ? ', partly repaired' : ', no longer critical';
  if (change === 'reminder') return `, for ${lasted} now`;
  const hasBecomeCritical = isCritical && (decision === 'now-critical' || !isPage(lastSent?.severity));
  const wasCriticalBefore = relapsedAtOf(problem) !== undefined || isPage(lastSent?.severity);
  if (hasBecomeCritical && wasCriticalBefore) return ' again';
  if (change === 'worsened' && decision === 'new-fault' && !hasBecomeCritical) return ', another fault';
  if (change === 'worsened') return hasBecomeCritical ? ' now' : ', updated';
  return problem.affected === undefined ? '' : ` since ${sender.formatTime(problem.openedAtUnixMs).slice(11, 19)} UTC`;
}
