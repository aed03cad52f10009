/** Blames Muster for what it withholds, and links the symptoms that follow from that, so that no service is blamed. */
import { findCommonestFailure } from '@muster/reports';
import { isSilencedBy, REFUSED_KEY, SHEDDING_KEY } from '../symptoms/of-withheld.js';
import { filterByKind, isOf, type ShedSymptom, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Graph } from './graph.js';

/** The statuses with which a gateway fails a request itself. */
const SHED_STATUSES: ReadonlySet<string | undefined> = new Set(['500', '502', '503']);

export function explainByExclusion(graph: Graph): void {
  for (const symptom of graph.listUnlinked('kept-out')) {
    graph.blame({ kind: 'withheld', key: symptom.key, symptoms: [symptom] }, 'own');
    linkLackOfMembers(symptom, graph);
  }
}

export function explainByRefusedJoins(graph: Graph, { facts }: Context): void {
  const lockedOut = graph.listUnlinked('locked-out');
  const limit = filterByKind('full', graph.symptoms).filter((full) => full.limit.name === 'members');
  for (const symptom of lockedOut) {
    if (symptom.by === 'limit') graph.link(symptom, limit, 'consequence');
    linkLackOfMembers(symptom, graph);
  }
  const turnedAway = graph.listUnlinked('turned-away');
  for (const lost of graph.listUnlinked('member'))
    if (isSilencedBy(turnedAway[0], lost.member, facts)) graph.link(lost, turnedAway, 'consequence');
  const symptoms = [...turnedAway, ...lockedOut.filter(({ by }) => by === 'token')];
  if (symptoms.length > 0) graph.blame({ kind: 'withheld', key: REFUSED_KEY, symptoms }, 'own');
}

/** A crash keeps its own cause, because the error with which a process ended is no doing of Muster. */
function linkLackOfMembers(origin: Symptom, graph: Graph): void {
  const own = graph.listSymptomsAt(origin.key);
  const hasCrashed = own.some(({ kind }) => kind === 'crash');
  const isLack = (symptom: Symptom): boolean =>
    isOf(symptom, 'shortage', 'unconsumed', 'absent', 'unused') || (symptom.kind === 'member' && !hasCrashed);
  const calls = graph.listUnlinked('calls').filter(({ target }) => target.key === origin.key);
  for (const symptom of own.filter(isLack).filter(graph.isUnlinked)) graph.link(symptom, [origin], 'consequence');
  for (const symptom of calls) graph.link(symptom, [origin], 'call');
}

export function explainByShedding(graph: Graph): void {
  const all = graph.listUnlinked('shed');
  for (const shed of all) linkRefusedRequests(shed, graph);
  const symptoms = all.filter(({ isOwnLimit }) => isOwnLimit);
  if (symptoms.length > 0) graph.blame({ kind: 'withheld', key: SHEDDING_KEY, symptoms }, 'own');
  // A gateway that refuses on behalf of a service only passes on the trouble of that service, if it shows any.
  for (const shed of all.filter(graph.isUnlinked)) {
    const trouble = graph
      .listMaterialAt(shed.key)
      .filter((symptom) => isOf(symptom, 'failed', 'slow', 'member', 'client'));
    if (trouble.length > 0) graph.link(shed, trouble, 'consequence');
    else graph.blame({ kind: 'withheld', key: shed.key, symptoms: [shed] }, 'own');
  }
}

/** Callers know a gateway by its address, so their failing calls lead to the gateway, or to the service behind it. */
function linkRefusedRequests(shed: ShedSymptom, graph: Graph): void {
  const gateways = new Set(shed.refusals.map(({ by }) => by.service));
  const isRefused = (symptom: Symptom): boolean => {
    if (symptom.form === 'failed')
      return gateways.has(symptom.service.name) && SHED_STATUSES.has(symptom.failures.code);
    if (symptom.kind !== 'calls') return symptom.key === shed.key && isOf(symptom, 'absent', 'unused');
    const { target, calls } = symptom;
    // A service that fails requests itself explains the errors of its callers better.
    const isToService = target.key === shed.key && filterByKind('failed', graph.listMaterialAt(shed.key)).length === 0;
    return (isToService || gateways.has(target.service ?? '')) && SHED_STATUSES.has(findCommonestFailure(calls)?.code);
  };
  for (const symptom of graph.symptoms.filter(graph.isUnlinked).filter(isRefused)) graph.link(symptom, [shed], 'call');
}
