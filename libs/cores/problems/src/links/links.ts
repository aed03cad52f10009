/** Runs the explainers. What an agent has observed comes before what figures suggest, and a service is blamed last. */
import type { Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { AddedTimeExplainer } from './by-added-time.js';
import { byCallee, byCallers } from './by-callee.js';
import { byCalls } from './by-calls.js';
import { byConsequence } from './by-consequence.js';
import { byDependency } from './by-dependency.js';
import { byExternalHosts } from './by-external-hosts.js';
import { byChecks, byLastWords } from './by-names.js';
import { byEntry, byRejections, byRises } from './by-outcomes.js';
import { bySharedCheck, bySharedPlace } from './by-place.js';
import { byPooler } from './by-pooler.js';
import { byStep } from './by-step.js';
import { byReplies, byStuckGroups, byUnfedGroups } from './by-topics.js';
import { byUpstream } from './by-upstream.js';
import { byZone } from './by-zone.js';
import { type Explainer, Graph } from './graph.js';
import { byCycle, byOwnFault } from './own.js';

export function linked(symptoms: readonly Symptom[], context: Context, addedTime: AddedTimeExplainer): Graph {
  const graph = new Graph(symptoms);
  const explainers: readonly Explainer[] = [
    byLastWords,
    byChecks,
    byZone,
    byCalls,
    byRejections,
    byRises,
    byEntry,
    byReplies,
    byStuckGroups,
    byUnfedGroups,
    byStep,
    bySharedPlace,
    bySharedCheck,
    addedTime.explain,
    byCallee,
    byUpstream,
    byPooler,
    byCallers,
    byExternalHosts,
    byDependency,
    byConsequence,
    byOwnFault,
    byCycle,
  ];
  // Every system has single errors, and they need no explanation. Suspects may be material together.
  if (symptoms.some((one) => one.isMaterial || one.kind === 'member' || one.kind === 'crash'))
    for (const explain of explainers) explain(graph, context);
  return graph;
}
