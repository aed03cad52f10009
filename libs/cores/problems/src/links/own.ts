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
  ['calls', 'dependency', 'slow'].includes(one.kind) ||
  (one.kind === 'group' && ['lags', 'unfed'].includes(one.condition));

const kindOf = (one: Symptom): string =>
  one.kind !== 'member' ? one.kind : one.condition === 'down' || one.condition === 'suspect' ? 'lost' : one.condition;

export const byOwnFault: Explainer = (graph, context) => {
  const candidates = graph.symptoms.filter(
    (one) => !isPointer(one) && (one.isMaterial || (graph.isUnlinked(one) && graph.into(one).length > 0)),
  );
  const explained = graph.symptomsOf([...graph.causes, ...candidates]);
  // What remains of a failure is no new one.
  const isLeftOver = (one: Symptom): boolean =>
    context.past.harmed.has(one.key) && (one.isLeftOver === true || (one.kind !== 'work' && !graph.isUnlinked(one)));
  const rest = candidates.filter((one) => !explained.has(one) && !isLeftOver(one));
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

function causesOf(key: string, own: readonly Symptom[], graph: Graph, context: Context): Cause[] {
  const [version] = only('version', own);
  const ofVersion = only('work', own).filter(({ member }) => version?.members.includes(member));
  const rest = own.filter((one) => one.kind !== 'work' || !ofVersion.includes(one));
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

/** Services that fail to call each other have no end to their chain. Their problem keeps the key that it has. */
export const byCycle: Explainer = (graph, { past }) => {
  let explained = graph.symptomsOf(graph.causes);
  for (const start of graph.symptoms.filter((one) => one.isMaterial && one.kind !== 'slow')) {
    const symptoms = explained.has(start) ? [] : only('calls', cycleFrom(start, graph));
    const keys = symptoms.map(({ key }) => key).sort();
    const key = keys.find((one) => past.open.has(one)) ?? keys[0];
    if (key === undefined) continue;
    graph.blame({ kind: 'cycle', key, symptoms, isUnknown: true }, 'call');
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
