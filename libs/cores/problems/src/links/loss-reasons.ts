/** Says for each form of loss which other trouble explains it. The first reason that is found counts. */
import { type Form, MANY_FAILURES, MINOR_SHARE, type Target, TOGETHER_MS } from '@muster/reports';
import { isOwnFault } from '../input/errors.js';
import { ABSENT_FAULT } from '../input/fault.js';
import { computeLostRate, isErrorOfHandler, type LossSymptom, type WorkSymptom } from '../symptoms/loss.js';
import { type CallsSymptom, filterByKind, isOf, type Symptom, type SymptomOf } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Basis, Graph } from './graph.js';

export type Reason<Loss = LossSymptom> = readonly [
  Basis,
  (loss: Loss, graph: Graph, context: Context) => readonly Symptom[],
];

export const REASONS: { readonly [Named in Form]: readonly Reason<SymptomOf<Named>>[] } = {
  // The failures of the last seconds are linked to their calls by `by-calls.ts`, so these are for gradual ones.
  failed: [
    ['consequence', findSameFailures],
    ['same-work', findTroubleAtTarget],
  ],
  // A service may pass on the refusals of another, or may refuse all users because the lookup of their sessions fails.
  rejected: [
    [
      'inferred',
      (loss, graph, context) => {
        const callees = findRejectingCallees(loss, graph, context);
        return loss.isMaterial || callees.length > 0 ? [...callees, ...findNeededCalls(loss, graph, context)] : [];
      },
    ],
  ],
  caught: [
    ['same-work', findCaughtCall],
    ['inferred', findReasonsForCaught],
    // An error reply is no failed call, but the caller that hides it behind a success catches it as an error.
    ['inferred', (loss, graph, context) => (loss.isMaterial ? findRejectingCallees(loss, graph, context) : [])],
  ],
  'dead-letters': [
    ['same-work', (dead, graph) => listErrorsOfHandler(dead, graph).filter((error) => !graph.isUnlinked(error))],
    // An agent leaves out an error that the report of a failing target has already.
    ['inferred', (dead, graph) => ((dead.loss.counted?.isCallFailure ?? true) ? findFailingCalls(dead, graph) : [])],
  ],
  // A service that catches a new error, or whose calls fail, has no result to send.
  dry: [
    ['consequence', findErrorsBehind],
    ['inferred', findFailingCalls],
  ],
  unused: [['inferred', findEarlierStep]],
  absent: [
    ['inferred', findOutageInFront],
    [
      'call',
      ({ isEntry, service }, graph, { topology }) =>
        filterByKind('absent', graph.symptoms).filter(
          ({ key }) => !isEntry && topology.listUsualCallers(service).has(key),
        ),
    ],
  ],
};

export const beganTogether = (a: Symptom, b: Symptom): boolean =>
  Math.abs(a.sinceUnixMs - b.sinceUnixMs) <= TOGETHER_MS;

export const isReportedAbsent = (key: string, { past }: Context): boolean =>
  past.problems.some((problem) => problem.key === key && problem.fault === ABSENT_FAULT);

export const listErrorsOfHandler = (dead: SymptomOf<'dead-letters'>, graph: Graph): LossSymptom[] =>
  filterByKind('loss', graph.listSymptomsAt(dead.key)).filter((loss) => isErrorOfHandler(loss, dead));

/** Returns the target of the call on which the route mostly fails, unless the failure is the service's own fault. */
export function findFailingTarget(
  { failures, service }: WorkSymptom,
  { topology }: Pick<Context, 'topology'>,
): Target | undefined {
  if (!failures.via || isOwnFault(failures) || failures.class === 'pool') return undefined;
  return topology.findTargetByUrl(failures.via, service);
}

/** Returns the symptoms of the same service that show the same trouble with more detail. */
function findSameFailures(work: WorkSymptom, graph: Graph, context: Context): Symptom[] {
  const target = findFailingTarget(work, context);
  return graph.listSymptomsAt(work.key).filter((symptom) => {
    if (symptom.kind === 'calls') return symptom.isFailing && symptom.target === target;
    if (symptom.kind === 'client') return symptom.to === work.failures.via;
    return symptom.kind === 'external' ? target?.isExternal === true : symptom.kind === 'version';
  });
}

/** A loss that is not yet enough for a problem is linked too, or its service would cause a second message minutes later. */
function findTroubleAtTarget(work: WorkSymptom, graph: Graph, context: Context): Symptom[] {
  return graph.listSymptomsAt(findFailingTarget(work, context)?.key ?? '').filter((symptom) => {
    if (symptom.form === 'failed' && symptom.isGradual)
      return computeLostRate(symptom.loss) >= MINOR_SHARE * computeLostRate(work.loss);
    return (
      work.isMaterial && symptom.isMaterial && isOf(symptom, 'dependency', 'failed', 'rejected', 'version', 'crash')
    );
  });
}

function findRejectingCallees(loss: LossSymptom, graph: Graph, { topology }: Context): Symptom[] {
  // Usual calls are known by their addresses, so only the present calls show whose handlers get a service's messages.
  const isCalled = ({ key, service }: LossSymptom): boolean =>
    topology.listUsualCallers(service).has(loss.key) ||
    topology.targets.some(
      (target) => target.key === key && target.calls.some(({ from }) => from.service === loss.service.name),
    );
  return filterByKind('rejected', graph.symptoms).filter(
    (other) => other.key !== loss.key && beganTogether(loss, other) && isCalled(other),
  );
}

/** Returns the failing calls that requests are making now. Calls that have stopped keep their streak, but explain nothing. */
function findNeededCalls(loss: LossSymptom, graph: Graph, { past }: Context): CallsSymptom[] {
  return filterByKind('calls', graph.listSymptomsAt(loss.key)).filter((calls) => {
    const isMade = calls.calls.some(({ isBackground, n, overdue }) => !isBackground && (n > 0 || Boolean(overdue)));
    const isRelated = beganTogether(loss, calls) || past.harmed.get(loss.key)?.by === calls.target.key;
    // The error behind the refusals may name the call, which is rare work's only evidence between its pieces.
    const { isCallFailure, via } = (loss.form === 'rejected' ? loss.counted : undefined) ?? {};
    const isNamed = isCallFailure === true && calls.calls.some(({ to }) => to === via);
    return calls.isFailing && !calls.target.isExternal && (isNamed || (isMade && isRelated));
  });
}

/** Returns the failing calls that the service makes for its work, if they began with the loss or cost it writes. */
function findFailingCalls(loss: LossSymptom, graph: Graph): CallsSymptom[] {
  return filterByKind('calls', graph.listSymptomsAt(loss.key)).filter(
    (calls) =>
      (calls.isFailing && calls.calls.some(({ isBackground }) => !isBackground) && beganTogether(loss, calls)) ||
      graph.listDirectEffects(calls).some((effect) => effect.form === 'caught' && beganTogether(loss, effect)),
  );
}

/** Returns the symptoms of the failed call that the work has caught, at the server or inside the process. */
function findCaughtCall({ member, caught: { counted } }: SymptomOf<'caught'>, graph: Graph): Symptom[] {
  if (!counted.isCallFailure) return [];
  const clients = filterByKind('client', graph.listMemberSymptoms(member.nodeId)).filter(
    ({ to }) => to === counted.via,
  );
  if (clients.length > 0) return clients;
  return graph
    .listMemberCalls(member.nodeId)
    .flatMap(({ symptom, calls }) => (calls.to === counted.via ? symptom : []));
}

/** A failing write probably leads to the failures or refusals of its service, unless work is seen to swallow its error. */
function findReasonsForCaught(loss: SymptomOf<'caught'>, graph: Graph): Symptom[] {
  const { counted, to, of } = loss.caught;
  if (!loss.isMaterial) return [];
  // Before Node 24, an agent cannot tell that a logged error is about a call that has failed.
  if (to === undefined)
    return counted.via === undefined && counted.source !== 'file' ? findFailingCalls(loss, graph) : [];
  const inService = graph.listMaterialAt(loss.key);
  const isSwallowed = filterByKind('caught', inService).some(
    ({ caught }) => caught.to === undefined && caught.counted.operation === of,
  );
  return isSwallowed
    ? []
    : inService.filter((other) => isOf(other, 'failed', 'rejected') && beganTogether(loss, other));
}

function findErrorsBehind(dry: LossSymptom, graph: Graph): Symptom[] {
  return graph
    .listSymptomsAt(dry.key)
    .filter((errors) => isOf(errors, 'caught', 'dead-letters') && beganTogether(dry, errors))
    .filter((errors) => errors.isMaterial || !graph.isUnlinked(errors));
}

function stopsUsers(symptom: Symptom): boolean {
  if (symptom.form === 'failed')
    return symptom.failures.failed > symptom.n / 2 && symptom.failures.failed >= MANY_FAILURES.count;
  if (symptom.kind === 'member' || symptom.kind === 'crash') return symptom.service.servingCount === 0;
  return symptom.form === 'rejected' && symptom.loss.share > 1 / 2;
}

/** The broken service need not call the public one, because users who are stopped by one service never reach the next. */
function findOutageInFront(absence: SymptomOf<'absent'>, graph: Graph, context: Context): Symptom[] {
  if (!absence.isEntry || isReportedAbsent(absence.key, context)) return [];
  const isOutage = (symptom: Symptom): boolean =>
    symptom.isMaterial && stopsUsers(symptom) && beganTogether(absence, symptom);
  return graph.symptoms.filter(isOutage).slice(0, 1);
}

/**
 * The work of an unused route comes from an earlier step, which other trouble has probably stopped. That in the service
 * itself is tried first, then that of its callers, and then whatever stops users or holds up messages anywhere.
 */
function findEarlierStep(unused: LossSymptom, graph: Graph, { topology, past }: Context): Symptom[] {
  const callers = topology.listUsualCallers(unused.service);
  const effects = graph.collectExplained([unused]).add(unused);
  // The onset of a symptom can move while its problem lasts, so a problem that explains the route keeps doing so.
  const isRelated = (symptom: Symptom): boolean =>
    beganTogether(unused, symptom) ||
    symptom.key === past.harmed.get(unused.key)?.by ||
    (symptom.key === unused.key && past.open.has(unused.key) && symptom.sinceUnixMs < unused.sinceUnixMs);
  const candidates = graph.symptoms.filter(
    (symptom) => symptom.isMaterial && !effects.has(symptom) && isRelated(symptom),
  );
  return [
    ...candidates.filter(({ key, form }) => key === unused.key && form !== 'unused'),
    ...candidates.filter(({ key }) => key !== unused.key && callers.has(key)),
    ...candidates.filter(
      (symptom) =>
        stopsUsers(symptom) || isOf(symptom, 'absent', 'dry', 'dead-letters', 'group', 'unheld', 'unconsumed'),
    ),
  ].slice(0, 1);
}
