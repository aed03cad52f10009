/** Walks from each cause back along the links. All causes with one key, and all that they explain, are one incident. */
import type { Affected } from '@muster/contracts';
import { isHarmful } from '../links/by-calls.js';
import type { Cause } from '../links/cause.js';
import type { Graph, Link } from '../links/graph.js';
import { type CallsSymptom, isSlowness, only, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { isSettled } from './settling.js';

/** A service or group that suffers from an incident. */
export interface Victim {
  readonly key: string;
  readonly symptoms: readonly Symptom[];
  /** Its step towards the cause. One on which it fails comes before one on which only calls do. */
  readonly link: Link;
}

export interface Incident {
  readonly key: string;
  readonly causes: readonly Cause[];
  /** All that lead to those causes, the nearest first. */
  readonly symptoms: readonly Symptom[];
  /** The nearest first. */
  readonly victims: readonly Victim[];
  /** The calls of its own service that fail too, and are no part of it. */
  readonly beside: readonly CallsSymptom[];
  /** The calls that reach it through a server without an agent. */
  readonly passedOn: readonly CallsSymptom[];
  /** It has harmed them, and they are not well yet. */
  readonly recovering: readonly Affected[];
}

/** Many members make these material together, though each may only be a suspect. */
const OF_PLACES: readonly Cause['kind'][] = ['zone', 'place', 'check'];

export const isEvident = ({ kind, symptoms }: Cause): boolean =>
  OF_PLACES.includes(kind) || symptoms.some(({ isMaterial }) => isMaterial);

export function incidentsOf(graph: Graph, context: Context): Incident[] {
  const explained = new Set<Symptom>();
  const rankOf = (cause: Cause): number =>
    isEvident(cause) ? Infinity : Math.min(cause.weight ?? Infinity, Number.MAX_SAFE_INTEGER);
  const causes = graph.causes
    .toSorted((a, b) => rankOf(b) - rankOf(a) || 0)
    .filter((cause) => {
      const material = [...graph.symptomsOf([cause])].filter(({ isMaterial }) => isMaterial);
      // A cause that would be no problem alone counts only if it explains what nothing else does.
      if (!isEvident(cause) && material.every((one) => explained.has(one))) return false;
      for (const one of material) explained.add(one);
      return isSettled(cause, material, graph, context);
    });
  return Array.from(
    Map.groupBy(causes, ({ key }) => key),
    ([key, own]) => incidentOf(key, own, graph),
  );
}

function incidentOf(key: string, causes: readonly Cause[], graph: Graph): Incident {
  const links = graph.upstreamOf(causes);
  const symptoms = new Set(links.map(({ from }) => from));
  const victims = [...Map.groupBy(links, ({ from }) => from.key)].flatMap(([one, own]): Victim | [] => {
    const all = [...new Set(own.map(({ from }) => from))];
    const leaving = own.filter(({ to }) => to.key !== one);
    const link = leaving.find(({ from }) => from.kind !== 'calls' || isHarmful(from, graph)) ?? leaving[0];
    const isShown = all.some((it) => it.kind !== 'crash' || it.isMaterial);
    return one === key || !/^(?:service|group)\//.test(one) || link === undefined || !isShown
      ? []
      : { key: one, symptoms: all, link };
  });
  const order = new Map(links.map((link, at) => [link, at]));
  victims.sort((a, b) => (order.get(a.link) ?? 0) - (order.get(b.link) ?? 0));
  const beside = only('calls', graph.on(key)).filter(
    (one) => one.isFailing && !one.target.isExternal && !symptoms.has(one),
  );
  const passedOn = only(
    'calls',
    links.flatMap(({ from, basis }) => (basis === 'upstream' ? from : [])),
  );
  return { key, causes, symptoms: [...symptoms], victims, beside, passedOn, recovering: [] };
}

/** 2: something of it fails. 1: it waits. 0: only its calls fail. */
export function effectOf({ symptoms }: Pick<Victim, 'symptoms'>): number {
  const isFailure = (one: Symptom): boolean =>
    one.kind !== 'calls' && !isSlowness(one) && (one.kind !== 'group' || one.isMaterial);
  return symptoms.some(isFailure)
    ? 2
    : Number(symptoms.some((one) => isSlowness(one) || (one.kind === 'calls' && one.isWaiting)));
}
