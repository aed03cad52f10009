/** Turns the verdicts on slow work into causes, and decides which failures are only consequences of a slowdown. */
import { findCommonestFailure } from '@muster/reports';
import { hasWaited, isDefect } from '../input/errors.js';
import { mayHideTrouble, mayWaitBeforeServer } from '../input/observation.js';
import { readLossKind } from '../input/reasons.js';
import type { CallsSymptom, SlowSymptom, Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Fault } from './added-time.js';
import type { Breakdown } from './breakdown.js';
import type { SlowCause } from './cause.js';
import type { Graph } from './graph.js';
import { findSlowOperation, listTimedOperations } from './operations.js';
import { computeDelayLimitMs, findStarvedHostKey, type SlowVerdict } from './slow-verdict.js';

/** Pairs a slow symptom with the verdict on that symptom. */
export interface JudgedSlowdown extends SlowVerdict {
  readonly symptom: SlowSymptom;
  /** The breakdown of the symptom's route alone, without the other slow routes of the service. */
  readonly alone?: Breakdown;
  /**
   * The breakdown of the calling service's slow routes. The field is set if the called service is judged only because
   * that caller waits for it.
   */
  readonly origin?: Breakdown;
  /** True if the service is judged because its consumer group falls behind. */
  readonly isOfLag?: boolean;
}

/** With these faults the process itself is overloaded, so that even its calls to healthy servers take long. */
const OVERLOAD_FAULTS: readonly Fault[] = ['cpu', 'gc', 'starved', 'traffic'];

/** Adds one cause for each slow dependency, and one cause for each kind of fault of a slow service or host. */
export function blameSlowdowns(chainEnds: readonly JudgedSlowdown[], graph: Graph, context: Context): void {
  const identifyCause = ({ key, breakdown }: JudgedSlowdown): string =>
    key.startsWith('dependency/') ? key : key + breakdown.fault;
  for (const slowdowns of Map.groupBy(moveToStarvedHosts(chainEnds, context), identifyCause).values()) {
    const built = buildSlowCause(slowdowns);
    const cause = isWaitUnplaced(built, context) ? { ...built, isUnknown: true } : built;
    graph.causes.push(cause);
    for (const { symptom, breakdown, alone } of slowdowns)
      graph.link(symptom, [cause], 'added-time', { breakdown, alone });
  }
}

/**
 * Blames the host for the slowdowns of members that get too little CPU. This applies if several services lack CPU on
 * that host, or if the host already has an open problem.
 */
function moveToStarvedHosts(slowdowns: readonly JudgedSlowdown[], { past }: Context): JudgedSlowdown[] {
  return [...Map.groupBy(slowdowns, findStarvedHostKey)].flatMap(([hostKey, onHost]) => {
    if (hostKey === undefined) return onHost;
    const hasSeveralServices = onHost.some(({ key }) => key !== onHost[0]?.key);
    if (!hasSeveralServices && !past.open.has(hostKey)) return onHost;
    return onHost.map((slowdown) => ({ ...slowdown, key: hostKey }));
  });
}

/** True if slow calls are blamed, although their callers or the called service cannot see where the time is spent. */
function isWaitUnplaced({ breakdown, rollout, members, others }: SlowCause, { facts, topology }: Context): boolean {
  const { fault, wait } = breakdown;
  if (wait === undefined || rollout !== undefined || (fault !== 'target' && fault !== 'connection')) return false;
  // A busy caller, a name server or a proxy would delay all operations, so one slow among quick ones waits at the server.
  const operations = listTimedOperations(wait.target.calls, facts);
  const slowRoutes = breakdown.slow.map(({ name }) => name);
  if (findSlowOperation(operations, computeDelayLimitMs(wait), slowRoutes) !== undefined) return false;
  const callers = [...members, ...(others?.slow ?? []).map(({ from }) => from)];
  const calleeMembers = topology.findServiceByKey(wait.target.key)?.expected ?? [];
  return mayWaitBeforeServer(callers, facts) || mayHideTrouble(calleeMembers, facts);
}

function buildSlowCause(slowdowns: readonly JudgedSlowdown[]): SlowCause {
  const withMostRoutes = slowdowns.reduce((a, b) => (b.breakdown.slow.length > a.breakdown.slow.length ? b : a));
  const { key, rollout, others, breakdown } = withMostRoutes;
  // If several services see the same dependency as slow, the server is at fault, and not one caller's connection.
  const hasSeveralCallers =
    key.startsWith('dependency/') &&
    slowdowns.some((slowdown) => slowdown.breakdown.service.key !== breakdown.service.key);
  const members = slowdowns.flatMap((slowdown) => slowdown.breakdown.members);
  const hasNoSlowWork = breakdown.slow.length === 0 && ['traffic', 'unknown'].includes(breakdown.fault);
  return {
    kind: 'slow',
    key,
    symptoms: slowdowns.map(({ symptom }) => symptom),
    breakdown: hasSeveralCallers ? { ...breakdown, fault: 'target' } : breakdown,
    rollout,
    others,
    members: [...new Map(members.map((member) => [member.nodeId, member])).values()],
    isOnlyLag: slowdowns.every(({ isOfLag }) => isOfLag) && hasNoSlowWork,
  };
}

/**
 * Links the unexplained failures of a slow service to its slowdown, because callers give up on requests that are only
 * slow. A new slowdown explains only timeouts. Once the slowdown has an open problem, it explains more kinds of
 * failure, and the most if the process is overloaded.
 */
export function linkConsequences(slowdown: JudgedSlowdown, graph: Graph, { past }: Context): void {
  const { symptom: slow, key, breakdown } = slowdown;
  const isOpen = past.slow.has(slow.key);
  const isInOwnService = key === slow.key && breakdown.fault !== 'connection';
  if (breakdown.fault === 'unknown' || !(isOpen || isInOwnService)) return;
  const isOverloaded = isOpen && OVERLOAD_FAULTS.includes(breakdown.fault);
  const isConsequence = (symptom: Symptom): boolean => {
    if (isOverloaded) return followsFromOverload(symptom, slow, graph);
    if (isOpen) return followsFromOpenSlowdown(symptom);
    return symptom.form === 'failed' && symptom.failures.class === 'timeout';
  };
  for (const symptom of graph.listSymptomsAt(slow.key))
    if (graph.isUnlinked(symptom) && isConsequence(symptom)) graph.link(symptom, [slow], 'consequence');
}

function followsFromOpenSlowdown(symptom: Symptom): boolean {
  if (symptom.form === 'failed') return hasWaited(symptom.failures);
  return symptom.kind === 'client' && symptom.failures?.class !== 'local';
}

/**
 * True if an overloaded process can cause the symptom. That includes every route that began to fail no earlier than the
 * slowdown, unless the route fails with a defect such as a bug.
 */
function followsFromOverload(symptom: Symptom, slow: SlowSymptom, graph: Graph): boolean {
  if (symptom.kind === 'member') return readLossKind(symptom.member) === 'frozen';
  if (symptom.form === 'failed') return !isDefect(symptom.failures) && symptom.sinceUnixMs >= slow.sinceUnixMs;
  if (symptom.kind === 'calls') return isOnlyCallerWaiting(symptom, graph);
  return followsFromOpenSlowdown(symptom);
}

/**
 * True if the calls only wait or time out, no other service fails on the target, and the
 * target shows no trouble itself.
 */
function isOnlyCallerWaiting({ service, target, calls }: CallsSymptom, graph: Graph): boolean {
  if (target.failing.some(({ from }) => from.service !== service.name)) return false;
  const failure = findCommonestFailure(calls);
  const isTargetTroubled = target.service !== null && graph.listMaterialAt(target.key).length > 0;
  return (failure === undefined || hasWaited(failure)) && !isTargetTroubled;
}
