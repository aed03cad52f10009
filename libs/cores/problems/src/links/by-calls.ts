/**
 * Links failing work to the calls of the same member on which it fails. Each member speaks only for itself, so one that
 * lies about its calls cannot explain away the failures of another.
 */
import { FAILURES_MIN, sumOf } from '@muster/reports';
import { isOwnFault } from '../input/errors.js';
import { failedCallsOf, slowCallsOf } from '../symptoms/of-calls.js';
import { type CallsSymptom, only, type WorkSymptom } from '../symptoms/symptom.js';
import type { Basis, Explainer, Graph, MemberCalls } from './graph.js';
import { inferredFor } from './inferred.js';

export const byCalls: Explainer = (graph, { past }) => {
  const isTroubled = (key: string): boolean => past.open.has(key) || graph.materialOn(key).length > 0;
  const claims = graph.unlinked('work').flatMap((work) => {
    const [basis, all] = accountingFor(work, graph, isTroubled);
    return [...new Set(all.map(({ symptom }) => symptom))].map((calls) => ({ work, calls, basis }));
  });
  for (const [calls, own] of Map.groupBy(claims, (one) => one.calls)) {
    // Every system has single errors, and they pass along calls too.
    if (!isTroubled(calls.key) && sumOf(own, ({ work }) => failedCallsOf(work)) < FAILURES_MIN) continue;
    for (const { work, basis } of own) graph.link(work, [calls], basis);
  }
  for (const symptom of graph.unlinked('member')) {
    const { failing, nodeId } = symptom.member;
    const waiting = graph.callsOf(nodeId).filter((one) => one.symptom.isWaiting && slowCallsOf(one.calls) > 0);
    if (symptom.condition === 'marked' && failing?.cause === 'slow')
      graph.link(symptom, [...new Set(waiting.map((one) => one.symptom))], 'inferred');
  }
};

/** What the agent has observed overrules what the figures suggest. */
function accountingFor(work: WorkSymptom, graph: Graph, isTroubled: (key: string) => boolean): [Basis, MemberCalls[]] {
  const { failures, member } = work;
  const own = isOwnFault(failures) ? [] : graph.callsOf(member.nodeId);
  if (failures.via && failures.class !== 'pool')
    return ['same-work', own.filter(({ calls }) => calls.to === failures.via)];
  // It may still wait for a call of other work, or fail at a circuit breaker.
  const shared = own.filter(({ calls }) => failures.via === undefined || !calls.isBackground);
  return ['inferred', inferredFor(work, only('work', graph.ofMember(member.nodeId)), shared, isTroubled)];
}

/** Whether something of the caller fails because of these calls. */
export const isHarmful = (calls: CallsSymptom, graph: Graph): boolean =>
  graph.into(calls).some(({ from }) => from.kind !== 'calls');

/** The calls that are worth following: they fail, keep work waiting, or make something fail. */
export const notableCalls = (graph: Graph): CallsSymptom[] =>
  graph.unlinked('calls').filter((one) => one.isFailing || one.isWaiting || isHarmful(one, graph));
