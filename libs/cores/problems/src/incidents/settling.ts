/**
 * Decides whether a cause has settled, which means that it has waited long enough for better evidence to be a problem.
 *
 * A slowdown must last for a time that depends on the slow work. For any other cause, the first rule in `WAIT_RULES`
 * that applies sets the wait. Most causes do not wait at all.
 */
import {
  FAILURES_MIN,
  isJob,
  LAST_FAILURE_MS,
  LATE_REPORT_MS,
  LEVELS,
  RECOVERY_MS,
  SETTLING_MS,
  SLOW_LASTING_MS,
  SUSPECT_MS,
  WARM_MS,
  WINDOW_MS,
} from '@muster/reports';
import { isDefect } from '../input/errors.js';
import type { Facts, Watched } from '../input/facts.js';
import { findRepair } from '../input/fault.js';
import { isAnyBlindTo } from '../input/observation.js';
import { isSlowdown, type JudgedProblem, listConcernedKeys, type Past } from '../input/past.js';
import { parseLastWords } from '../input/prose.js';
import { readLastWords } from '../input/reasons.js';
import { mayBeOfServer } from '../links/by-names.js';
import type { Cause, SlowCause } from '../links/cause.js';
import type { Graph } from '../links/graph.js';
import { findFailingTarget } from '../links/loss-reasons.js';
import { isBatch } from '../links/slow-verdict.js';
import { getTraits } from '../links/traits.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { type MemberSymptom, filterByKind, type SlowSymptom, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';

interface NewCause extends Context {
  readonly cause: Cause;
  /** Holds the symptoms that the cause explains, directly or indirectly, and that are serious enough for a problem. */
  readonly materialSymptoms: readonly Symptom[];
  readonly graph: Graph;
}

/** Returns how many milliseconds the cause must wait, or undefined if the rule does not apply to it. */
type WaitRule = (newCause: NewCause) => number | undefined;

const WAIT_RULES: readonly WaitRule[] = [
  skipWaitForCallers,
  waitAfterEndedCalls,
  deferToPagedTarget,
  waitAfterIncident,
  waitForRestartedMembers,
  waitForSuspects,
  waitForRefusalError,
  waitForLateReports,
  waitForUnknownCause,
];

export function isSettled(cause: Cause, materialSymptoms: readonly Symptom[], graph: Graph, context: Context): boolean {
  const { facts, past } = context;
  if (cause.kind === 'slow' && materialSymptoms.every((symptom) => symptom.kind === 'slow'))
    return isSlowdownSettled(cause, materialSymptoms, graph, past);
  if (past.open.has(cause.key) && !isTailOfOtherProblem(cause, graph, past)) return true;
  // A gateway or command line that has no reports evaluates only once, so it cannot wait.
  if (facts.reports === undefined) return true;
  const waitMs = findWaitMs({ ...context, cause, materialSymptoms, graph });
  if (waitMs === 0) return true;
  const hasWaited = past.measureLastingMs(`cause/${cause.key}`) >= waitMs;
  return hasWaited && (waitMs < RECOVERY_MS || !haveFailuresEnded(materialSymptoms));
}

function findWaitMs(newCause: NewCause): number {
  for (const rule of WAIT_RULES) {
    const waitMs = rule(newCause);
    if (waitMs !== undefined) return waitMs;
  }
  return getTraits(newCause.cause).settleMs;
}

/**
 * Evidence against a caller does not wait, because until it counts a healthy server may be blamed. Evidence from figures
 * is exempt only while the trouble is new, because a caller that catches up after an outage also multiplies its calls.
 */
function skipWaitForCallers({ cause, past }: NewCause): number | undefined {
  if (cause.kind === 'thread-pool') return 0;
  const ofTarget = cause.kind === 'caller' ? past.findProblem(cause.calls.target.key) : undefined;
  return ofTarget !== undefined && past.agoMs(ofTarget.openedAtUnixMs) <= WINDOW_MS ? 0 : undefined;
}

/**
 * Delays blaming a service if each of its failing routes is also linked to something else. Such routes have failed on
 * calls that succeed again, so the cause waits until those old failures have left the figures.
 */
function waitAfterEndedCalls({ cause, graph }: NewCause): number | undefined {
  return cause.kind === 'work' && haveOtherLinks(cause.symptoms, graph) ? RECOVERY_MS : undefined;
}

const haveOtherLinks = (symptoms: readonly Symptom[], graph: Graph): boolean =>
  symptoms.every((symptom) => graph.listLinksFrom(symptom).length > 1);

/**
 * True if another problem has harmed the service, and its routes have failed only on calls. Those failures wait even if
 * the service has a problem of its own, because they would otherwise turn an unrelated warning into a second page.
 */
function isTailOfOtherProblem(cause: Cause, graph: Graph, past: Past): boolean {
  if (cause.kind !== 'work' || (past.harmed.get(cause.key)?.by ?? cause.key) === cause.key) return false;
  return (
    haveOtherLinks(cause.symptoms, graph) && !cause.symptoms.some(({ route }) => past.isReported(cause.key, route))
  );
}

/**
 * Work that fails on its calls to a party that has paged belongs to that problem. Where work is rare, the reports of
 * both sides seldom show their failures at the same time, so the link between them is missing now and then.
 */
function deferToPagedTarget({ cause, past, topology }: NewCause): number | undefined {
  const hasPaged = (key = ''): boolean => past.paged.has(key);
  if (cause.kind !== 'work') return undefined;
  const targets = cause.symptoms.map((work) => findFailingTarget(work, { topology })?.key);
  return targets.every(hasPaged) ? LAST_FAILURE_MS.until : undefined;
}

/**
 * A cause that appears just after an incident waits, unless its fault is clearly new. The last failures of an incident
 * leave the figures of callers and targets at different times, and would otherwise look like a new problem.
 */
function waitAfterIncident(newCause: NewCause): number | undefined {
  const { cause, facts } = newCause;
  if (cause.kind === 'slow' || !isAfterIncident(newCause)) return undefined;
  if (cause.symptoms.some((symptom) => isNewFault(symptom, facts))) return undefined;
  return isStillThrowing(cause) ? SETTLING_MS : RECOVERY_MS;
}

/**
 * Delays blaming the requests of members that have been restarted to repair their service. A process may answer with
 * errors until it is ready, and those errors belong to the repair. A defect does not wait.
 */
function waitForRestartedMembers({ cause, facts, past }: NewCause): number | undefined {
  if (cause.kind !== 'work' || !past.openAt.has(cause.key)) return undefined;
  const isOfStart = ({ member, failures }: WorkSymptom): boolean =>
    (facts.reports?.measureAgeMs(member.nodeId) ?? Infinity) < WARM_MS && !isDefect(failures);
  return cause.symptoms.every(isOfStart) ? RECOVERY_MS : undefined;
}

/**
 * Delays a cause whose members are all only SUSPECT, because such members often answer again. The loss of a
 * whole zone is not delayed.
 */
function waitForSuspects({ cause }: NewCause): number | undefined {
  const hasOnlySuspects = cause.symptoms.every(
    (symptom) => symptom.kind === 'member' && symptom.condition === 'suspect',
  );
  return hasOnlySuspects && cause.kind !== 'zone' ? SUSPECT_MS : undefined;
}

/** Delays refused messages until their error can have arrived, which also tells whose good work is to be compared. */
function waitForRefusalError({ cause }: NewCause): number | undefined {
  return cause.kind === 'messages' && cause.refusals !== undefined ? WINDOW_MS : undefined;
}

/** Delays a cause that rests on callers alone, until the late reports of the called service can have arrived. */
function waitForLateReports({ cause, facts, topology }: NewCause): number | undefined {
  const isOnTheWay = cause.kind === 'unreached' || cause.kind === 'connection';
  if (!isOnTheWay && cause.kind !== 'callers' && cause.kind !== 'messages') return undefined;
  const isLate = (member: Watched): boolean =>
    !isAnyBlindTo([member], ['work'], facts) && isAnyBlindTo([member], ['prompt-reports'], facts);
  return topology.findServiceByKey(cause.target.key)?.expected.some(isLate) ? SETTLING_MS + LATE_REPORT_MS : undefined;
}

/**
 * Delays the problem of a service whose failures have no known cause, because the next heartbeats may show the cause.
 */
function waitForUnknownCause({ cause }: NewCause): number | undefined {
  return cause.isUnknown && cause.key.startsWith('service/') ? SETTLING_MS : undefined;
}

/**
 * Returns true if the cause may be an after-effect of another problem. That is the case if a problem has recently
 * harmed every service, server or group whose serious symptoms make this cause count.
 */
function isAfterIncident({ cause, materialSymptoms, past: { harmed, open } }: NewCause): boolean {
  // A receiver that works off its backlog looks well, while the messages of its senders still time out.
  const awaitsReplies = cause.kind === 'messages' || cause.kind === 'unread';
  if (awaitsReplies && cause.symptoms.every(({ key }) => harmed.has(key))) return true;
  if (cause.symptoms.some(({ isMaterial }) => isMaterial)) return harmed.has(cause.key);
  const wasHarmed = ({ kind, key }: Symptom): boolean => kind !== 'calls' && (harmed.has(key) || open.has(key));
  return materialSymptoms.length > 0 && materialSymptoms.every(wasHarmed);
}

/** Returns true if the service's own code has thrown its error again a moment ago. */
const isStillThrowing = (cause: Cause): boolean =>
  cause.kind === 'work' &&
  cause.blame === 'error' &&
  cause.symptoms.some(({ failures }) => failures.lastMs < SETTLING_MS / 2);

/**
 * Returns true if the failing routes have had no new failure for a while. They may still have symptoms, because the
 * figures keep a failure for 10 s, and a quiet route needs many good answers to show the end of its refusals.
 */
function haveFailuresEnded(symptoms: readonly Symptom[]): boolean {
  const work = filterByKind('failed', symptoms);
  const goesOn = ({ failures, isGradual }: WorkSymptom): boolean =>
    isGradual || failures.streak > 0 || failures.lastMs < SETTLING_MS;
  if (work.length > 0) return !work.some(goesOn);
  const refusals = filterByKind('rejected', symptoms);
  return refusals.length > 0 && refusals.every(({ loss }) => (loss.toll?.agoMs ?? 0) >= RECOVERY_MS);
}

/** Returns true if the symptom cannot be an after-effect of a failure elsewhere. */
function isNewFault(symptom: Symptom, facts: Facts): boolean {
  if (symptom.kind === 'crash') return !mayBeOfServer(symptom.crash);
  if (symptom.kind === 'member') return isOwnLoss(symptom, facts);
  if (symptom.form !== 'failed') return ['limit', 'version', 'unconsumed'].includes(symptom.kind);
  const { failures } = symptom;
  return isDefect(failures) && failures.failed >= FAILURES_MIN && failures.lastMs < SETTLING_MS;
}

/**
 * Returns true if the member was lost, and the error with which it ended, if any, shows neither a lost
 * connection nor a deliberate exit.
 */
function isOwnLoss({ member, condition }: MemberSymptom, { reports }: Facts): boolean {
  if (!['down', 'damped', 'back'].includes(condition)) return false;
  const lastWords = member.status === 'DOWN' ? readLastWords(member) : reports?.findEarlierLastWords(member.nodeId);
  if (!lastWords) return true;
  const hasExitedDeliberately = reports?.crashes.some((crash) => crash.nodeId === member.nodeId && crash.isDeliberate);
  return !parseLastWords(lastWords).isOfConnection && !hasExitedDeliberately;
}

/** Work that is quick again opens no problem. It does keep one open, because one quick report proves no repair. */
function isSlowdownSettled(cause: SlowCause, symptoms: readonly SlowSymptom[], graph: Graph, past: Past): boolean {
  if (isKnownToBeSlow(cause, past)) return true;
  const isOpen = past.open.has(cause.key);
  if (!isOpen && waitsForTroubledTarget(cause, past)) return false;
  return symptoms.some((symptom) => (isOpen || !symptom.work?.hasEnded) && hasLasted(symptom, cause, graph));
}

/**
 * True if the way to a service is blamed for slow calls while a problem that has paged may keep its work waiting. Work
 * that ends in a timeout, or never, is missing in its durations, so the service only seems to be quick.
 */
function waitsForTroubledTarget({ breakdown: { fault, wait } }: SlowCause, past: Past): boolean {
  const key = fault === 'connection' ? wait?.target.key : undefined;
  const mayBeOfTimeouts = (problem: JudgedProblem): boolean =>
    !isSlowdown(problem) && past.paged.has(problem.key) && (findRepair(problem.faultKind) ?? 'waiting') === 'waiting';
  return past.problems.some((problem) => mayBeOfTimeouts(problem) && listConcernedKeys(problem).includes(key ?? ''));
}

/**
 * Returns true if the blamed service or server already has an open problem of slowness or of missing answers. A
 * slowdown there counts at once, without having to last first.
 */
const isKnownToBeSlow = (cause: SlowCause, past: Past): boolean =>
  past.problems.some(({ key, faultKind }) => key === cause.key && (past.slow.has(key) || faultKind === 'unresponsive'));

/**
 * Returns true if the work has been slow for long enough. Slowness inside a service must last longer than that of a
 * server, because bursts and cold starts pass by themselves. The wait is longest if the slowness may come from a batch
 * of jobs, or from a cache that is still filling.
 */
function hasLasted(symptom: SlowSymptom, { breakdown, rollout }: SlowCause, graph: Graph): boolean {
  const { work } = symptom;
  if (work === undefined) return false;
  const routeFault = graph.listLinksFrom(symptom)[0]?.alone?.fault ?? breakdown.fault;
  const mayBeBatch = isBatch(work) && !['target', 'pool', 'starved'].includes(routeFault);
  const isOnlyTail = work.level !== LEVELS[0];
  const isFromDemand = [routeFault, breakdown.fault].some((fault) => ['calls', 'traffic', 'pool'].includes(fault));
  const mayPass = mayBeBatch || (isOnlyTail && isFromDemand);
  if (rollout === undefined && mayPass) return work.lastedMs >= SLOW_LASTING_MS.batch;
  const isOutside = (breakdown.fault === 'target' || breakdown.fault === 'connection') && !work.isSinceStart;
  const requestLastingMs = isOutside ? SLOW_LASTING_MS.target : SLOW_LASTING_MS.own;
  return work.lastedMs >= Math.max(work.level.lastingMs, isJob(work.name) ? SLOW_LASTING_MS.job : requestLastingMs);
}
