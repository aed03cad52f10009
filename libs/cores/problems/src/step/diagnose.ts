/** Runs one evaluation. Each stage reads the results of the stages before it, and changes none of them. */
import { findIncidents } from '../incidents/incidents.js';
import { rememberIncidents } from '../incidents/memory.js';
import { assessOpenProblems } from '../incidents/recovery.js';
import type { Facts } from '../input/facts.js';
import { type JudgedProblem, type Memory, NO_MEMORY, Past } from '../input/past.js';
import { AddedTimeExplainer, type SlowVerdicts } from '../links/by-added-time.js';
import { linkSymptoms } from '../links/links.js';
import { rateIncident, rememberPaged } from '../severity/severity.js';
import type { Findings } from '../state/review.js';
import { findSymptoms } from '../symptoms/symptoms.js';
import type { Stages } from '../text/explanation.js';
import { wordIncident } from '../text/incident.js';
import { type Context, type Learned, NOTHING_LEARNED, Topology } from '../topology/topology.js';
import { judgeIncident } from '../verdict/judge-incident.js';
import { buildFinding } from './finding.js';

/** Holds what one evaluation hands to the next. It is not replicated, so a new leader begins without it. */
export interface Carried {
  readonly memory: Memory;
  readonly learned: Learned;
  readonly verdicts: SlowVerdicts;
}

export const NOTHING_CARRIED: Carried = { memory: NO_MEMORY, learned: NOTHING_LEARNED, verdicts: new Map() };

export interface Diagnosis extends Findings {
  readonly stages: Stages;
  readonly carried: Carried;
  readonly context: Context;
}

export function diagnose(facts: Facts, openProblems: readonly JudgedProblem[], carried = NOTHING_CARRIED): Diagnosis {
  const past = new Past(facts, openProblems, carried.memory);
  const topology = new Topology(facts, past, carried.learned);
  const context = { facts, past, topology };
  const symptoms = findSymptoms(context);
  const addedTime = new AddedTimeExplainer(carried.verdicts);
  const graph = linkSymptoms(symptoms, context, addedTime);
  const outlook = assessOpenProblems(findIncidents(graph, context), graph, context);
  const incidents = outlook.incidents.map((incident) => rateIncident(incident, graph, context));
  const found = incidents.map((incident) => {
    const verdict = judgeIncident(incident, incidents, context);
    return buildFinding(verdict, wordIncident(verdict, incidents, { ...context, incident }));
  });
  const memory = { ...rememberIncidents(outlook.incidents, context), paged: rememberPaged(context.past) };
  return {
    found,
    unknown: outlook.unknown,
    covering: outlook.covering,
    accepted: outlook.accepted,
    context,
    stages: { topology, graph, incidents, found },
    carried: { memory, learned: topology.learned, verdicts: addedTime.verdicts },
  };
}
