/**
 * Builds the graph from symptoms to causes by running the explainers, phase by phase.
 *
 * Most explainers take only symptoms that have no link yet, so the first explanation of a symptom wins. The phases
 * therefore run from the most direct evidence to the weakest, and a service itself is blamed last. Each file in
 * `phases/` says what its phase explains, and why the phase runs before the next.
 */
import type { Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { AddedTimeExplainer } from './by-added-time.js';
import { Graph, type Phase } from './graph.js';
import { CALLED_TARGETS } from './phases/called-targets.js';
import { CALLERS } from './phases/callers.js';
import { FAILING_WORK } from './phases/failing-work.js';
import { LOST_MEMBERS } from './phases/lost-members.js';
import { MUSTER_ITSELF } from './phases/muster-itself.js';
import { OWN_FAULTS } from './phases/own-faults.js';
import { SHARED_INFRASTRUCTURE } from './phases/shared-infrastructure.js';
import { buildSlowdownsPhase } from './phases/slowdowns.js';

export function linkSymptoms(symptoms: readonly Symptom[], context: Context, addedTime: AddedTimeExplainer): Graph {
  const graph = new Graph(symptoms);
  if (!symptoms.some(needsExplanation)) return graph;
  const phases: readonly Phase[] = [
    MUSTER_ITSELF,
    LOST_MEMBERS,
    FAILING_WORK,
    CALLERS,
    SHARED_INFRASTRUCTURE,
    buildSlowdownsPhase(addedTime),
    CALLED_TARGETS,
    OWN_FAULTS,
  ];
  for (const phase of phases) for (const explain of phase) explain(graph, context);
  return graph;
}

/**
 * True if the symptom could lead to a problem, which isolated errors cannot. Symptoms of members and crashes always
 * qualify, because several of them can form a problem together even if none is serious enough alone.
 */
const needsExplanation = ({ isMaterial, kind }: Symptom): boolean =>
  isMaterial || kind === 'member' || kind === 'crash';
