/** What nothing else explains stays with its service. */
import { FAILURES_MIN } from '@muster/reports';
import { failedOf } from '../symptoms/of-work.js';
import { only, type Symptom, type WorkSymptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Cause } from './cause.js';
import { type Explainer, type Graph, isCause } from './graph.js';
import { workCauseOf } from './own-work.js';

/** These say where to look, and are never a cause themselves. */
const isPointer = (one: Symptom): boolean =>
  ['calls', 'dependency', 'slow'].includes(one.kind) || (one.kind === 'group' && one.condition === 'lags');

const kindOf = (one: Symptom): string =>
  one.kind !== 'member' ? one.kind : one.condition === 'down' || one.condition === 'suspect' ? 'lost' : one.condition;

export const byOwnFault: Explainer = (graph, context) => {
  const candidates = graph.symptoms.filter(
    (one) => !isPointer(one) && (one.isMaterial || (graph.isUnlinked(one) && graph.into(one).length > 0)),
  );
  const explained = graph.symptomsOf([...graph.causes, ...candidates]);
  const rest = candidates.filter((one) => !explained.has(one) && !isLeftOver(one, graph, context));
  // A route that fails for a known cause also has its ordinary errors.
  const routeOf = ({ key, route }: WorkSymptom): string => `${key} ${route}`;
  const known = new Set(
    only('work', [...explained])
      .filter((one) => one.isMaterial)
      .map(routeOf),
  );
  const few = new Set<Symptom>(
    [...Map.groupBy(only('work', rest), routeOf)].flatMap(([route, own]) =>
      known.has(route) && failedOf(own) < FAILURES_MIN ? own : [],
    ),
  );
  const ends = rest.filter((one) => !few.has(one));
  for (const [key, own] of Map.groupBy(ends, (one) => one.key))
    for (const cause of causesOf(key, own, graph, context)) graph.blame(cause, 'own');
};

/** What remains of a failure is no new one. A member that is still down when the others recover is. */
function isLeftOver(symptom: Symptom, graph: Graph, { past, topology }: Context): boolean {
  const { by } = past.harmed.get(symptom.key) ?? {};
  if (by === undefined) return false;
  if (symptom.kind === 'work' && graph.isUnlinked(symptom)) {
    // Its calls are well again and it has succeeded since, but its window still holds the failures.
    const { via, streak } = symptom.failures;
    if (via && streak === 0 && topology.targetAt(via, symptom.service)?.key === by) return true;
  }
  if (symptom.kind === 'work' || graph.isUnlinked(symptom)) return symptom.isLeftOver === true;
  const isDown = symptom.kind === 'member' && symptom.member.status === 'DOWN';
  return !isDown || past.problems.some(({ key, kind }) => key === by && kind !== 'back');
}

function causesOf(key: string, own: readonly Symptom[], graph: Graph, context: Context): Cause[] {
  const [version] = only('version', own);
  const ofVersion = only('work', own).filter(({ member }) => version?.members.includes(member));
  // The other members of a service with a bad version still have their ordinary errors.
  const ofOthers = only('work', own).filter((work) => !ofVersion.includes(work));
  const areOthersWell =
    version !== undefined && failedOf(ofOthers) < FAILURES_MIN && !ofOthers.some(({ isStuck }) => isStuck);
  const rest = own.filter((symptom) => symptom.kind !== 'work' || (ofOthers.includes(symptom) && !areOthersWell));
  return [...Map.groupBy(rest, kindOf)].map(([kind, all]) => {
    const symptoms = all.some(({ isMaterial }) => isMaterial) ? all.filter(({ isMaterial }) => isMaterial) : all;
    const service = context.topology.serviceAt(key);
    if (kind === 'work' && service) return workCauseOf(service, only('work', symptoms), graph, context);
    // What they are linked to leads to no cause.
    const isUnknown = !symptoms.some(graph.isUnlinked);
    // Each of the remaining kinds of cause is named after its symptoms.
    const more = kind === 'version' && { version, symptoms: [...symptoms, ...ofVersion] };
    return { kind, key, service, symptoms, isUnknown, ...more } as Cause;
  });
}

/** Services that blame each other have no end to their chain. Their problem keeps the key that it has. */
export const byCycle: Explainer = (graph, context) => {
  let explained = graph.symptomsOf(graph.causes);
  for (const start of graph.symptoms.filter((one) => one.isMaterial && one.kind !== 'slow')) {
    const cycle = explained.has(start) ? [] : cycleFrom(start, graph);
    const own = only('calls', cycle).length > 1 ? cycle : cycle.filter((one) => !isPointer(one));
    const keys = own.map(({ key }) => key).sort();
    const key = keys.find((one) => context.past.open.has(one)) ?? keys[0];
    if (key === undefined) continue;
    const symptoms = only('calls', cycle);
    // Checks and last words may name each other too. Then one of the services stands for all.
    const causes: Cause[] =
      symptoms.length > 1
        ? [{ kind: 'cycle', key, symptoms, isUnknown: true }]
        : causesOf(
            key,
            own.filter((one) => one.key === key),
            graph,
            context,
          );
    for (const cause of causes) graph.blame(cause, 'own');
    explained = graph.symptomsOf(graph.causes);
  }
};

/** Empty if the chain of first links ends. */
function cycleFrom(start: Symptom, graph: Graph): Symptom[] {
  const path = [start];
  for (let next = graph.from(start)[0]?.to; next && !isCause(next); next = graph.from(next)[0]?.to) {
    if (path.includes(next)) return path.slice(path.indexOf(next));
    path.push(next);
  }
  return [];
}
