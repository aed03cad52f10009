/**
 * Explains failing calls to another service, which is called the callee. The calls are linked to the
 * callee's own symptoms if those fit. If the callee shows no fitting symptom, a cause is built from the
 * reports of the callers alone.
 */
import type { Failures } from '@muster/contracts';
import {
  type Calls,
  classifyFailure,
  CLEAR_SHARE,
  FAILURES_MIN,
  findCommonestFailure,
  HANDFUL,
  isAwaitedHandler,
  isDestination,
  isHandler,
  MINOR_SHARE,
  SETTLING_MS,
  sumBy,
  type Target,
  TOGETHER_MS,
} from '@muster/reports';
import { isBadGateway, isErrorStatus } from '../input/errors.js';
import { type Facts, getFreshReport } from '../input/facts.js';
import { isAnyBlindTo, mayHideTrouble, mayWaitBeforeServer } from '../input/observation.js';
import { countRecentFailures } from '../symptoms/of-calls.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { type CallsSymptom, filterByKind, isOf, type Selector, type Symptom } from '../symptoms/symptom.js';
import { isAnswering } from '../topology/members.js';
import { type Context, isObserved, type Service } from '../topology/topology.js';
import { groupNotableCalls, isHarmful } from './by-calls.js';
import type { CalleeKind } from './cause.js';
import type { Graph } from './graph.js';
import { findRefusals } from './refusals.js';
import { isOnlyWaiting } from './waits.js';

/** Symptoms of these kinds mean that a service accepts connections, but fails requests. */
const FAILED_REQUEST_KINDS: readonly Selector[] = ['failed', 'client', 'version', 'rejected'];
/** Symptoms of these kinds mean that a service lacks members that could answer. */
const MISSING_MEMBER_KINDS: readonly Symptom['kind'][] = ['crash', 'shortage', 'unconsumed'];

const isSentThroughBroker = ({ calls }: CallsSymptom): boolean => calls.some(({ to }) => isDestination(to));
const countBadCalls = ({ failed, slow }: CallsSymptom): number => failed + slow;

export function explainByCallee(graph: Graph, context: Context): void {
  const { facts, topology, past } = context;
  const stoppedGroups = filterByKind('group', graph.symptoms).filter(
    ({ condition }) => condition !== 'lags' && condition !== 'unfed',
  );
  for (const [target, callers] of groupNotableCalls(graph)) {
    if (target.service === null) continue;
    const callee = topology.getService(target.service);
    const groups = [
      ...stoppedGroups.filter(({ group }) => topology.findConsumer(group) === callee),
      ...filterByKind('unheld', graph.symptoms).filter(({ reader }) => reader === callee),
    ];
    for (const calls of callers) {
      const fitting = findCalleeTrouble(calls, callers, callee, graph, context, groups);
      const trouble = fitting.length > 0 ? fitting : findSampledFailures(calls, callee, graph, facts);
      // A slowdown counts only once it has a problem, because the first figures of a new one often mislead.
      const mayBeSlow = trouble.length === 0 && past.slow.has(callee.key);
      graph.link(calls, mayBeSlow ? findSlowHandlers(calls, callee, graph) : trouble, 'call');
    }
  }
}

/** A service that counts only a sample reports fewer failures than its callers see, so the same status is enough. */
function findSampledFailures(calls: CallsSymptom, callee: Service, graph: Graph, facts: Facts): Symptom[] {
  if (!isAnyBlindTo(callee.expected, ['full-counts'], facts)) return [];
  const code = findCommonestFailure(calls.calls)?.code;
  return filterByKind('failed', graph.listSymptomsAt(callee.key)).filter(({ failures }) => failures.code === code);
}

/** Messages queue up behind a slow handler, so their senders time out although no single message takes that long. */
function findSlowHandlers(calls: CallsSymptom, callee: Service, graph: Graph): Symptom[] {
  if (!isSentThroughBroker(calls) || !calls.isWaiting) return [];
  return filterByKind('slow', graph.listSymptomsAt(callee.key)).filter(
    (slow) => !graph.isUnlinked(slow) && isAwaitedHandler(slow.work?.name ?? ''),
  );
}

/**
 * Returns the symptoms of a called service that explain the failing `calls` of one caller. `callers` holds the failing
 * calls of all callers, and `stoppedGroups` holds the service's consumer groups that make no progress or
 * have lost partitions.
 */
export function findCalleeTrouble(
  calls: CallsSymptom,
  callers: readonly CallsSymptom[],
  callee: Service,
  graph: Graph,
  { facts }: Context,
  stoppedGroups: readonly Symptom[] = [],
): Symptom[] {
  const passedOn = filterByKind('calls', graph.listSymptomsAt(callee.key)).filter(
    (inner) => isPassedOnTo(inner, calls, graph) || isPassedOnUnseen(inner, calls, facts),
  );
  const hasOtherExplanation = passedOn.length > 0;
  const answersWithPassedErrors = hasOtherExplanation && callee.expected.some(isAnswering);
  const material = graph
    .listMaterialAt(callee.key)
    .filter((symptom) => accountsFor(symptom, calls, answersWithPassedErrors));
  const strong = [...material, ...(isSentThroughBroker(calls) ? stoppedGroups : [])];
  const own = strong.length > 0 ? strong : findConfirmation(calls, callers, callee, graph, hasOtherExplanation);
  return [...own, ...passedOn];
}

/**
 * True if the failing calls that a service makes (`inner`) explain the failing calls
 * that the service receives (`outer`).
 */
function isPassedOnTo(inner: CallsSymptom, outer: CallsSymptom, graph: Graph): boolean {
  if (outer.isUnconnected) return false;
  const areEnough = inner.isFailing || inner.isBlocking || countBadCalls(inner) >= MINOR_SHARE * countBadCalls(outer);
  const areBothWaiting = inner.isWaiting && outer.isWaiting;
  return areEnough && (isHarmful(inner, graph) || areBothWaiting);
}

/**
 * A service whose work is not observed shows no failing request between the calls that it makes and those that it
 * answers with an error status. The two are linked if their numbers fit, and the inner ones did not fail long before.
 */
function isPassedOnUnseen(inner: CallsSymptom, outer: CallsSymptom, facts: Facts): boolean {
  if (isObserved(inner.service, facts) || !isErrorStatus(findCommonestFailure(outer.calls))) return false;
  const isOlder = inner.sinceUnixMs < outer.sinceUnixMs - TOGETHER_MS;
  return !isOlder && countBadCalls(inner) >= Math.max(FAILURES_MIN, countBadCalls(outer) / 2);
}

/** True if a serious symptom of the called service fits the way in which the calls to that service fail. */
function accountsFor(symptom: Symptom, caller: CallsSymptom, hasOtherExplanation: boolean): boolean {
  // A service's failing requests do not explain why callers cannot connect to it, unless some of the calls went to a
  // member that was away.
  if (isOf(symptom, ...FAILED_REQUEST_KINDS)) return !caller.isUnconnected || caller.target.excused.length > 0;
  if (symptom.kind === 'member') {
    if (symptom.condition === 'weak' || symptom.condition === 'doubled') return false;
    if (symptom.condition === 'marked') return true;
  } else if (!MISSING_MEMBER_KINDS.includes(symptom.kind)) {
    return false;
  }
  // A missing member is not blamed for error statuses or slow calls that have another explanation, because a missing
  // member sends no answers at all.
  const failure = findCommonestFailure(caller.calls);
  const isSlowOrErrorStatus = failure === undefined || isErrorStatus(failure);
  return !(hasOtherExplanation && isSlowOrErrorStatus);
}

/**
 * Returns minor symptoms of the called service that confirm what its callers report. Such a symptom is a
 * member that may be away, a refusal with the same status, failing work in fitting numbers, or a message
 * handler that does not return.
 */
function findConfirmation(
  calls: CallsSymptom,
  callers: readonly CallsSymptom[],
  callee: Service,
  graph: Graph,
  hasOtherExplanation: boolean,
): Symptom[] {
  const symptoms = graph.listSymptomsAt(callee.key);
  const away = symptoms.filter(suggestsMissingMember);
  if ((away.length > 0 && !hasOtherExplanation) || calls.isUnconnected) return away;
  const rejected = filterByKind('rejected', symptoms).filter(
    ({ status }) => String(status) === findCommonestFailure(calls.calls)?.code,
  );
  if (rejected.length > 0) return rejected;
  const work = filterByKind('failed', symptoms).filter(graph.isUnlinked);
  if (isConfirmedByWork(calls, callers, work)) return work;
  const awaitsReply = isSentThroughBroker(calls) && calls.isWaiting;
  return awaitsReply && !hasOtherExplanation ? filterByKind('handler', symptoms) : [];
}

const suggestsMissingMember = (symptom: Symptom): boolean =>
  symptom.kind === 'shortage' || (symptom.kind === 'member' && ['suspect', 'back'].includes(symptom.condition));

/**
 * True if the called service reports at least half as many failures as its callers see. For calls through a broker, it
 * is enough that a message handler of the called service keeps failing.
 */
function isConfirmedByWork(
  calls: CallsSymptom,
  callers: readonly CallsSymptom[],
  work: readonly WorkSymptom[],
): boolean {
  const isFailingHandler = ({ route, failures }: WorkSymptom): boolean =>
    isHandler(route) && failures.streak >= FAILURES_MIN && failures.failed > 0;
  if (isSentThroughBroker(calls) && work.some(isFailingHandler)) return true;
  const countFailed = (report: Calls): number => report.failures?.failed || countRecentFailures(report);
  const callersBadCount = sumBy(callers, (caller) => caller.slow + sumBy(caller.calls, countFailed));
  // Fewer failures suffice if the called service reports exactly the status that its callers receive.
  const hasSameCode = work.some(({ failures }) => failures.code === findCommonestFailure(calls.calls)?.code);
  const leastCount = hasSameCode ? FAILURES_MIN : HANDFUL;
  return sumBy(work, countRecentFailures) >= Math.max(leastCount, callersBadCount / 2);
}

/**
 * Builds a cause from the reports of the callers, for failing calls to a service that shows no fitting symptom itself.
 */
export function explainByCallers(graph: Graph, context: Context): void {
  for (const [target, callers] of groupNotableCalls(graph)) {
    if (target.service === null) continue;
    const evidence = collectEvidence(target, callers, graph);
    if (evidence === undefined) continue;
    const callee = context.topology.getService(target.service);
    const refusals = findRefusals(evidence.target.failing, callee, context.facts);
    const kind = refusals === undefined ? chooseCalleeKind(evidence, callee, context) : 'messages';
    const service = kind === 'connection' ? (evidence.symptoms[0]?.service ?? callee) : callee;
    const restsOnCallersAlone = kind === 'callers' || kind === 'unreached' || kind === 'connection';
    const isUnknown =
      (kind === 'messages' && !refusals?.leading) ||
      (restsOnCallersAlone && mayPassOnFailure(evidence, callee, context));
    graph.blame({ kind, key: service.key, service, ...evidence, refusals, isUnknown }, 'call');
  }
}

/**
 * True if the status is an error of the called service itself. A service whose requests Muster does not observe cannot
 * confirm its errors, so the status is all the evidence there is. 502 and 504 do not count, because proxies send them.
 */
export function isOwnErrorStatus(failure: Failures | undefined, callee: Service, { facts }: Context): boolean {
  return isErrorStatus(failure) && !isBadGateway(failure) && !isObserved(callee, facts);
}

function chooseCalleeKind({ symptoms: callers, target }: Evidence, callee: Service, context: Context): CalleeKind {
  const areAllUnconnected = callers.every(({ isUnconnected }) => isUnconnected);
  if (!callee.expected.some(isAnswering) && callers.some(({ isFailing }) => isFailing)) return 'unanswered';
  if (areAllUnconnected && target.failing.every((report) => target.excused.includes(report))) return 'restart';
  if (!areAllUnconnected && callers.some(isSentThroughBroker)) return 'messages';
  if (isOwnErrorStatus(findCommonestFailure(target.failing), callee, context)) return 'error-answers';
  // The connection is blamed only if the called service would have reported trouble of its own.
  if (!areAllUnconnected && mayHideTrouble(callee.expected, context.facts)) return 'callers';
  if (callers.length === 1) return 'connection';
  const isCalleeSeenWhole = !mayHideTrouble(callee.expected, context.facts);
  return isCalleeSeenWhole && target.failing.every(getsNoAnswer) ? 'unreached' : 'callers';
}

/** A refused connection, a reset and an error status are answers, which the called service itself may have sent. */
function getsNoAnswer({ failures, overdue = 0 }: Calls): boolean {
  if (failures === undefined) return overdue > 0;
  return classifyFailure(failures) === 'timeout' && !isErrorStatus(failures);
}

/**
 * True if the called service may only pass on a failure that Muster cannot see. That is possible if the callers receive
 * an error status, or if they do connect and the called service does not show all its calls. The called service is not
 * proven to be at fault either if the calls may wait before they reach it.
 */
function mayPassOnFailure({ symptoms, target }: Evidence, callee: Service, { facts }: Context): boolean {
  if (isErrorStatus(findCommonestFailure(target.failing))) return true;
  if (mayWaitElsewhere(target, facts)) return true;
  const hidesCalls = mayHideTrouble(callee.expected, facts);
  const reportsNoCalls = callee.all.every((member) => !getFreshReport(member, facts)?.calls.length);
  return (hidesCalls || reportsNoCalls) && !symptoms.every(({ isUnconnected }) => isUnconnected);
}

/** True if the failing calls only wait, and their callers cannot see whether they wait at the target. */
export function mayWaitElsewhere({ failing }: Target, facts: Facts): boolean {
  const callers = failing.map(({ from }) => from);
  return failing.every(isOnlyWaiting) && mayWaitBeforeServer(callers, facts);
}

/** Holds the failing calls that count against a target. */
export interface Evidence {
  readonly symptoms: readonly CallsSymptom[];
  /** A copy of the target whose field `failing` holds exactly the calls of this evidence. */
  readonly target: Target;
  /**
   * The number of failures that point to the target. It is infinite if the calls block a message handler or
   * make a health check fail.
   */
  readonly weight: number;
}

/**
 * Collects the failing calls that count against a target. Returns undefined if the failures are too few, or have ended.
 */
export function collectEvidence(target: Target, callers: readonly CallsSymptom[], graph: Graph): Evidence | undefined {
  const computeBadShare = (caller: CallsSymptom): number => countBadCalls(caller) / (caller.count + HANDFUL);
  // A caller with a far lower failure share than the worst caller has only ordinary errors, and is left out.
  const highestShare = Math.max(...callers.map(computeBadShare));
  const symptoms = callers.filter((caller) => computeBadShare(caller) >= CLEAR_SHARE * highestShare);
  const failing = symptoms.flatMap(({ calls }) => calls);
  const weight = sumBy(symptoms, (caller) => weighCalls(caller, graph));
  const isOver = !symptoms.some(({ isWaiting }) => isWaiting) && failing.every((report) => haveEnded(report, target));
  if (weight < FAILURES_MIN || isOver) return undefined;
  const calls = [...new Set([...target.calls, ...failing])];
  return { symptoms, weight, target: { ...target, calls, failing } };
}

/**
 * Counts the failures behind the calls. Calls that block a handler or make a health check fail have infinite weight.
 */
function weighCalls(calls: CallsSymptom, graph: Graph): number {
  const links = graph.listLinksInto(calls);
  if (calls.isBlocking || links.some(({ basis }) => basis === 'named')) return Infinity;
  const failedWorkCount = sumBy(links, ({ from, basis }) =>
    from.form === 'failed' && basis === 'same-work' ? from.failures.failed : 0,
  );
  return Math.max(countBadCalls(calls), failedWorkCount);
}

/** True if the calls succeed again, although their figures still hold failures, as they do just after a restart. */
function haveEnded(report: Calls, target: Target): boolean {
  const { failures } = report;
  if (failures === undefined) return true;
  return failures.streak === 0 && (target.excused.includes(report) || failures.lastMs > SETTLING_MS);
}
