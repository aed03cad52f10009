/** Within one service, links what merely follows from another of its symptoms. */
import { isDefect } from '../input/errors.js';
import type { Condition, Symptom } from '../symptoms/symptom.js';
import type { Explainer, Graph } from './graph.js';

const has = (one: Symptom, ...conditions: Condition[]): boolean =>
  one.kind === 'member' && conditions.includes(one.condition);
const isLoss = (one: Symptom): boolean => one.kind === 'crash' || has(one, 'down', 'damped', 'stalls');
/** It says only that a member is slow, runs badly or may be gone. */
const isVague = (one: Symptom): boolean =>
  one.kind === 'member' &&
  (has(one, 'weak', 'suspect') || (has(one, 'marked') && one.member.failing?.cause === 'slow'));

export const byConsequence: Explainer = (graph) => {
  const { symptoms } = graph;
  const byKey = Map.groupBy(
    symptoms.filter(({ isMaterial }) => isMaterial),
    ({ key }) => key,
  );
  for (const symptom of symptoms.filter(graph.isUnlinked))
    graph.link(symptom, [causeOf(symptom, byKey.get(symptom.key) ?? [], graph) ?? []].flat(), 'consequence');
};

/** `all`: the material symptoms of its service. */
function causeOf(symptom: Symptom, all: readonly Symptom[], graph: Graph): Symptom | undefined {
  if (symptom.kind === 'shortage')
    return (
      all.find((one) => isLoss(one) || has(one, 'marked', 'back')) ??
      graph.on(symptom.key).find((one) => one.kind === 'work' && one.isMaterial && one.member.failing)
    );
  if (!('member' in symptom)) return undefined;
  const { nodeId } = symptom.member;
  const same = graph.ofMember(nodeId).filter(({ isMaterial }) => isMaterial);
  const limit = same.find(({ kind }) => kind === 'limit');
  const state = same.find((one) => has(one, 'marked', 'damped', 'stalls') && !isVague(one));
  if (symptom.kind === 'limit') return same.find((one) => has(one, 'down', 'damped'));
  if (symptom.kind === 'client') return state;
  if (symptom.kind === 'work')
    return isDefect(symptom.failures) ? undefined : (state ?? all.find(({ kind }) => kind === 'client') ?? limit);
  if (symptom.kind !== 'member' || (has(symptom, 'marked', 'not-ready') && !isVague(symptom))) return undefined;
  const crash = all.find((one) => one.kind === 'crash' && one.crash.nodeId === nodeId);
  // With a nearly full heap, garbage collection stalls the process.
  if (isLoss(symptom)) return crash ?? (has(symptom, 'stalls') ? limit : undefined);
  return (
    crash ??
    all.find((one) =>
      isVague(symptom)
        ? !isVague(one) && !['calls', 'shortage', 'rise', 'external', 'absent'].includes(one.kind)
        : isLoss(one),
    )
  );
}
