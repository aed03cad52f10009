/** Members of several services that fail together: on one host, in one zone, or at one check. */
import { MINOR_SHARE, sumOf, TOGETHER_MIN, TOGETHER_MS } from '@muster/reports';
import { earliest, latest, servicesOf, type Watched } from '../input/facts.js';
import { checkOf, isBack, lastWordsOf, mentionOfCheck } from '../input/prose.js';
import { membersOf, type Symptom } from '../symptoms/symptom.js';
import { TRAITS } from '../topology/members.js';
import type { Topology } from '../topology/topology.js';
import type { Explainer, Graph } from './graph.js';

export const troubledSinceOf = ({ failing, status, changedAtUnixMs }: Watched): number[] =>
  status === 'HEALTHY' && failing === undefined ? [] : [failing?.sinceUnixMs ?? changedAtUnixMs];

/** A process that has said why it ended did not lose its host. */
export const isLostSilently = (member: Watched): boolean =>
  member.status === 'SUSPECT' || (member.status === 'DOWN' && lastWordsOf(member) === '');

function isTogether(members: readonly Watched[]): boolean {
  const times = members.flatMap(troubledSinceOf);
  return times.length === 0 || latest(times) - earliest(times) <= TOGETHER_MS;
}

/** The members that are lost or marked for no known reason, or that fail to call a dependency. */
function troubledIn(graph: Graph): Set<Watched> {
  const unwell = membersOf([
    ...graph.unlinked('member'),
    ...graph.unlinked('work').filter((one) => one.isMaterial),
  ]).filter((one) => isLostSilently(one) || isBack(one) || one.failing !== undefined);
  const failing = graph.unlinked('dependency').flatMap(({ target }) => target?.failing.map(({ from }) => from) ?? []);
  const callers = failing.filter(({ nodeId }) =>
    graph.callsOf(nodeId).some(({ symptom }) => graph.isUnlinked(symptom)),
  );
  return new Set([...unwell, ...callers]);
}

export const bySharedPlace: Explainer = (graph, { past, topology }) => {
  for (const trait of ['host', 'zone'] as const) {
    const troubled = troubledIn(graph);
    const byService = Map.groupBy(troubled, ({ service }) => service);
    let places: Map<string | undefined, Watched[]> | undefined;
    for (const [value, members] of Map.groupBy(troubled, TRAITS[trait])) {
      const [key, services] = [`${trait}/${value}`, servicesOf(members)];
      const isOpen = past.open.has(key);
      if (value === undefined || (!isOpen && services.length < 2)) continue;
      // Lost zones have their own rule.
      if (
        trait === 'zone' &&
        (members.every((one) => isLostSilently(one) || isBack(one)) || graph.causes.some((one) => one.key === key))
      )
        continue;
      places ??= Map.groupBy(
        topology.services.flatMap(({ expected }) => expected),
        TRAITS[trait],
      );
      const here = places.get(value) ?? [];
      const isBlamed = isOpen
        ? members.length > 1 || members.some(isBack)
        : isToBlame(members, here, byService, topology);
      if (!isBlamed) continue;
      const symptoms = symptomsAt(members, graph);
      graph.blame({ kind: 'place', key, trait, value, members, memberCount: here.length, symptoms }, 'shared-place');
    }
  }
};

/** Whether most members of the place fail, and the same services are well elsewhere. `troubled` is by service. */
function isToBlame(
  members: readonly Watched[],
  here: readonly Watched[],
  troubled: ReadonlyMap<string, readonly Watched[]>,
  topology: Topology,
): boolean {
  const isGone = members.length === here.length && members.every(isLostSilently);
  if ((members.length < TOGETHER_MIN && !isGone) || members.length <= here.length / 2 || !isTogether(members))
    return false;
  if (members.every((one) => one.status === 'SUSPECT' || isBack(one))) return false;
  const services = servicesOf(members);
  const all = sumOf(services, (name) => topology.service(name).expected.length);
  const elsewhere = all - here.filter(({ service }) => services.includes(service)).length;
  const failing = sumOf(
    services,
    (name) => (isGone ? troubled.get(name)?.filter(isLostSilently) : troubled.get(name))?.length,
  );
  return elsewhere >= (isGone ? 1 : 2) && failing - members.length <= MINOR_SHARE * elsewhere;
}

/** Their own, and the calls that fail only there. */
function symptomsAt(members: readonly Watched[], graph: Graph): Symptom[] {
  const nodeIds = new Set(members.map(({ nodeId }) => nodeId));
  const calls = [...nodeIds]
    .flatMap((nodeId) => graph.callsOf(nodeId).map(({ symptom }) => symptom))
    .filter(({ calls: all, target, isFailing }) =>
      all.every((one) => nodeIds.has(one.from.nodeId) || (isFailing && !target.failing.includes(one))),
    );
  return [...[...nodeIds].flatMap((nodeId) => graph.ofMember(nodeId)), ...new Set(calls)].filter(graph.isUnlinked);
}

/** Checks with the same name are unrelated if they give different addresses or errors, or if coordinators run them. */
export const bySharedCheck: Explainer = (graph, { past }) => {
  for (const [check, symptoms] of Map.groupBy(graph.unlinked('member'), ({ member }) => checkOf(member))) {
    const key = `check/${check}`;
    const members = check === undefined ? [] : membersOf(symptoms);
    const started = members.filter(({ status, checked }) => status !== 'JOINING' && checked === undefined);
    if (check === undefined || servicesOf(started).length < 2) continue;
    const places = new Set(members.flatMap((one) => mentionOfCheck(one).place ?? []));
    const errors = Map.groupBy(started, (one) => mentionOfCheck(one).fingerprint);
    const isAlike = places.size <= 1 && [...errors.values()].some((some) => servicesOf(some).length > 1);
    if (past.open.has(key) || (isAlike && isTogether(started)))
      graph.blame({ kind: 'check', key, check, symptoms }, 'shared-place');
  }
};
