/** Links the calls to a service to what is wrong there. Where nothing is, the callers' word is all there is. */
import {
  CLEAR_SHARE,
  FAILURES_MIN,
  HANDFUL,
  isDestination,
  isHandler,
  MINOR_SHARE,
  SETTLING_MS,
  sumOf,
  type Target,
  worstOf,
} from '@muster/reports';
import { isErrorStatus } from '../input/errors.js';
import { freshReportOf } from '../input/facts.js';
import { failedCallsOf } from '../symptoms/of-calls.js';
import { type CallsSymptom, only, type Symptom } from '../symptoms/symptom.js';
import { isAnswering } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { isHarmful, notableCalls } from './by-calls.js';
import type { CalleeKind } from './cause.js';
import type { Explainer, Graph } from './graph.js';

const isOfMessages = ({ calls }: CallsSymptom): boolean => calls.some(({ to }) => isDestination(to));
const badOf = ({ failed, slow }: CallsSymptom): number => failed + slow;

export const byCallee: Explainer = (graph, { topology }) => {
  const stopped = only('group', graph.symptoms).filter(
    ({ condition }) => condition !== 'lags' && condition !== 'unfed',
  );
  for (const [target, callers] of Map.groupBy(notableCalls(graph), (one) => one.target)) {
    if (target.service === null) continue;
    const callee = topology.service(target.service);
    const groups = stopped.filter(({ group }) => topology.consumerOf(group) === callee);
    for (const calls of callers) graph.link(calls, troubleOfCallee(calls, callers, callee, graph, groups), 'call');
  }
};

/** The symptoms of a service, or of its stopped `groups`, that explain the `calls` of one of its callers. */
export function troubleOfCallee(
  calls: CallsSymptom,
  callers: readonly CallsSymptom[],
  callee: Service,
  graph: Graph,
  groups: readonly Symptom[] = [],
): Symptom[] {
  const passed = only('calls', graph.on(callee.key)).filter((inner) => isPassedOn(inner, calls, graph));
  const own = graph
    .materialOn(callee.key)
    .filter((one) => accountsFor(one, calls, passed.length > 0 && callee.expected.some(isAnswering)));
  const found = [...own, ...(isOfMessages(calls) ? groups : [])];
  return [...(found.length > 0 ? found : confirming(calls, callers, callee, graph, passed.length > 0)), ...passed];
}

/** Whether the calls of a service (`inner`) explain the calls to it. */
function isPassedOn(inner: CallsSymptom, outer: CallsSymptom, graph: Graph): boolean {
  const isEnough = inner.isFailing || inner.isBlocking || badOf(inner) >= MINOR_SHARE * badOf(outer);
  return !outer.isUnconnected && isEnough && (isHarmful(inner, graph) || (inner.isWaiting && outer.isWaiting));
}

function accountsFor(symptom: Symptom, { isUnconnected, calls, target }: CallsSymptom, isExplained: boolean): boolean {
  // A service that only fails requests still accepts connections.
  if (['work', 'client', 'version', 'rejected'].includes(symptom.kind))
    return !isUnconnected || target.excused.length > 0;
  if (
    symptom.kind === 'member'
      ? symptom.condition === 'weak'
      : !['crash', 'shortage', 'unconsumed'].includes(symptom.kind)
  )
    return false;
  // A member that is away answers nothing, so it does not account for error statuses that have another explanation.
  const failure = worstOf(calls);
  const isAway = symptom.kind !== 'member' || symptom.condition !== 'marked';
  return !(isAway && isExplained && (failure === undefined || isErrorStatus(failure)));
}

/** What would be no problem alone confirms the callers: a suspect, half as many failures as theirs, or a handler that waits. */
function confirming(
  calls: CallsSymptom,
  callers: readonly CallsSymptom[],
  callee: Service,
  graph: Graph,
  isExplained: boolean,
): Symptom[] {
  const all = graph.on(callee.key);
  const away = all.filter(
    (one) => one.kind === 'shortage' || (one.kind === 'member' && ['suspect', 'back'].includes(one.condition)),
  );
  if ((away.length > 0 && !isExplained) || calls.isUnconnected) return away;
  const rejected = only('rejected', all).filter(({ status }) => String(status) === worstOf(calls.calls)?.code);
  if (rejected.length > 0) return rejected;
  const work = only('work', all).filter(graph.isUnlinked);
  const theirs = sumOf(callers, (one) => one.slow + sumOf(one.calls, (it) => it.failures?.failed || failedCallsOf(it)));
  const isOfHandler =
    isOfMessages(calls) &&
    work.some(({ route, failures }) => isHandler(route) && failures.streak >= FAILURES_MIN && failures.failed > 0);
  // A service that reports the very status which its callers get needs no handful.
  const isSame = work.some(({ failures }) => failures.code === worstOf(calls.calls)?.code);
  if (isOfHandler || sumOf(work, failedCallsOf) >= Math.max(isSame ? FAILURES_MIN : HANDFUL, theirs / 2)) return work;
  return isOfMessages(calls) && calls.isWaiting && !isExplained ? only('handler', all) : [];
}

export const byCallers: Explainer = (graph, context) => {
  for (const [whole, all] of Map.groupBy(notableCalls(graph), (one) => one.target)) {
    const evidence = whole.service === null ? undefined : evidenceAgainst(whole, all, graph);
    if (evidence === undefined) continue;
    const { symptoms, target } = evidence;
    const callee = context.topology.service(whole.service ?? '');
    const kind = kindOf(symptoms, target, callee);
    const service = kind === 'connection' ? (symptoms[0]?.service ?? callee) : callee;
    const isUnknown =
      kind === 'messages' || (['callers', 'connection'].includes(kind) && mayPassOn(evidence, callee, context));
    graph.blame({ kind, key: service.key, service, ...evidence, isUnknown }, 'call');
  }
};

function kindOf(callers: readonly CallsSymptom[], { failing, excused }: Target, callee: Service): CalleeKind {
  const isUnconnected = callers.every((one) => one.isUnconnected);
  if (!callee.expected.some(isAnswering) && callers.some((one) => one.isFailing)) return 'unanswered';
  if (isUnconnected && failing.every((one) => excused.includes(one))) return 'restart';
  if (!isUnconnected && callers.some(isOfMessages)) return 'messages';
  return callers.length > 1 ? 'callers' : 'connection';
}

/** An error status, or a service that reports no calls, may only pass on the failure of something that is not seen. */
const mayPassOn = ({ symptoms, target }: Evidence, { all }: Service, { facts }: Context): boolean =>
  isErrorStatus(worstOf(target.failing)) ||
  (all.every((one) => !freshReportOf(one, facts)?.calls.length) && !symptoms.every((one) => one.isUnconnected));

export interface Evidence {
  readonly symptoms: readonly CallsSymptom[];
  /** With their calls as `failing`. */
  readonly target: Target;
  readonly weight: number;
}

/** The calls that speak against a target. Undefined if they are too few, or have ended. */
export function evidenceAgainst(target: Target, all: readonly CallsSymptom[], graph: Graph): Evidence | undefined {
  // Callers that have only ordinary errors are left out. One failure in one call is not the highest share.
  const shareOf = (one: CallsSymptom): number => badOf(one) / (one.count + HANDFUL);
  const highest = Math.max(...all.map(shareOf));
  const symptoms = all.filter((one) => shareOf(one) >= CLEAR_SHARE * highest);
  const failing = symptoms.flatMap(({ calls }) => calls);
  const weight = sumOf(symptoms, (one) => {
    const links = graph.into(one);
    const work = sumOf(links, ({ from, basis }) =>
      from.kind === 'work' && basis === 'same-work' ? from.failures.failed : 0,
    );
    return one.isBlocking || links.some(({ basis }) => basis === 'named') ? Infinity : Math.max(badOf(one), work);
  });
  // The figures still hold failures that have ended, such as those of a restart.
  const isOver =
    !symptoms.some(({ isWaiting }) => isWaiting) &&
    failing.every(
      (one) =>
        one.failures === undefined ||
        (one.failures.streak === 0 && (target.excused.includes(one) || one.failures.lastMs > SETTLING_MS)),
    );
  const calls = [...new Set([...target.calls, ...failing])];
  return weight < FAILURES_MIN || isOver ? undefined : { symptoms, weight, target: { ...target, calls, failing } };
}
