/** One evaluation: each stage takes what the ones before it have made, and changes none of it. */
import type { Problem } from '@muster/contracts';
import { incidentsOf } from '../incidents/incidents.js';
import { memoryAfter, outlookOf } from '../incidents/recovery.js';
import type { Facts } from '../input/facts.js';
import { type Memory, NO_MEMORY, Past } from '../input/past.js';
import { AddedTimeExplainer, type Verdicts } from '../links/by-added-time.js';
import { linked } from '../links/links.js';
import { rated } from '../severity/severity.js';
import type { Findings } from '../state/review.js';
import { symptomsOf } from '../symptoms/symptoms.js';
import type { Stages } from '../text/explanation.js';
import type { Finding } from '../text/description.js';
import { findingOf } from '../text/finding.js';
import { type Learned, NOTHING_LEARNED, Topology } from '../topology/topology.js';
import { releasedFaultOf } from '../verdict/fault.js';
import { type Faults, findFaults } from '../verdict/of-causes.js';

/** What one evaluation hands to the next. A new leader begins without it. */
export interface Carried {
  readonly memory: Memory;
  readonly learned: Learned;
  readonly verdicts: Verdicts;
}

export const NOTHING_CARRIED: Carried = { memory: NO_MEMORY, learned: NOTHING_LEARNED, verdicts: new Map() };

export interface Diagnosis extends Findings {
  readonly stages: Stages;
  readonly carried: Carried;
}

/** `problems`: those in the problem state. */
export function diagnose(facts: Facts, problems: readonly Problem[], carried = NOTHING_CARRIED): Diagnosis {
  const past = new Past(facts, problems, carried.memory);
  const topology = new Topology(facts, past, carried.learned);
  const context = { facts, past, topology };
  const symptoms = symptomsOf(context);
  const addedTime = new AddedTimeExplainer(carried.verdicts);
  const graph = linked(symptoms, context, addedTime);
  const outlook = outlookOf(incidentsOf(graph, context), graph, context);
  const incidents = outlook.incidents.map((incident) => rated(incident, graph, context));
  const found = incidents.map((incident) => ({
    ...findingOf(incident, incidents, context),
    ...faultFieldsOf(findFaults(incident.severestCauses, facts)),
  }));
  const { unknown, covering, accepted } = outlook;
  return {
    found,
    unknown,
    covering,
    accepted,
    stages: { topology, graph, incidents, found },
    carried: { memory: memoryAfter(outlook, context), learned: topology.learned, verdicts: addedTime.verdicts },
  };
}

function faultFieldsOf({ fault, otherFaults, culprit }: Faults): Partial<Finding> {
  const released = releasedFaultOf(fault);
  return {
    ...(released !== undefined && { fault: released }),
    ...(fault !== undefined && { faultKind: fault }),
    ...(otherFaults.length > 0 && { otherFaults }),
    culprit,
  };
}
