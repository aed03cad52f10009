/** Gives one cause to all failing external hosts of a service, such as the webhook receivers of its customers. */
import { HANDFUL, sumBy } from '@muster/reports';
import { countRouteFailures } from '../symptoms/of-work.js';
import { type CallsSymptom, filterByKind } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Graph } from './graph.js';

export function explainByExternalHosts(graph: Graph, context: Context): void {
  for (const external of graph.listUnlinked('external')) {
    const { key, service, isMaterial } = external;
    for (const calls of external.calls) {
      if (!graph.isUnlinked(calls)) continue;
      if (isMaterial || !isEssentialHost(calls, graph, context)) graph.link(calls, [external], 'call');
    }
    graph.blame({ kind: 'external', key, service, symptoms: [external] }, 'call');
  }
}

/**
 * True if the host used to work, and some route now fails mainly on this host. Such a host is treated as a dependency.
 */
function isEssentialHost(calls: CallsSymptom, graph: Graph, { facts }: Context): boolean {
  const series = facts.reports?.baselines.get(calls.service.name)?.series;
  const hasWorked = sumBy(calls.calls, ({ to }) => series?.get(to)?.usual.n) >= HANDFUL;
  const failingWork = filterByKind('failed', graph.listDirectEffects(calls));
  // The route must fail several times in a row, because a route that uses many hosts still
  // succeeds with the other hosts.
  const hasStreak = failingWork.some(({ failures }) => failures.streak >= HANDFUL);
  const causesMostFailures = calls.failed + calls.slow > countRouteFailures(failingWork) / 2;
  return hasWorked && hasStreak && causesMostFailures;
}
