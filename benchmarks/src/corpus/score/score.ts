/** Judges the messages of one pair against what really happened. Live runs and replays use the same rules. */
import { type Blame, blameOf } from './blame.js';
import { type Cause, type Truth, verdictOf } from './cause.js';
import { lackedBy } from './enough.js';
import type { Window } from './harm.js';
import { type Mistake, mistakesOf } from './later.js';
import { isOpen, latestOf, type Message, type Sent, wereOverEarly } from './messages.js';
import { type SeverityScore, severityScoreOf, statedSufferingOf, sufferingOf } from './severity.js';

export const VERDICTS = ['right', 'symptom only', 'wrong', 'silent', 'no alarm', 'false alarm'] as const;
export type Verdict = (typeof VERDICTS)[number];

/** Muster has no say in any of this. */
export interface Observed {
  readonly truth: Truth;
  readonly before: Window;
  readonly during: Window;
}

export interface Score {
  /** Whether the first message names the cause. */
  readonly verdict: Verdict;
  /** The stated details that the first message does not name. Absent if the fault states none. */
  readonly lacks?: readonly string[];
  /** Problems that were sent while nothing was wrong. */
  readonly falseAlarms: number;
  /** Problems that were sent from the fault on. */
  readonly problems: number;
  readonly severity: SeverityScore | null;
  readonly later: readonly Mistake[];
  /** Until the first message. */
  readonly seconds: number | null;
  readonly closed: 'in time' | 'early' | 'never' | null;
  /** Of the problem that decides the verdict. */
  readonly title: string | null;
  readonly blame?: Blame;
}

export const isEnough = ({ verdict, lacks = [] }: Score): boolean => verdict === 'right' && lacks.length === 0;

/** `cause` is null for a harmless event. */
export function scoreOf(cause: Cause | null, { truth, before, during }: Observed, messages: readonly Message[]): Score {
  const { calmUntilUnixMs, beganUnixMs, repairedUnixMs, keys } = truth;
  // That server really fails all the time. It only must not be blamed for failing requests, or page anybody.
  const isAside = ({ key, affected = [] }: Sent): boolean =>
    keys['statistics']?.includes(key) === true && affected.every(({ effect }) => effect === '');
  const all = messages.flatMap(({ atUnixMs, problems }) => problems.map((one) => ({ ...one, atUnixMs })));
  const sent = all.filter((one) => !isAside(one));
  const since = sent.filter(({ atUnixMs }) => atUnixMs >= beganUnixMs);
  const isFault = cause !== null;
  const severity = severityScoreOf({
    ...truth,
    isFault,
    suffering: statedSufferingOf(cause) ?? sufferingOf(before, during, isFault),
    since: since.filter(isOpen),
    unrelated: all.filter((one) => isOpen(one) && (isAside(one) || one.atUnixMs < calmUntilUnixMs)),
  });
  const alarms = latestOf(sent.filter(({ atUnixMs }) => !isFault || atUnixMs < calmUntilUnixMs));
  const nothing = {
    falseAlarms: alarms.length,
    problems: 0,
    severity,
    later: [],
    seconds: null,
    closed: null,
    title: null,
    ...(truth.isFleet && { blame: blameOf(cause, truth, since) }),
  };
  if (!isFault)
    return alarms[0]
      ? { ...nothing, verdict: 'false alarm', title: alarms[0].title }
      : { ...nothing, verdict: 'no alarm' };

  const problems = latestOf(since.filter(isOpen)).length;
  const first = since.find((one) => isOpen(one) && one.atUnixMs <= repairedUnixMs);
  if (problems === 0 && cause.healsItself) return { ...nothing, severity: null, verdict: 'right' };
  const texts = messages.filter(({ atUnixMs }) => atUnixMs === first?.atUnixMs).map(({ text }) => text);
  const details = cause.enough.length > 0 && { lacks: lackedBy(texts.join('\n'), cause.enough) };
  if (first === undefined) return { ...nothing, ...details, problems, verdict: 'silent' };
  const together = since.filter((one) => isOpen(one) && one.atUnixMs === first.atUnixMs);
  const [right, wrong] = ['right', 'wrong'].map((verdict) =>
    together.find((one) => verdictOf(one, cause, truth) === verdict),
  );
  return {
    ...nothing,
    ...details,
    verdict: right ? 'right' : wrong ? 'wrong' : 'symptom only',
    problems,
    later: mistakesOf(cause, truth, since),
    seconds: Math.round((first.atUnixMs - beganUnixMs) / 1000),
    closed:
      !cause.healsItself && wereOverEarly(since, repairedUnixMs)
        ? 'early'
        : latestOf(since).some(isOpen)
          ? 'never'
          : 'in time',
    title: (right ?? wrong ?? first).title,
  };
}
