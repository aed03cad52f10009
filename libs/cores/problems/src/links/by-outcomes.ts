/** Explains what only the usual outcomes show. Their figures cover more than the last seconds, so they follow the usual calls. */
import { type Calls, MANY_FAILURES, MINOR_SHARE, type Target, TOGETHER_MS } from '@muster/reports';
import { hasWaited, isOwnFault } from '../input/errors.js';
import { ABSENT_FAULT } from '../input/past.js';
import {
  type AbsentSymptom,
  ANY_ROUTE,
  only,
  type RiseSymptom,
  type Symptom,
  type WorkSymptom,
} from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Basis, Explainer, Graph } from './graph.js';

const FAILURES: readonly Symptom['kind'][] = ['dependency', 'work', 'version', 'rejected', 'crash'];

const beganTogether = (a: Symptom, b: Symptom): boolean => Math.abs(a.sinceUnixMs - b.sinceUnixMs) <= TOGETHER_MS;
const rateOf = ({ rise }: RiseSymptom): number => rise.failed / rise.ms;

/** Those to which a link closes no cycle. */
function beyond<T extends Symptom>(from: Symptom, all: readonly T[], graph: Graph): T[] {
  const upstream = graph.symptomsOf([from]).add(from);
  return all.filter((one) => !upstream.has(one));
}

/** Calls that are no longer made keep their streak, and explain no present refusal. */
const isMadeForWork = ({ isBackground, n, overdue }: Calls): boolean => !isBackground && (n > 0 || Boolean(overdue));

/** A service may pass on the refusals of another, or refuse everybody because it cannot look up who they are. */
export const byRejections: Explainer = (graph, { past, topology }) => {
  const all = graph.unlinked('rejected');
  for (const one of all) {
    const isAffectedBy = (key: string): boolean => past.harmed.get(one.key)?.by === key;
    const callees = all.filter(
      (other) =>
        other.key !== one.key && beganTogether(one, other) && topology.usualCallersOf(other.service).has(one.key),
    );
    const calls = only('calls', graph.on(one.key)).filter(
      (it) =>
        it.isFailing &&
        !it.target.isExternal &&
        it.calls.some(isMadeForWork) &&
        (beganTogether(one, it) || isAffectedBy(it.target.key)),
    );
    if (one.isMaterial || callees.length > 0) graph.link(one, beyond(one, [...callees, ...calls], graph), 'inferred');
  }
};

/** Follows the call on which the work mostly fails. The service or server at which the rises end is blamed. */
export const byRises: Explainer = (graph, { topology }) => {
  const targetOf = ({ failures, service }: RiseSymptom): Target | undefined =>
    failures.via && !isOwnFault(failures) && failures.class !== 'pool'
      ? topology.targetAt(failures.via, service)
      : undefined;
  const rises = new Set(graph.unlinked('rise').filter(({ isMaterial }) => isMaterial));
  for (const one of rises) {
    const [basis, next] = behind(one, targetOf(one), graph);
    graph.link(one, next, basis);
    // With little traffic, the last seconds often show the failing work and too few of its calls.
    const isPart = ({ route, failures, isLeftOver }: WorkSymptom): boolean =>
      route === ANY_ROUTE
        ? isLeftOver === true
        : basis !== 'consequence' && route === one.route && failures.via === one.failures.via;
    for (const work of only('work', graph.materialOn(one.key)).filter(isPart)) graph.link(work, [one], 'same-work');
    for (const further of only('rise', next)) rises.add(further);
  }
  // A caller's rise may count minutes later. Listed from the start, it is no news then.
  for (const one of graph.unlinked('rise').filter((it) => !rises.has(it)))
    graph.link(
      one,
      [...rises].filter(({ key }) => key === targetOf(one)?.key),
      'same-work',
    );
  const blamedOf = (one: RiseSymptom): Target | undefined => [targetOf(one)].find((target) => !target?.isExternal);
  for (const [key, symptoms] of Map.groupBy([...rises].filter(graph.isUnlinked), (one) => (blamedOf(one) ?? one).key)) {
    const target = symptoms.some((one) => one.key === key) ? undefined : symptoms.map(blamedOf)[0];
    // A service that reports nothing of the kind may not be the one that fails these calls.
    graph.blame(
      { kind: 'rise', key, symptoms, target, isUnknown: Boolean(target?.service) },
      target ? 'same-work' : 'own',
    );
  }
};

/** What the last seconds show of the same trouble comes first, because they say more about it. */
function behind(rise: RiseSymptom, target: Target | undefined, graph: Graph): [Basis, Symptom[]] {
  const { key, route, failures } = rise;
  const same = graph.on(key).filter((one) => {
    if (one.kind === 'calls') return one.isFailing && one.target === target;
    if (one.kind === 'work')
      return one.isMaterial && one.route === route && (target === undefined || hasWaited(failures));
    return one.kind === 'client' ? one.to === failures.via : one.kind === 'version';
  });
  if (same.length > 0) return ['consequence', same];
  if (target?.isExternal) return ['same-work', only('external', graph.on(key))];
  const there = graph
    .on(target?.key ?? '')
    .filter((one) =>
      one.kind === 'rise' ? rateOf(one) >= MINOR_SHARE * rateOf(rise) : one.isMaterial && FAILURES.includes(one.kind),
    );
  return ['same-work', beyond(rise, there, graph)];
}

/** Entries that lose their requests together have one cause in front of them, and so have all services that they call. */
export const byEntry: Explainer = (graph, context) => {
  const all = graph.unlinked('absent');
  for (const one of all) {
    const callers = all.filter(({ key }) => context.topology.usualCallersOf(one.service).has(key));
    if (one.isEntry) graph.link(one, outagesBefore(one, graph, context).slice(0, 1), 'inferred');
    else graph.link(one, beyond(one, callers, graph), 'call');
  }
  const rankOf = ({ key, share }: AbsentSymptom): number => share + Number(isToldAbsent(key, context));
  const entries = all.filter(({ isEntry }) => isEntry).sort((a, b) => rankOf(b) - rankOf(a));
  for (const first of entries) {
    if (!first.isMaterial || !graph.isUnlinked(first)) continue;
    const symptoms = entries.filter((one) => graph.isUnlinked(one) && beganTogether(first, one));
    const { key, service } = symptoms[0] ?? first;
    graph.blame({ kind: 'absent', key, service, symptoms }, 'inferred');
  }
};

const isToldAbsent = (key: string, { past }: Context): boolean =>
  past.problems.some((one) => one.key === key && one.fault === ABSENT_FAULT);

/** Users get no further than a service that is down, also where no call leads from there to this one. */
function outagesBefore(absent: AbsentSymptom, graph: Graph, context: Context): Symptom[] {
  if (isToldAbsent(absent.key, context)) return [];
  const isOutage = (one: Symptom): boolean =>
    one.kind === 'rejected' ||
    (one.kind === 'work' && one.failures.failed > one.n / 2 && one.failures.failed >= MANY_FAILURES.from.count) ||
    ((one.kind === 'member' || one.kind === 'crash') && one.service.servingCount === 0);
  return graph.symptoms.filter((one) => one.isMaterial && isOutage(one) && beganTogether(absent, one));
}
