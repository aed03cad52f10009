/**
 * Explains a route or handler that gets no more work. That work comes from an earlier step, so other trouble that began
 * at the same time has probably stopped the step.
 */
import type { Symptom, UnusedSymptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { beganTogether, excludeCycles, stopsUsers } from './by-outcomes.js';
import type { Graph } from './graph.js';

/** These symptoms can stop the work of a service that nobody is seen to call, because they hold up its messages. */
const holdsUpMessages = ({ kind }: Symptom): boolean =>
  ['dry', 'dead-letters', 'group', 'unheld', 'unconsumed'].includes(kind);

export function explainUnusedRoutes(graph: Graph, context: Context): void {
  const material = graph.symptoms.filter(({ isMaterial }) => isMaterial);
  for (const unused of graph.listUnlinked('unused')) {
    const reasons = excludeCycles(unused, findReasons(unused, material, context), graph);
    graph.link(unused, reasons.slice(0, 1), 'inferred');
  }
}

/** Lists the trouble in the service itself first, then that of its callers, and then outages anywhere else. */
function findReasons(unused: UnusedSymptom, material: readonly Symptom[], { topology, past }: Context): Symptom[] {
  const callers = topology.listUsualCallers(unused.service);
  // The onset of a symptom can move while its problem lasts, so a problem that explains the route keeps doing so.
  const harmingKey = past.harmed.get(unused.key)?.by;
  const candidates = material.filter(
    (symptom) =>
      beganTogether(unused, symptom) ||
      symptom.key === harmingKey ||
      (symptom.key === unused.key && past.open.has(unused.key) && symptom.sinceUnixMs < unused.sinceUnixMs),
  );
  return [
    ...candidates.filter(({ key, kind }) => key === unused.key && kind !== 'unused'),
    ...candidates.filter(({ key }) => key !== unused.key && callers.has(key)),
    ...candidates.filter((symptom) => stopsUsers(symptom) || holdsUpMessages(symptom) || symptom.kind === 'absent'),
  ];
}
