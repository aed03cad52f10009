/**
 * Rules out the caller before its timeouts are blamed on a server or the network. The caller is blamed if it gives up
 * sooner than its calls usually take, if it has multiplied its calls, or if only its new release has such timeouts.
 * A TLS handshake that fails says as little about which side is wrong, so it is examined here too.
 * None of these applies while the called side shows trouble by itself.
 */
import {
  type Calls,
  CLEAR_SHARE,
  countAbove,
  findCommonestFailure,
  findFailingStep,
  findServerError,
  GROWN_TIMES,
  HANDFUL,
  JUMP,
  type Rollout,
  SINCE_START_MS,
  SLOW_INTERVALS,
  sumBy,
  SURGE_TIMES,
  WINDOW_MS,
} from '@muster/reports';
import { type Facts, getFreshReport } from '../input/facts.js';
import type { Fault } from '../input/fault.js';
import { mayHideTrouble } from '../input/observation.js';
import { countFailedOrSlowCalls, countSlowCalls } from '../symptoms/of-calls.js';
import type { CallsSymptom } from '../symptoms/symptom.js';
import { findSuspectRelease, type SuspectRelease } from '../topology/rollouts.js';
import type { Context } from '../topology/topology.js';
import { computeMeanDurationMs, computeWorkRate, divideOrZero } from './added-time.js';
import { listNotableCalls } from './by-calls.js';
import type { CallerCause, CallerMistake } from './cause.js';
import type { Graph } from './graph.js';
import {
  countAnswered,
  doGetAnswers,
  isAbandoned,
  isFailure,
  isOnlyWaiting,
  isTargetTroubled,
  listOtherCallers,
} from './waits.js';

export const CALLER_FAULTS: Readonly<Record<CallerMistake['fault'], Fault>> = {
  'time-limit': 'time-limit',
  'call-surge': 'call-surge',
  'new-release': 'timeout',
  'tls-setting': 'connect',
};

export function explainByCaller(graph: Graph, context: Context): void {
  for (const calls of listNotableCalls(graph)) {
    const { key, service, target } = calls;
    if (!mayBeCallersFault(calls, graph)) continue;
    const rollout = findWorseRelease(calls, context.facts);
    const mistake = findMistake(calls, rollout, context);
    if (mistake === undefined) continue;
    // The called service sees the same timeouts as requests that their caller has abandoned.
    const abandoned = graph.listSymptomsAt(target.key).filter(isAbandoned).filter(graph.isUnlinked);
    const isUnknown = mistake.fault === 'new-release' && !isReleaseProven(calls, context);
    const cause: CallerCause = { kind: 'caller', key, service, symptoms: [calls], calls, mistake, rollout, isUnknown };
    graph.blame(cause, 'caller');
    for (const work of abandoned) graph.link(work, [calls], 'consequence');
  }
}

function mayBeCallersFault(symptom: CallsSymptom, graph: Graph): boolean {
  const namesServerError = findServerError(findCommonestFailure(symptom.calls)) !== undefined;
  if (symptom.target.isExternal || namesServerError) return false;
  return isFailure([symptom], graph) && !isTargetTroubled(symptom, graph);
}

function findMistake(symptom: CallsSymptom, rollout: Rollout | undefined, context: Context): CallerMistake | undefined {
  const { calls } = symptom;
  const step = findFailingStep(calls);
  if (step === 'tls' && !calls.some(isOnlyWaiting))
    return didBeginWithRestart(symptom, context.facts) ? { fault: 'tls-setting' } : undefined;
  if (step !== '' || !calls.every(isOnlyWaiting)) return undefined;
  return (
    findShortTimeLimit(symptom, context) ?? findCallSurge(symptom, context) ?? (rollout && { fault: 'new-release' })
  );
}

/** True if the calls have failed from the start of each of these processes, and worked in the process before it. */
function didBeginWithRestart({ calls }: CallsSymptom, facts: Facts): boolean {
  return calls.every((report) => {
    const start = facts.reports?.findLatestStart(report.from);
    if (facts.reports === undefined || start === undefined || start.answeredUrls.includes(report.to)) return false;
    const beganMs = facts.reports.nowMs - (report.failures?.streakMs ?? 0);
    return beganMs - start.startedMs <= SINCE_START_MS && didWorkBefore(report, facts);
  });
}

/** True if the open problem of the calling service already blames it for this fault. */
const isBlamedAlready = ({ key }: CallsSymptom, fault: CallerMistake['fault'], { past }: Context): boolean =>
  past.findProblem(key)?.faultKind === CALLER_FAULTS[fault];

/**
 * Finds timeouts that come so early that they would also have hit the calls of a normal day. The caller's time limit
 * must then have become shorter, because those calls used to succeed.
 */
function findShortTimeLimit(symptom: CallsSymptom, context: Context): CallerMistake | undefined {
  const { service, calls } = symptom;
  const usual = context.facts.reports?.baselines.get(service.name)?.series.get(calls[0]?.to ?? '')?.usual;
  const count = sumBy(calls, ({ n }) => n);
  const failedShare = divideOrZero(count - sumBy(calls, countAnswered), count);
  if (usual === undefined || usual.n < HANDFUL || sumBy(calls, countSlowCalls) > 0) return undefined;
  const usualMs = computeMeanDurationMs(usual);
  if (failedShare === 0)
    return isBlamedAlready(symptom, 'time-limit', context) ? { fault: 'time-limit', usualMs } : undefined;
  // A report has one mean for all calls. The answered calls are assumed to have taken their usual time, and the rest of
  // the time is that of the calls that timed out.
  const meanMs = sumBy(calls, ({ n, ms }) => n * ms) / count;
  const limitMs = Math.max(meanMs, (meanMs - (1 - failedShare) * usualMs) / failedShare);
  // Histogram buckets are a factor of 1.4 wide and timers fire late, so the limit is only known within a factor.
  const usuallyLongerShare = countAbove(usual, limitMs / GROWN_TIMES) / usual.n;
  return usuallyLongerShare >= failedShare / 2 ? { fault: 'time-limit', limitMs, usualMs } : undefined;
}

/**
 * Finds a caller that makes several times as many calls for each request as usual. The server must also answer clearly
 * more calls than usual, because retries multiply the calls to a broken server too.
 */
function findCallSurge(symptom: CallsSymptom, context: Context): CallerMistake | undefined {
  const { facts } = context;
  const { service, calls, sinceUnixMs } = symptom;
  const { reports } = facts;
  const load = reports?.baselines.get(service.name)?.load;
  if (reports === undefined || load === undefined) return undefined;
  const beganUnixMs = context.past.findProblem(symptom.key)?.openedAtUnixMs ?? sinceUnixMs;
  const usual = load.sumUsualBefore(reports.nowMs - (facts.nowUnixMs - beganUnixMs) - SLOW_INTERVALS.ms);
  const usualCalls = sumBy(usual.uses ?? [], ({ to, n }) => (calls.some((report) => report.to === to) ? n : 0));
  if (usualCalls === 0 || usual.n === 0) return undefined;

  const usualInWindow = (calls.length * WINDOW_MS * usualCalls) / usual.spanMs;
  const workCount = Math.max(
    sumBy(calls, ({ from }) => getFreshReport(from, facts)?.requests.count),
    calls.length * WINDOW_MS * computeWorkRate(usual),
  );
  const perWork = { now: sumBy(calls, ({ n }) => n) / workCount, usual: usualCalls / usual.n };
  const answeredCount = sumBy(calls, countAnswered);
  const hasMultiplied = perWork.now >= SURGE_TIMES * perWork.usual;
  const answersMore = answeredCount >= GROWN_TIMES * perWork.usual * workCount + JUMP.more;
  const goesOn = isBlamedAlready(symptom, 'call-surge', context) && answeredCount >= usualInWindow;
  return hasMultiplied && (answersMore || goesOn) ? { fault: 'call-surge', perWork } : undefined;
}

/** Returns the caller's release if these calls are worse on it than on the release before. */
function findWorseRelease(symptom: CallsSymptom, facts: Facts): SuspectRelease | undefined {
  const { service, calls } = symptom;
  const others = listOtherCallers(symptom).filter(({ from }) => from.service === service.name);
  const peers = doGetAnswers(others) ? others.map(({ from }) => from) : [];
  const work = { name: calls[0]?.to ?? '', outcome: 'failed' } as const;
  const release = findSuspectRelease(
    service,
    { members: [...new Set(calls.map(({ from }) => from))], work, peers },
    facts,
  );
  return release?.isWorse ? release : undefined;
}

function didWorkBefore({ from, to }: Calls, { reports }: Facts): boolean {
  const start = reports?.findLatestStart(from);
  const before = start && reports?.findStarts(from.service)?.findEarlierStart(start, start.startedMs);
  const report = before?.calls?.find((earlier) => earlier.to === to);
  if (report === undefined || report.n === 0) return false;
  return countFailedOrSlowCalls({ ...report, from }) < CLEAR_SHARE * report.n && !report.failures?.streak;
}

/**
 * True if the called side is seen to work for others, so that only the release is left to blame. One failing member
 * among several does not prove that, because its host may be at fault.
 */
function isReleaseProven(symptom: CallsSymptom, { facts, topology }: Context): boolean {
  const { service, target, calls } = symptom;
  const callee = target.service === null ? undefined : topology.getService(target.service);
  const calleeMembers = callee?.expected ?? [];
  if (mayHideTrouble(calleeMembers, facts)) return doGetAnswers(listOtherCallers(symptom)) && calls.length > 1;
  const isCalleeAnswering = calleeMembers.some((member) => getFreshReport(member, facts)?.requests.count);
  const isTargetWorking = isCalleeAnswering || doGetAnswers(listOtherCallers(symptom));
  return isTargetWorking && (calls.length > 1 || service.expected.length === 1);
}
