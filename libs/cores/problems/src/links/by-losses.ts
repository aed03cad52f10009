/** Explains lost work by the reasons in `loss-reasons.ts`, so that one fault stays one problem in whatever forms it shows. */
import { findCommonestFailure, type Form } from '@muster/reports';
import { isAnyBlindTo } from '../input/observation.js';
import type { AbsentSymptom } from '../symptoms/loss.js';
import type { Context } from '../topology/topology.js';
import { isOwnErrorStatus } from './by-callee.js';
import type { Explainer, Graph } from './graph.js';
import {
  beganTogether,
  findFailingTarget,
  isReportedAbsent,
  listErrorsOfHandler,
  type Reason,
  REASONS,
} from './loss-reasons.js';

/** Each of these handles the losses of its form that have no reason. Other forms are left to their own service. */
const WITHOUT_REASON: Partial<Record<Form, Explainer>> = {
  failed: blameTargets,
  absent: blameEntry,
  // Dead letters say more than the errors of their handler: they also say where the records are now.
  'dead-letters': (graph) => {
    for (const dead of graph.symptoms.filter((symptom) => symptom.form === 'dead-letters'))
      for (const error of listErrorsOfHandler(dead, graph).filter(graph.isUnlinked))
        graph.link(error, [dead], 'same-work');
  },
};

/** Returns the explainer for these forms. A later form or reason may use the links of an earlier one. */
export const explainLosses =
  (...forms: Form[]): Explainer =>
  (graph, context) => {
    for (const form of forms) {
      for (const [basis, find] of REASONS[form] as readonly Reason[])
        for (const loss of graph.listUnlinked(form)) {
          const reasons = loss.form === 'failed' && !loss.isGradual ? [] : find(loss, graph, context);
          // A link to one of its own effects would close a circle.
          const effects = reasons.length > 0 ? graph.collectExplained([loss]).add(loss) : undefined;
          graph.link(
            loss,
            reasons.filter((reason) => !effects?.has(reason)),
            basis,
          );
        }
      WITHOUT_REASON[form]?.(graph, context);
    }
  };

/** Blames gradual failures on the target of their calls, if that target shows no trouble itself. */
function blameTargets(graph: Graph, context: Context): void {
  const unexplained = graph
    .listUnlinked('failed')
    .filter((work) => work.isGradual && [work, ...graph.collectExplained([work])].some(({ isMaterial }) => isMaterial));
  for (const [target, symptoms] of Map.groupBy(unexplained, (work) => findFailingTarget(work, context))) {
    if (target === undefined || target.isExternal) continue;
    // The cause is unknown if the called service reports no such failures itself, because something in between may
    // fail the calls. A service without an agent is blamed for its error statuses all the same.
    const callee = context.topology.findServiceByKey(target.key);
    const failure = findCommonestFailure(target.calls.filter(({ failures }) => failures));
    const isUnknown = callee !== undefined && !isOwnErrorStatus(failure, callee, context);
    graph.blame({ kind: 'rise', key: target.key, symptoms, target, isUnknown }, 'same-work');
  }
}

/** Public services that lose their traffic together get one cause, because the fault probably lies in front of them all. */
function blameEntry(graph: Graph, context: Context): void {
  // The cause takes the key of the service whose lost traffic is already reported, or else of the busiest service.
  const rank = ({ key, share }: AbsentSymptom): number => share + (isReportedAbsent(key, context) ? 1 : 0);
  const entries = graph
    .listUnlinked('absent')
    .filter(({ isEntry }) => isEntry)
    .sort((a, b) => rank(b) - rank(a));
  for (const first of entries) {
    if (!first.isMaterial || !graph.isUnlinked(first)) continue;
    const symptoms = entries.filter((entry) => graph.isUnlinked(entry) && beganTogether(first, entry));
    const { key, service } = symptoms[0] ?? first;
    // Requests that hang unseen look like requests that never arrive.
    const isUnknown = symptoms.every((entry) => isAnyBlindTo(entry.service.expected, ['unfinished'], context.facts));
    graph.blame({ kind: 'absent', key, service, symptoms, isUnknown }, 'inferred');
  }
}
