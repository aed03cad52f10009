/**
 * Gives a cause to the symptoms that nothing else explains. Such a symptom is blamed on its own service, group or job.
 * If links run in a circle, the services in the circle get one cause together.
 */
import { FAILURES_MIN } from '@muster/reports';
import { isAnyBlindTo, mayFailOnUnseenCall } from '../input/observation.js';
import { identifyRoute } from '../input/past.js';
import { countRouteFailures } from '../symptoms/of-work.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { isSlowness, filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Cause } from './cause.js';
import { type Graph, isCause } from './graph.js';
import { buildWorkCause } from './own-work.js';

/**
 * True for symptoms that only point to trouble elsewhere, such as failing calls. A service is never blamed for them.
 */
const isPointer = (symptom: Symptom): boolean =>
  symptom.kind === 'calls' || symptom.kind === 'dependency' || isSlowness(symptom);

/**
 * Returns the kind of cause that an unexplained symptom becomes. The cause is named after the symptom or its condition.
 */
function findCauseKind(symptom: Symptom): string {
  if (symptom.kind === 'loss') return symptom.form === 'failed' ? 'work' : symptom.form;
  if (symptom.kind !== 'member') return symptom.kind;
  return symptom.condition === 'down' || symptom.condition === 'suspect' ? 'lost' : symptom.condition;
}

export function explainByOwnFault(graph: Graph, context: Context): void {
  const isEndOfChain = (symptom: Symptom): boolean =>
    graph.isUnlinked(symptom) && graph.listLinksInto(symptom).length > 0;
  const candidates = graph.symptoms.filter(
    (symptom) => !isPointer(symptom) && (symptom.isMaterial || isEndOfChain(symptom)),
  );
  const explained = graph.collectExplained([...graph.causes, ...candidates]);
  const unexplained = candidates.filter((symptom) => !explained.has(symptom) && !isLeftOver(symptom, graph, context));
  const ordinaryErrors = findOrdinaryErrors(unexplained, explained);
  const blamed = unexplained.filter((symptom) => !ordinaryErrors.has(symptom));
  for (const [key, symptoms] of Map.groupBy(blamed, (symptom) => symptom.key))
    for (const cause of buildOwnCauses(key, symptoms, graph, context)) graph.blame(cause, 'own');
}

/**
 * Returns the unexplained symptoms of each route that mainly fails for a known cause, if they count only a few
 * failures. Those few are the route's ordinary errors, and must not become a second cause.
 */
function findOrdinaryErrors(unexplained: readonly Symptom[], explained: ReadonlySet<Symptom>): Set<Symptom> {
  const explainedWork = filterByKind('failed', [...explained]).filter(({ isMaterial }) => isMaterial);
  const explainedRoutes = new Set(explainedWork.map(identifyRoute));
  return new Set(
    [...Map.groupBy(filterByKind('failed', unexplained), identifyRoute)].flatMap(([route, work]) =>
      explainedRoutes.has(route) && countRouteFailures(work) < FAILURES_MIN ? work : [],
    ),
  );
}

/** True if the symptom only remains from a problem that has recently harmed its service, and so is not a new fault. */
function isLeftOver(symptom: Symptom, graph: Graph, { past, topology }: Context): boolean {
  // Trouble that has stopped is blamed only if others still suffer from it, as when a mark keeps requests from a member.
  if (symptom.hasEnded && graph.listLinksInto(symptom).length === 0) return true;
  const harmingKey = past.harmed.get(symptom.key)?.by;
  if (harmingKey === undefined) return false;
  if (symptom.form === 'failed' && graph.isUnlinked(symptom)) {
    // A route's failures are left over if they occurred on calls to the party that the problem blames, and the route
    // has succeeded since. The old failures stay in the route's figures for a few more seconds.
    const { via, streak } = symptom.failures;
    if (via && streak === 0 && topology.findTargetByUrl(via, symptom.service)?.key === harmingKey) return true;
  }
  if (symptom.form === 'failed' || graph.isUnlinked(symptom)) return symptom.isLeftOver === true;
  // A member that is still down after the cause has ended is a new fault, because the member should have recovered too.
  const isDown = symptom.kind === 'member' && symptom.member.status === 'DOWN';
  return !isDown || past.problems.some(({ key, kind }) => key === harmingKey && kind !== 'back');
}

/**
 * Builds one cause for each kind of symptom that a service, group or job has. The cause for a failing version also
 * includes the failing routes of the members that run this version.
 */
function buildOwnCauses(key: string, ownSymptoms: readonly Symptom[], graph: Graph, context: Context): Cause[] {
  const [version] = filterByKind('version', ownSymptoms);
  const work = filterByKind('failed', ownSymptoms);
  const versionWork = work.filter(({ member }) => version?.members.includes(member));
  const otherWork = work.filter((symptom) => !versionWork.includes(symptom));
  // Beside a failing version, a few failures on members of other versions are ordinary errors, and get no cause.
  const areOthersWell =
    version !== undefined && countRouteFailures(otherWork) < FAILURES_MIN && !otherWork.some(({ isStuck }) => isStuck);
  const remaining = ownSymptoms.filter(
    (symptom) => symptom.form !== 'failed' || (otherWork.includes(symptom) && !areOthersWell),
  );
  return [...Map.groupBy(remaining, findCauseKind)].map(([kind, sameKind]) => {
    const material = sameKind.filter(({ isMaterial }) => isMaterial);
    const symptoms = material.length > 0 ? material : sameKind;
    const service = context.topology.findServiceByKey(key);
    if (kind === 'work' && service) return buildWorkCause(service, filterByKind('failed', symptoms), graph, context);
    // The cause counts as unknown if all its symptoms are already linked to something else. The links suggest that the
    // fault lies elsewhere, but they have led to no cause.
    const isAllLinked = !symptoms.some(graph.isUnlinked);
    // A new version is not proven to be at fault if its requests may fail on calls that it does not see.
    const isUnplaced = ({ failures, member }: WorkSymptom): boolean =>
      mayFailOnUnseenCall(failures, [member], context.facts);
    const isVersionInDoubt =
      versionWork.length > 0
        ? versionWork.every(isUnplaced)
        : isAnyBlindTo(version?.members ?? [], ['calls'], context.facts);
    const isUnknown = isAllLinked || (kind === 'version' && isVersionInDoubt);
    const versionFields = kind === 'version' && { version, symptoms: [...symptoms, ...versionWork] };
    return { kind, key, service, symptoms, isUnknown, ...versionFields } as Cause;
  });
}

/** Gives a cause to services that blame each other in a circle, because their chain of links has no end. */
export function explainByCycle(graph: Graph, context: Context): void {
  let explained = graph.collectExplained(graph.causes);
  for (const start of graph.symptoms.filter(({ isMaterial, kind }) => isMaterial && kind !== 'slow')) {
    if (explained.has(start)) continue;
    const causes = buildCycleCauses(findCycle(start, graph), graph, context);
    for (const cause of causes) graph.blame(cause, 'own');
    if (causes.length > 0) explained = graph.collectExplained(graph.causes);
  }
}

function buildCycleCauses(cycle: readonly Symptom[], graph: Graph, context: Context): Cause[] {
  const calls = filterByKind('calls', cycle);
  const isCycleOfCalls = calls.length > 1;
  const candidates = isCycleOfCalls ? cycle : cycle.filter((symptom) => !isPointer(symptom));
  // The cause goes to a service in the circle that already has an open problem, if there is one, so that the problem
  // does not move to another service.
  const keys = candidates.map(({ key }) => key).sort();
  const key = keys.find((candidate) => context.past.open.has(candidate)) ?? keys[0];
  if (key === undefined) return [];
  if (isCycleOfCalls) return [{ kind: 'cycle', key, symptoms: calls, isUnknown: true }];
  // If the errors of health checks or crashes name each other in a circle, one of the services is blamed for all.
  const blamed = candidates.filter((symptom) => symptom.key === key);
  return buildOwnCauses(key, blamed, graph, context);
}

/**
 * Follows the first link of each symptom, and returns the symptoms that form a circle. Returns none if the chain ends.
 */
function findCycle(start: Symptom, graph: Graph): Symptom[] {
  const path = [start];
  for (let next = graph.listLinksFrom(start)[0]?.to; next && !isCause(next); next = graph.listLinksFrom(next)[0]?.to) {
    if (path.includes(next)) return path.slice(path.indexOf(next));
    path.push(next);
  }
  return [];
}
