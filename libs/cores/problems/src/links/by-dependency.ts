/**
 * Blames a dependency, which is a server that is not a member. Each troubled dependency first gets a candidate cause.
 * The candidate is replaced if its callers have a wrong address. Candidates are merged if they are brokers of one Kafka
 * cluster, or names of one HTTP server. All other candidates are blamed as they are.
 */
import { addressIn, computeTargetState, findCommonestFailure, RECENT_MS, type Target } from '@muster/reports';
import { isBadGateway } from '../input/errors.js';
import { type CallsSymptom, type DependencySymptom, filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { blameKafkaBrokers } from './by-brokers.js';
import { collectEvidence, mayWaitElsewhere } from './by-callee.js';
import { listNotableCalls } from './by-calls.js';
import { isWorkingDespiteCrashes } from './by-names.js';
import { findWrongAddressCauses } from './by-new-address.js';
import { isPoolerError } from './by-pooler.js';
import { blameVirtualHosts } from './by-virtual-hosts.js';
import type { ServerCause } from './cause.js';
import type { Graph } from './graph.js';

const SOCKET_ERROR_CODE = /^E[A-Z_]+$/;

export function explainByDependency(graph: Graph, context: Context): void {
  const servers: ServerCause[] = [];
  for (const candidate of linkCallsToDependencies(graph, context)) {
    const addressCauses = findWrongAddressCauses(candidate, graph, context);
    for (const cause of addressCauses) graph.blame(cause, 'call');
    if (addressCauses.length === 0) servers.push(candidate);
  }
  const merged = [...blameKafkaBrokers(servers, graph, context), ...blameVirtualHosts(servers, graph, context)];
  for (const server of servers) if (!merged.includes(server)) graph.blame(server, 'call');
}

/**
 * Links the remaining failing calls to their dependencies, and returns a candidate cause for each dependency to blame.
 */
function linkCallsToDependencies(graph: Graph, context: Context): ServerCause[] {
  const callersByKey = Map.groupBy(listNotableCalls(graph), ({ target }) => target.key);
  return graph.listUnlinked('dependency').flatMap((dependency) => {
    const callers = callersByKey.get(dependency.key) ?? [];
    for (const caller of callers) graph.link(caller, [dependency], 'call');
    const areAllFailuresExplained = dependency.isMaterial && !callers.some(({ isFailing }) => isFailing);
    if (!areAllFailuresExplained) return buildServerCause(dependency, callers, graph, context) ?? [];
    // A dependency is not blamed if all its failing calls already have another explanation. The dependency's symptom is
    // linked to those calls instead, and so leads to their cause.
    const explainedCalls = filterByKind('calls', graph.symptoms).filter(
      ({ isFailing, target }) => isFailing && target === dependency.target,
    );
    graph.link(dependency, explainedCalls, 'consequence');
    return [];
  });
}

/**
 * Builds the cause for a dependency from failing calls or from crashes. Returns undefined if the evidence is too weak.
 */
function buildServerCause(
  dependency: DependencySymptom,
  callers: readonly CallsSymptom[],
  graph: Graph,
  context: Context,
): ServerCause | undefined {
  const { key, target, url, isMaterial } = dependency;
  const buildFromCalls = (failingTarget: Target, weight?: number): ServerCause => ({
    kind: 'dependency',
    key,
    symptoms: [dependency],
    target: failingTarget,
    weight,
    isPartial: computeTargetState(failingTarget).isPartial,
    isUnknown: mayPassOnFailure(failingTarget, graph, context) || mayWaitElsewhere(failingTarget, context.facts),
  });
  if (isMaterial && target !== undefined) {
    const callerNames = new Set(callers.map(({ service }) => service.name));
    return buildFromCalls({ ...target, failing: target.failing.filter(({ from }) => callerNames.has(from.service)) });
  }

  const crashes = filterByKind('crash', graph.listDirectEffects(dependency));
  const lastCrash = crashes.at(-1)?.crash;
  const isWorking = isWorkingDespiteCrashes(target, crashes);
  if (lastCrash !== undefined && (isWorking || callers.length === 0)) {
    const address = addressIn(url ?? target?.calls[0]?.to ?? '');
    const hasRecovered = isWorking && context.past.open.has(key);
    const isCrashOld = lastCrash.lastAgoMs > RECENT_MS && !lastCrash.isAtStart;
    if (address === null || hasRecovered || isCrashOld) return undefined;
    return { kind: 'dropped', key, symptoms: [dependency], address, crashes };
  }
  const evidence = target && collectEvidence(target, callers, graph);
  return evidence && buildFromCalls(evidence.target, lastCrash === undefined ? evidence.weight : Infinity);
}

/**
 * True if the target answers with errors that may come from a server behind the target, as a pooler or HTTP server can.
 */
const mayBeIntermediary = (target: Target): boolean =>
  isPoolerError(target) ||
  (target.scheme === 'http' && !SOCKET_ERROR_CODE.test(findCommonestFailure(target.failing)?.code ?? ''));

/**
 * True if the called server may just be passing on a failure from elsewhere, so that the cause counts as unknown. That
 * is always assumed for HTTP 502 and 504. For other errors of a pooler or HTTP server, it is assumed while something
 * else in the cluster fails too.
 */
function mayPassOnFailure(target: Target, graph: Graph, { past }: Context): boolean {
  if (isBadGateway(findCommonestFailure(target.failing))) return true;
  if (!mayBeIntermediary(target)) return false;
  // If the open problem of this server has an unknown cause, the cause stays unknown. The end of the failure elsewhere
  // does not prove that this server is at fault.
  const wasInDoubt = past.problems.some(({ key, cause }) => key === target.key && cause?.kind === 'unknown');
  return wasInDoubt || graph.symptoms.some((symptom) => symptom.isMaterial && isPossibleOrigin(symptom, graph));
}

/** True if the symptom could be the origin of a failure that a pooler or HTTP server passes on to its callers. */
function isPossibleOrigin(symptom: Symptom, graph: Graph): boolean {
  if (symptom.kind === 'dependency') return symptom.target !== undefined && !mayBeIntermediary(symptom.target);
  const isServiceDown = symptom.kind === 'member' && symptom.service.servingCount === 0;
  return graph.isUnlinked(symptom) && (symptom.form === 'failed' || isServiceDown);
}
