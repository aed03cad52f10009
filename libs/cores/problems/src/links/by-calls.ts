/**
 * Links failing requests, messages and jobs to the calls on which they fail. They are linked only to calls of the same
 * member, so that a member with false reports cannot explain away the failures of another member.
 */
import { FAILURES_MIN, sumBy, type Target } from '@muster/reports';
import { isOwnFault } from '../input/errors.js';
import { isUnseenHang } from '../input/prose.js';
import { countRecentFailures, countSlowCalls } from '../symptoms/of-calls.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { type CallsSymptom, filterByKind } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Basis, Graph, MemberCalls } from './graph.js';
import { inferFailedCalls } from './inferred.js';

/** A queue takes up to this long to fill once the workers of a server have begun to retry a call. */
const QUEUE_FILLS_MS = 90_000;

export function explainByCalls(graph: Graph, context: Context): void {
  linkFailingWork(graph, context);
  linkSlowMembers(graph);
  linkRefusingMembers(graph);
}

function linkFailingWork(graph: Graph, { past }: Context): void {
  const hasTrouble = (key: string): boolean => past.open.has(key) || graph.listMaterialAt(key).length > 0;
  const candidates = graph.listUnlinked('failed').flatMap((work) => {
    const { basis, failedCalls } = findFailedCalls(work, graph, hasTrouble);
    return [...new Set(failedCalls.map(({ symptom }) => symptom))].map((calls) => ({ work, calls, basis }));
  });
  for (const [calls, links] of Map.groupBy(candidates, (candidate) => candidate.calls)) {
    // Isolated failures of an otherwise healthy service are not linked, because every system has a few failing calls.
    const failedCount = sumBy(links, ({ work }) => countRecentFailures(work));
    if (!hasTrouble(calls.key) && failedCount < FAILURES_MIN) continue;
    for (const { work, basis } of links) graph.link(work, [calls], basis);
  }
}

/** Links each member that is marked as slow to the slow calls that the member waits for. */
function linkSlowMembers(graph: Graph): void {
  for (const marked of graph.listUnlinked('member')) {
    const { failing, nodeId } = marked.member;
    if (marked.condition !== 'marked' || failing?.cause !== 'slow') continue;
    const waiting = graph
      .listMemberCalls(nodeId)
      .filter(({ symptom, calls }) => symptom.isWaiting && countSlowCalls(calls) > 0);
    graph.link(marked, [...new Set(waiting.map(({ symptom }) => symptom))], 'inferred');
  }
}

/** A guard that cannot reach the server that it asks often refuses the request, so that server explains the refusals. */
function linkRefusingMembers(graph: Graph): void {
  for (const marked of graph
    .listUnlinked('member')
    .filter(({ member }) => member.failing?.refusedStatus !== undefined)) {
    const failing = graph
      .listMemberCalls(marked.member.nodeId)
      .filter(({ symptom, calls }) => symptom.isFailing && !calls.isBackground && countRecentFailures(calls) > 0);
    graph.link(marked, [...new Set(failing.map(({ symptom }) => symptom))], 'inferred');
  }
}

/**
 * Returns the calls on which the work fails. The calls are guessed from figures only if the
 * agent has not observed them.
 */
function findFailedCalls(
  work: WorkSymptom,
  graph: Graph,
  hasTrouble: (key: string) => boolean,
): { basis: Basis; failedCalls: MemberCalls[] } {
  const { failures, member } = work;
  const memberCalls = isOwnFault(failures) ? [] : graph.listMemberCalls(member.nodeId);
  if (failures.via && failures.class !== 'pool')
    return { basis: 'same-work', failedCalls: memberCalls.filter(({ calls }) => calls.to === failures.via) };
  // Requests that hang show no call of their own, so a server that has begun to fail just before them explains them.
  if (isUnseenHang(work)) {
    const isJustBefore = ({ symptom }: MemberCalls): boolean =>
      symptom.isFailing && symptom.sinceUnixMs >= work.sinceUnixMs - QUEUE_FILLS_MS;
    return { basis: 'inferred', failedCalls: memberCalls.filter(isJustBefore) };
  }
  // A request that failed on none of its own calls may still have waited for another request's call, or have failed at
  // a circuit breaker. Background calls are ruled out in that case, because no request makes them.
  const candidates = memberCalls.filter(({ calls }) => failures.via === undefined || !calls.isBackground);
  const memberRoutes = filterByKind('failed', graph.listMemberSymptoms(member.nodeId));
  return { basis: 'inferred', failedCalls: inferFailedCalls(work, memberRoutes, candidates, hasTrouble) };
}

/** True if the calls explain a symptom other than further calls, such as a failing route or a failing health check. */
export const isHarmful = (calls: CallsSymptom, graph: Graph): boolean =>
  graph.listLinksInto(calls).some(({ from }) => from.kind !== 'calls');

/** Returns the unexplained calls that are notable, which means that they fail, keep work waiting, or do other harm. */
export const listNotableCalls = (graph: Graph): CallsSymptom[] =>
  graph.listUnlinked('calls').filter((calls) => calls.isFailing || calls.isWaiting || isHarmful(calls, graph));

export const groupNotableCalls = (graph: Graph): Map<Target, CallsSymptom[]> =>
  Map.groupBy(listNotableCalls(graph), ({ target }) => target);
