/**
 * Decides which causes count, and groups them into incidents.
 *
 * A cause counts if it is material or explains a material symptom, and if it has settled. All causes with one key form
 * one incident, together with every symptom whose links lead to those causes.
 */
import type { AffectedVerdict } from '../input/past.js';
import { isHarmful } from '../links/by-calls.js';
import type { Cause } from '../links/cause.js';
import type { Graph, Link } from '../links/graph.js';
import { getTraits } from '../links/traits.js';
import { type CallsSymptom, isSlowness, filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { isSettled } from './settling.js';

/** A victim is a service or consumer group that suffers from an incident whose cause lies elsewhere. */
export interface Victim {
  readonly key: string;
  readonly symptoms: readonly Symptom[];
  /** Holds the link that leads from this victim towards the cause. */
  readonly link: Link;
}

export interface Incident {
  readonly key: string;
  readonly causes: readonly Cause[];
  /** Holds all symptoms whose links lead to the causes, ordered by their distance from the causes. */
  readonly symptoms: readonly Symptom[];
  /** Holds the victims, ordered by their distance from the causes. */
  readonly victims: readonly Victim[];
  /** Holds the failing calls of the incident's own service that this incident does not explain. */
  readonly unrelatedCalls: readonly CallsSymptom[];
  /** Holds the failing calls that reach the cause through a server without an agent, such as a proxy. */
  readonly passedOnCalls: readonly CallsSymptom[];
  /** Holds the services and groups that this incident harmed earlier, and that are not well yet. */
  readonly recovering: readonly AffectedVerdict[];
}

export function findIncidents(graph: Graph, context: Context): Incident[] {
  const causesByKey = Map.groupBy(selectCauses(graph, context), ({ key }) => key);
  return Array.from(causesByKey, ([key, causes]) => buildIncident(key, causes, graph));
}

/** Returns true if the cause would be a problem even if no other service suffered from it. */
const isMaterialCause = (cause: Cause): boolean =>
  getTraits(cause).isMaterialTogether || cause.symptoms.some(({ isMaterial }) => isMaterial);

/** Ranks material causes first, and the other causes by their weight. */
const rankCause = (cause: Cause): number =>
  isMaterialCause(cause) ? Number.MAX_VALUE : (cause.weight ?? Number.MAX_SAFE_INTEGER);

function selectCauses(graph: Graph, context: Context): Cause[] {
  const selected: Cause[] = [];
  const explained = new Set<Symptom>();
  for (const cause of graph.causes.toSorted((left, right) => rankCause(right) - rankCause(left))) {
    const materialSymptoms = [...graph.collectExplained([cause])].filter(({ isMaterial }) => isMaterial);
    // A cause that is not material counts only if it explains a material symptom that no earlier cause explains.
    const explainsMore = materialSymptoms.some((symptom) => !explained.has(symptom));
    if (!isMaterialCause(cause) && !explainsMore) continue;
    for (const symptom of materialSymptoms) explained.add(symptom);
    if (isSettled(cause, materialSymptoms, graph, context)) selected.push(cause);
  }
  return selected;
}

function buildIncident(key: string, causes: readonly Cause[], graph: Graph): Incident {
  const links = graph.collectLinksTo(causes);
  const symptoms = new Set(links.map(({ from }) => from));
  const unrelatedCalls = filterByKind('calls', graph.listSymptomsAt(key)).filter(
    (calls) => calls.isFailing && !calls.target.isExternal && !symptoms.has(calls),
  );
  const passedOn = links.filter(({ basis }) => basis === 'upstream').map(({ from }) => from);
  return {
    key,
    causes,
    symptoms: [...symptoms],
    victims: findVictims(key, links, graph),
    unrelatedCalls,
    passedOnCalls: filterByKind('calls', passedOn),
    recovering: [],
  };
}

function findVictims(incidentKey: string, links: readonly Link[], graph: Graph): Victim[] {
  const distances = new Map(links.map((link, distance) => [link, distance]));
  return [...Map.groupBy(links, ({ from }) => from.key)]
    .filter(([key]) => key !== incidentKey && /^(?:service|group)\//.test(key))
    .flatMap(([key, linksOfKey]) => buildVictim(key, linksOfKey, graph) ?? [])
    .sort((left, right) => (distances.get(left.link) ?? 0) - (distances.get(right.link) ?? 0));
}

function buildVictim(key: string, links: readonly Link[], graph: Graph): Victim | undefined {
  const symptoms = [...new Set(links.map(({ from }) => from))];
  const hasOnlyMinorCrashes = symptoms.every(({ kind, isMaterial }) => kind === 'crash' && !isMaterial);
  const outgoing = links.filter(({ to }) => to.key !== key);
  // A link on which the victim's work fails says more than a link on which only its calls fail.
  const link = outgoing.find(({ from }) => from.kind !== 'calls' || isHarmful(from, graph)) ?? outgoing[0];
  return link === undefined || hasOnlyMinorCrashes ? undefined : { key, symptoms, link };
}

/** Returns false if only calls of the victim fail, while its own work neither fails nor waits. */
export const isSuffering = ({ symptoms }: Victim): boolean => symptoms.some(showsSuffering);

function showsSuffering(symptom: Symptom): boolean {
  if (symptom.kind === 'calls') return symptom.isWaiting;
  return symptom.kind !== 'group' || symptom.isMaterial || isSlowness(symptom);
}
