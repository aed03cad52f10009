/** Explains caught errors, dead letters and dry topics by other trouble of the same service, so that one fault stays one problem. */
import {
  type CallsSymptom,
  type CaughtSymptom,
  type DrySymptom,
  filterByKind,
  isErrorOfHandler,
  type Symptom,
} from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { beganTogether, excludeCycles } from './by-outcomes.js';
import type { Graph } from './graph.js';

const failsForWork = ({ isFailing, calls }: CallsSymptom): boolean =>
  isFailing && calls.some(({ isBackground }) => !isBackground);

/** Returns the failing calls that the service makes for its work, if they began with the symptom or cost it writes. */
const findFailingCalls = (symptom: Symptom, graph: Graph): CallsSymptom[] =>
  filterByKind('calls', graph.listSymptomsAt(symptom.key)).filter(
    (calls) =>
      (failsForWork(calls) && beganTogether(symptom, calls)) ||
      graph.listDirectEffects(calls).some((effect) => effect.kind === 'caught' && beganTogether(symptom, effect)),
  );

export function explainCaughtErrors(graph: Graph, context: Context): void {
  for (const symptom of graph.listUnlinked('caught'))
    if (symptom.caught.counted.isCallFailure) graph.link(symptom, findFailedCall(symptom, graph), 'same-work');
  for (const symptom of graph.listUnlinked('caught').filter(({ isMaterial }) => isMaterial)) {
    const { counted, to } = symptom.caught;
    if (to !== undefined) graph.link(symptom, findFailuresBehindWrite(symptom, graph), 'inferred');
    // Before Node 24, an agent cannot tell that a logged error is about a call that has failed.
    else if (counted.via === undefined && counted.source !== 'file')
      graph.link(symptom, findFailingCalls(symptom, graph), 'inferred');
    if (graph.isUnlinked(symptom)) graph.link(symptom, findRejectingCallees(symptom, graph, context), 'inferred');
  }
}

/** An error reply is no failed call, but the caller that hides it behind a success catches it as an error. */
function findRejectingCallees(caught: CaughtSymptom, graph: Graph, { topology }: Context): Symptom[] {
  const rejections = filterByKind('rejected', graph.symptoms).filter(
    (rejection) => beganTogether(caught, rejection) && topology.listUsualCallers(rejection.service).has(caught.key),
  );
  return excludeCycles(caught, rejections, graph);
}

/** Returns the symptoms of the failed call that the work has caught, at the server or inside the process. */
function findFailedCall({ member, caught: { counted } }: CaughtSymptom, graph: Graph): Symptom[] {
  const clients = filterByKind('client', graph.listMemberSymptoms(member.nodeId)).filter(
    ({ to }) => to === counted.via,
  );
  if (clients.length > 0) return clients;
  return graph
    .listMemberCalls(member.nodeId)
    .flatMap(({ symptom, calls }) => (calls.to === counted.via ? symptom : []));
}

/**
 * Returns the failures or refusals to which a failing write probably leads. The write is then not lost unnoticed. None
 * are returned if some work is seen to end well after that write has failed.
 */
function findFailuresBehindWrite(write: CaughtSymptom, graph: Graph): Symptom[] {
  const inService = graph.listMaterialAt(write.key);
  const isSwallowed = filterByKind('caught', inService).some(
    ({ caught }) => caught.to === undefined && caught.counted.operation === write.caught.of,
  );
  if (isSwallowed) return [];
  return inService.filter((other) => ['work', 'rejected'].includes(other.kind) && beganTogether(write, other));
}

/**
 * Dead letters follow from whatever explains the errors of their handler. Without such a reason they are the cause
 * themselves, because they say the most: the handler, its error, and where the records are now.
 */
export function explainDeadLetters(graph: Graph): void {
  for (const dead of graph.listUnlinked('dead-letters')) {
    const ofHandler = graph.listSymptomsAt(dead.key).filter((symptom) => isErrorOfHandler(symptom, dead));
    const explained = ofHandler.filter((symptom) => !graph.isUnlinked(symptom));
    graph.link(dead, explained, 'same-work');
    // An agent leaves out an error that the report of a failing target has already.
    if (graph.isUnlinked(dead) && (dead.loss.counted?.isCallFailure ?? true))
      graph.link(dead, findFailingCalls(dead, graph), 'inferred');
    for (const symptom of ofHandler.filter(graph.isUnlinked)) graph.link(symptom, [dead], 'same-work');
  }
}

/** A service that catches a new error, or whose calls fail, has no result to send. */
export function explainDryTopics(graph: Graph): void {
  for (const dry of graph.listUnlinked('dry')) {
    const errors = findErrorsBehind(dry, graph);
    if (errors.length > 0) graph.link(dry, errors, 'consequence');
    else graph.link(dry, findFailingCalls(dry, graph), 'inferred');
  }
}

function findErrorsBehind(dry: DrySymptom, graph: Graph): Symptom[] {
  const inService = graph.listSymptomsAt(dry.key);
  return [...filterByKind('caught', inService), ...filterByKind('dead-letters', inService)].filter(
    (errors) => (errors.isMaterial || !graph.isUnlinked(errors)) && beganTogether(dry, errors),
  );
}
