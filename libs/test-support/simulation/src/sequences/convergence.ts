/** Convergence: after two minutes without change, each receiver's last message agrees with the current verdict. */
import type { Problem } from '@muster/contracts';
import type { Period } from '../week/calendar.js';
import type { Run } from './play.js';
import type { Shown } from './receivers.js';
import { DATABASE_KEY, unifyKey } from './sequence.js';
import { overlaps, type Truth } from './truth.js';

export const SETTLED_SECONDS = 120;
/** A verdict that changes late, as that on a small share does, gets the time that the closing of a brief problem waits. */
const VERDICT_SECONDS = 65;
/** After trouble that has come back, good news waits for twice the pause, which seems longer by the time to notice. */
const DAMPING = { times: 2, noticeSeconds: 60, secondsMax: 600 };
/** So many successes show that a small share of failures has ended. */
const PROOF_REQUESTS = 600;

type Receiver = Run['receivers'][number];

export const findVerdict = ({ problems }: Run, key: string, second: number): Problem | undefined =>
  problems[second]?.find((problem) => problem.key === key && problem.closedAtUnixMs === undefined);

export function checkConvergence(run: Run, truth: Truth): string[] {
  const keys = [...new Set(run.problems.flatMap((problems) => problems.map(({ key }) => key)))];
  return truth.steadyPeriods
    .filter(({ from, until }) => until - from >= SETTLED_SECONDS)
    .flatMap((period) => [
      ...checkVerdictsEnd(run, truth, period),
      ...keys.flatMap((key) => run.receivers.flatMap((receiver) => checkReceiver(run, truth, period, key, receiver))),
    ]);
}

/** Receivers that agree with a verdict are misled all the same if that has outlasted every fault. */
function checkVerdictsEnd(run: Run, truth: Truth, period: Period): string[] {
  const { from, until } = period;
  if (truth.findSpells(period).length > 0 || (until - from) * run.sequence.perSecond < PROOF_REQUESTS) return [];
  return (run.problems[until] ?? [])
    .filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined)
    .map(({ title }) => `the verdict at ${until} s is "${title}", and nothing has been wrong since ${from} s`);
}

function checkReceiver(run: Run, truth: Truth, period: Period, key: string, receiver: Receiver): string[] {
  const obstacles = [...truth.findOutages(receiver.name), ...truth.findPlannedSilences(unifyKey(key))];
  if (obstacles.some((obstacle) => overlaps(obstacle, { from: period.from + 1, until: period.until }))) return [];
  const wasNoticed = ({ until }: Period): boolean => findVerdict(run, key, until) !== undefined;
  const pauseSeconds = truth.measureLongestPause(unifyKey(key), period.from, wasNoticed);
  const dampedSeconds =
    pauseSeconds === undefined
      ? 0
      : Math.min(DAMPING.secondsMax, DAMPING.times * (pauseSeconds + DAMPING.noticeSeconds));
  let verdictSince = period.from;
  for (let second = period.from + 1; second <= period.until; second++) {
    const verdict = findVerdict(run, key, second);
    if (!isSameVerdict(findVerdict(run, key, second - 1), verdict)) verdictSince = second;
    if (second - period.from < SETTLED_SECONDS || second - verdictSince < VERDICT_SECONDS) continue;
    const shown = receiver.heard.findLast((heard) => heard.key === key && heard.second <= second)?.shown;
    const isMerged = run.problems[second]?.some((problem) => problem.key === key && problem.partOf !== undefined);
    if (isMerged || verdict?.silenced !== undefined || agrees(receiver, shown, verdict)) continue;
    const isGoodNews = verdict === undefined || (verdict.severity === 'warning' && shown?.severity === 'critical');
    if (isGoodNews && second - verdictSince <= dampedSeconds) continue;
    return [`${receiver.name} shows ${formatShown(shown)} at ${second} s, and the verdict is ${formatShown(verdict)}`];
  }
  return [];
}

function agrees({ name, route, heard }: Receiver, shown: Shown | undefined, verdict: Problem | undefined): boolean {
  const isSelected = verdict !== undefined && (route?.minSeverity !== 'critical' || verdict.severity === 'critical');
  if (!isSelected) return shown === undefined;
  // PagerDuty gets only a resolve when a page becomes a warning.
  const wasResolved = name === 'pagerduty' && shown === undefined && verdict.severity === 'warning';
  if (wasResolved) return heard.some(({ key, isPage }) => isPage && key === verdict.key);
  return shown !== undefined && isSameVerdict(shown, verdict);
}

function isSameVerdict(shown: Shown | undefined, verdict: (Problem & Shown) | undefined): boolean {
  if (shown === undefined || verdict === undefined) return shown === verdict;
  const agreesIn = (field: 'fault' | 'faultKind'): boolean => !(field in shown) || shown[field] === verdict[field];
  // The title of a dependency names its fault. Other titles also count members and routes.
  const agreesInTitle = unifyKey(verdict.key) !== DATABASE_KEY || nameFaultIn(shown) === nameFaultIn(verdict);
  return shown.severity === verdict.severity && agreesIn('fault') && agreesIn('faultKind') && agreesInTitle;
}

/** A title may go on with a second cause, and the fault is that of the first. */
const nameFaultIn = ({ title }: Shown): string => title.replace(/\S+:5432/, '').replace(/, and .*/, '');

export const formatShown = (shown: Shown | undefined): string =>
  shown === undefined ? 'no problem' : `${shown.severity} "${shown.title}"${shown.fault ? ` (${shown.fault})` : ''}`;
