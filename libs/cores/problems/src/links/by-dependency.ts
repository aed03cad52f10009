/** Blames a server that is no member: it, the way to it, or the caller that has its address wrong. */
import {
  addressIn,
  classOf,
  CRASH_RECENT_MS,
  type NewAddress,
  productOf,
  replacedBy,
  servicesOf,
  stateOf,
  type Target,
  TOGETHER_MS,
  worstOf,
} from '@muster/reports';
import { BUS_KEY, earliest, nameIn } from '../input/facts.js';
import { type CallsSymptom, type DependencySymptom, only, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { evidenceAgainst } from './by-callee.js';
import { notableCalls } from './by-calls.js';
import { works } from './by-names.js';
import { isPoolerError } from './by-pooler.js';
import { blameVirtualHosts } from './by-virtual-hosts.js';
import type { AddressCause, ServerCause } from './cause.js';
import type { Explainer, Graph } from './graph.js';

/** With these classes of failure, a server has answered. */
const REACHED = new Set<string | undefined>(['auth', 'overload', 'remote']);

export const byDependency: Explainer = (graph, context) => {
  const byTarget = Map.groupBy(notableCalls(graph), ({ target }) => target.key);
  const servers = graph.unlinked('dependency').flatMap((symptom) => {
    const callers = byTarget.get(symptom.key) ?? [];
    for (const one of callers) graph.link(one, [symptom], 'call');
    if (!symptom.isMaterial || callers.some(({ isFailing }) => isFailing))
      return serverOf(symptom, callers, graph, context) ?? [];
    // All calls that fail there have another explanation.
    const explained = only('calls', graph.symptoms).filter((one) => one.isFailing && one.target === symptom.target);
    graph.link(symptom, explained, 'consequence');
    return [];
  });
  const rest = servers.filter((server) => {
    const causes = newAddressesOf(server, graph, context);
    for (const cause of causes) graph.blame(cause, 'call');
    return causes.length === 0;
  });
  const brokers = blameKafka(
    rest.filter((one) => productOfServer(one) === 'Kafka'),
    graph,
    context,
  );
  const joined = [...brokers, ...blameVirtualHosts(rest, graph, context)];
  for (const server of rest) if (!joined.includes(server)) graph.blame(server, 'call');
};

export const productOfServer = (cause: ServerCause): string =>
  productOf(cause.kind === 'dropped' ? cause.address : { scheme: cause.target.scheme, place: nameIn(cause.key) });

function serverOf(
  symptom: DependencySymptom,
  callers: readonly CallsSymptom[],
  graph: Graph,
  context: Context,
): ServerCause | undefined {
  const { key, target, url, isMaterial } = symptom;
  const common = { key, symptoms: [symptom] };
  const blaming = (failing: Target, weight?: number): ServerCause => ({
    kind: 'dependency',
    ...common,
    target: failing,
    weight,
    isPartial: stateOf(failing).isPartial,
    isUnknown: mayPassOn(failing, graph, context),
  });
  if (isMaterial && target !== undefined) {
    const names = new Set(callers.map(({ service }) => service.name));
    return blaming({ ...target, failing: target.failing.filter(({ from }) => names.has(from.service)) });
  }
  const crashes = only(
    'crash',
    graph.into(symptom).map(({ from }) => from),
  );
  const last = crashes.at(-1)?.crash;
  const isWorking = works(target, crashes);
  if (last !== undefined && (isWorking || callers.length === 0)) {
    const address = addressIn(url ?? target?.calls[0]?.to ?? '');
    const isOver = (isWorking && context.past.open.has(key)) || (last.lastAgoMs > CRASH_RECENT_MS && !last.isAtStart);
    return address === null || isOver ? undefined : { kind: 'dropped', ...common, address, crashes };
  }
  const evidence = target && evidenceAgainst(target, callers, graph);
  return evidence && blaming(evidence.target, last === undefined ? evidence.weight : Infinity);
}

/**
 * A proxy says that the trouble lies behind it. A pooler or an internal HTTP server may pass on that of another
 * incident, and the end of that one proves nothing.
 */
function mayPassOn(target: Target, graph: Graph, { past }: Context): boolean {
  const isHop = (one: Target): boolean =>
    isPoolerError(one) || (one.scheme === 'http' && !/^E[A-Z_]+$/.test(worstOf(one.failing)?.code ?? ''));
  const isOther = (one: Symptom): boolean =>
    one.kind === 'dependency'
      ? one.target !== undefined && !isHop(one.target)
      : graph.isUnlinked(one) && (one.kind === 'work' || (one.kind === 'member' && one.service.servingCount === 0));
  const wasInDoubt = past.problems.some(({ key, cause }) => key === target.key && cause?.kind === 'unknown');
  return (
    /^50[24]$/.test(worstOf(target.failing)?.code ?? '') ||
    (isHop(target) && (wasInDoubt || graph.symptoms.some((one) => one.isMaterial && isOther(one))))
  );
}

/** Empty unless the address is new to every service that fails on it. */
function newAddressesOf(server: ServerCause, graph: Graph, context: Context): AddressCause[] {
  const { key, symptoms } = server;
  const calls = only('dependency', symptoms)[0]?.target?.calls ?? [];
  const troubled = calls.filter(({ failures, overdue, slow }) => failures ?? overdue ?? slow);
  const crashes = only(
    'crash',
    [...graph.symptomsOf(symptoms)].filter((one) => graph.from(one)[0]?.to.key === key),
  );
  const worst = worstOf(troubled);
  if (REACHED.has(worst ? classOf(worst) : crashes.at(-1)?.crash.class)) return [];
  const members = [...troubled.map(({ from }) => from), ...crashes.map(({ crash }) => crash)];
  // A service that has long used it, and is idle now, may just not have noticed an outage.
  const suspects = calls.some(({ n, old, failures }) => n > 0 && !old && !failures) ? [] : servicesOf(calls);
  if ([...suspects, ...members.map((one) => one.service)].some((name) => !newAddressOf(name, key, context))) return [];
  return [...Map.groupBy(members, (one) => one.service)].flatMap(([name, own]): AddressCause | [] => {
    const [service, added] = [context.topology.service(name), newAddressOf(name, key, context)];
    const nodeIds = [...new Set(own.map(({ nodeId }) => nodeId))];
    return added
      ? { kind: 'address', key: service.key, service, symptoms, weight: server.weight, server, added, nodeIds }
      : [];
  });
}

function newAddressOf(name: string, key: string, { facts, past, topology }: Context): NewAddress | undefined {
  const added = facts.reports?.startsOf(name)?.newAddresses.get(nameIn(key));
  // The figures hold its failures for a while after its first answer.
  const isOpen = past.open.has(key) && past.open.has(topology.service(name).key);
  if (added === undefined || (added.answeredMs !== undefined && !isOpen)) return undefined;
  const { address, before } = added;
  const former = replacedBy(address, added).map(({ place }) => place);
  // During an outage, a client may know the same cluster by another of its hosts.
  const failed = [before.crashedOn, ...(before.calls ?? []).map(({ to, failures }) => (failures?.streak ? to : ''))];
  if (failed.some((url = '') => former.includes(addressIn(url)?.place ?? ''))) return undefined;
  // An HTTP address may come from data, as that of a webhook does.
  const isOfData = address.scheme.startsWith('http') && former.length !== 1 && !address.place.startsWith('localhost:');
  return isOfData ? undefined : added;
}

/** Without a cluster id, a Kafka is named after the broker reached first. So those that fail together are one. Returns them. */
function blameKafka(all: readonly ServerCause[], graph: Graph, { past, topology }: Context): readonly ServerCause[] {
  const earlier = past.problems.find(({ cause }) => cause?.kind === 'dependency' && cause.product === 'Kafka');
  const wasNamed = ({ key }: ServerCause): number => Number(earlier?.cause?.name.endsWith(nameIn(key)) === true);
  const [first, ...others] = all.toSorted((a, b) => wasNamed(b) - wasNamed(a));
  if (first === undefined) return [];
  const sinceOf = ({ symptoms }: ServerCause): number => earliest(symptoms.map((one) => one.sinceUnixMs));
  const isTogether = (sinceUnixMs: number): boolean =>
    Math.abs(sinceUnixMs - (earlier?.openedAtUnixMs ?? sinceOf(first))) <= TOGETHER_MS;
  const wasAffected = ({ symptoms }: ServerCause): boolean =>
    symptoms
      .flatMap((one) => graph.into(one))
      .every(({ from }) => earlier?.affected?.some(({ key }) => key === from.key));
  const hasId = (one: ServerCause): boolean =>
    one.kind === 'dependency' && one.target.calls.some((calls) => topology.clusterOf(calls) !== undefined);
  const unsure = others.filter((one) => !hasId(one) || !hasId(first));
  const servers = [first, ...unsure.filter((one) => isTogether(sinceOf(one)) || wasAffected(one))] as const;
  const own = [...graph.unlinked('bus').filter(({ outage }) => outage.isKafka), ...graph.unlinked('kafka')].filter(
    ({ sinceUnixMs }) => isTogether(sinceUnixMs),
  );
  const isBus = own.some(({ kind }) => kind === 'bus');
  const key = earlier?.key ?? (isBus ? BUS_KEY : first.key);
  const symptoms = [...servers.flatMap((one) => one.symptoms), ...own];
  graph.blame({ kind: 'brokers', key, symptoms, servers, isBus, weight: first.weight }, 'call');
  return servers;
}
