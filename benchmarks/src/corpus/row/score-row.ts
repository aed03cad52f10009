/** Judges each fault of a row beside the same fault from calm. Both are judged by the same rules. */
import { type Cause, type Truth, verdictOf } from '../score/cause.js';
import { isOpen, latestOf, type Message, type Notified, type Sent } from '../score/messages.js';
import { type Observed, scoreOf, type Verdict } from '../score/score.js';
import type { SeverityScore } from '../score/severity.js';

/** A page that comes more than this much later than from calm is late. */
export const LATE_SECONDS = 30;

export interface PlayedFault extends Observed {
  /** Of the pair. */
  readonly name: string;
  /** Why it does not count, such as that it did not do its stated harm. Null if it counts. */
  readonly invalid: string | null;
}

/** The same fault on a Muster of its own. */
export interface Calm {
  readonly cause: Cause;
  readonly observed: Observed;
  readonly messages: readonly Message[];
}

/** What a receiver was told of a fault before its repair. */
export interface Result {
  readonly verdict: Verdict;
  readonly title: string | null;
  /** Until the first report. Null without one. */
  readonly seconds: number | null;
  /** Until the first critical report. Null without one. */
  readonly pagedSeconds: number | null;
  readonly severity: SeverityScore['verdict'] | null;
}

export const COMPARISONS = [
  'as from calm',
  'silent',
  'no page',
  'late page',
  'page still open',
  'not counted',
] as const;
export type Comparison = (typeof COMPARISONS)[number];

export interface FaultScore {
  readonly name: string;
  readonly inRow: Result;
  readonly fromCalm: Result;
  readonly comparison: Comparison;
  /** The earlier fault of which Muster calls this one a return: "It comes and goes". */
  readonly joinedWith: string | null;
}

export const sentIn = (messages: readonly Message[]): Sent[] =>
  messages.flatMap(({ atUnixMs, problems }) => problems.map((problem) => ({ ...problem, atUnixMs })));

const isDuring = ({ beganUnixMs, repairedUnixMs }: Truth, atUnixMs: number): boolean =>
  atUnixMs >= beganUnixMs && atUnixMs <= repairedUnixMs;

/**
 * Only an opening or a worsening reports a fault, because closings, improvements and other reminders speak of known
 * trouble. The late opening of a problem that was over before the fault does so too.
 */
function isReport({ change, closedAtUnixMs = Infinity }: Notified, { beganUnixMs }: Truth): boolean {
  const isNews = change === 'opened' || change === 'worsened';
  return isNews && closedAtUnixMs > beganUnixMs;
}

const reportsOf = (truth: Truth, messages: readonly Message[]): Message[] =>
  messages
    .filter(({ atUnixMs }) => isDuring(truth, atUnixMs))
    .map((message) => ({ ...message, problems: message.problems.filter((problem) => isReport(problem, truth)) }));

function judge(cause: Cause, observed: Observed, messages: readonly Message[]): Result {
  const { verdict, title, seconds, severity } = scoreOf(cause, observed, reportsOf(observed.truth, messages));
  return { verdict, title, seconds, pagedSeconds: severity?.pagedSeconds ?? null, severity: severity?.verdict ?? null };
}

/** Ports, and so the names of members, differ between plays. */
const withoutNumbers = (title: string): string => title.replaceAll(/\d+/g, '#');

/**
 * Whether a page from before the fault stays the receiver's last word, and is about this same fault. Its title must be
 * one that the fault gets from calm, because for a stopped server any page that blames the server is "right".
 */
function hasOpenPage(truth: Truth, calm: Calm, sent: readonly Sent[]): boolean {
  const calmReports = sentIn(reportsOf(calm.observed.truth, calm.messages));
  const calmTitles = new Set(calmReports.map(({ title }) => withoutNumbers(title)));
  return latestOf(sent.filter(({ atUnixMs }) => atUnixMs <= truth.repairedUnixMs)).some((last) => {
    const isStandingPage = isOpen(last) && last.severity === 'critical' && last.atUnixMs < truth.beganUnixMs;
    const isOfThisFault = verdictOf(last, calm.cause, truth) === 'right' && calmTitles.has(withoutNumbers(last.title));
    return isStandingPage && isOfThisFault;
  });
}

function compare(inRow: Result, fromCalm: Result, isPageOpen: boolean): Comparison {
  const isSilent = inRow.seconds === null && fromCalm.seconds !== null;
  const lacksPage = inRow.pagedSeconds === null && fromCalm.pagedSeconds !== null;
  const isLate = (inRow.pagedSeconds ?? 0) > (fromCalm.pagedSeconds ?? Infinity) + LATE_SECONDS;
  if (!isSilent && !lacksPage && !isLate) return 'as from calm';
  if (isPageOpen) return 'page still open';
  if (isSilent) return 'silent';
  return lacksPage ? 'no page' : 'late page';
}

/** Whether a message calls this fault a return. A problem that returns silently says so only in a later message. */
function isCalledReturn({ returns, change, openedAtUnixMs, timeline = [], atUnixMs }: Sent, truth: Truth): boolean {
  if (returns === undefined) return false;
  if (change === 'opened' && isDuring(truth, atUnixMs)) return true;
  const hasReturned = timeline.some((entry) => entry.kind === 'returned' && isDuring(truth, entry.atUnixMs));
  return hasReturned && openedAtUnixMs < truth.beganUnixMs;
}

/** A row plays each fault once, so a return of what an earlier fault brought joins two unrelated faults. */
function findJoined({ truth }: PlayedFault, earlier: readonly PlayedFault[], sent: readonly Sent[]): string | null {
  const keys = new Set(sent.filter((problem) => isCalledReturn(problem, truth)).map(({ key }) => key));
  const last = sent.findLast(
    (problem) => keys.has(problem.key) && isOpen(problem) && problem.atUnixMs < truth.beganUnixMs,
  );
  return (last && earlier.findLast((fault) => fault.truth.beganUnixMs <= last.atUnixMs)?.name) ?? null;
}

export function scoreRow(
  faults: readonly PlayedFault[],
  messages: readonly Message[],
  calmOf: (name: string) => Calm,
): FaultScore[] {
  const sent = sentIn(messages);
  return faults.map((fault, at) => {
    const calm = calmOf(fault.name);
    const inRow = judge(calm.cause, fault, messages);
    const fromCalm = judge(calm.cause, calm.observed, calm.messages);
    const comparison = compare(inRow, fromCalm, hasOpenPage(fault.truth, calm, sent));
    return {
      name: fault.name,
      inRow,
      fromCalm,
      comparison: fault.invalid === null ? comparison : 'not counted',
      joinedWith: findJoined(fault, faults.slice(0, at), sent),
    };
  });
}
