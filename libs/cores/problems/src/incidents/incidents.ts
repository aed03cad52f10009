/**
 * Decides which causes count, and groups them into incidents.
 *
 * A cause counts if it is serious enough for a problem, or explains a symptom that is. It must also have waited
 * long enough for better evidence. All causes with one key form one incident, together with every symptom whose
 * links lead to those causes.
 */
import { STOPPED } from '@muster/reports';
import type { AffectedVerdict } from '../input/past.js';
import { isHarmful } from '../links/by-calls.js';
import type { Cause } from '../links/cause.js';
import type { Graph, Link } from '../links/graph.js';
import { getTraits } from '../links/traits.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { type CallsSymptom, isSlowness, filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { isSettled } from './settling.js';

/** A victim is a service or consumer group that suffers from an incident whose cause lies elsewhere. */
export interface Victim {
  readonly key: string;
  readonly symptoms: readonly Symptom[];
  /** Holds the link that leads from this affected service or group towards the cause. */
  readonly link: Link;
}

export interface Incident {
  readonly key: string;
  readonly causes: readonly Cause[];
  /** Holds all symptoms whose links lead to the causes, with those that are fewest links away first. */
  readonly symptoms: readonly Symptom[];
  /** Holds the affected services and groups, with those that are fewest links away from the causes first. */
  readonly victims: readonly Victim[];
  /** Holds the failing calls of the incident's own service that this incident does not explain. */
  readonly unrelatedCalls: readonly CallsSymptom[];
  /** Holds the failing calls that reach the cause through a server without an agent, such as a proxy. */
  readonly passedOnCalls: readonly CallsSymptom[];
  /** Holds the services and groups that this incident harmed earlier, and that are not well yet. */
  readonly recovering: readonly AffectedVerdict[];
}

/** A route and its calls measure the same moment separately, so their times may differ by this much. */
const STREAK_PRECISION_MS = 1000;

export function findIncidents(graph: Graph, context: Context): Incident[] {
  const causesByKey = Map.groupBy(selectCauses(graph, context), ({ key }) => key);
  return Array.from(causesByKey, ([key, causes]) => buildIncident(key, causes, graph));
}

/** Returns true if the cause would be a problem even if no other service suffered from it. */
const isMaterialCause = (cause: Cause): boolean =>
  getTraits(cause).isMaterialTogether || cause.symptoms.some(({ isMaterial }) => isMaterial);

/** Ranks the causes that would be a problem by themselves first, and the others by how many failures point to them. */
const rankCause = (cause: Cause): number =>
  isMaterialCause(cause) ? Number.MAX_VALUE : (cause.weight ?? Number.MAX_SAFE_INTEGER);

function selectCauses(graph: Graph, context: Context): Cause[] {
  const selected: Cause[] = [];
  const explained = new Set<Symptom>();
  for (const cause of graph.causes.toSorted((left, right) => rankCause(right) - rankCause(left))) {
    const materialSymptoms = [...graph.collectExplained([cause])].filter(({ isMaterial }) => isMaterial);
    // A cause that would be no problem by itself counts only if it explains a symptom that is serious enough for a
    // problem, and that no higher-ranked cause explains.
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
  const work = filterByKind('failed', [...symptoms]).filter((symptom) => symptom.key === key);
  const unrelatedCalls = filterByKind('calls', graph.listSymptomsAt(key)).filter(
    (calls) => calls.isFailing && !calls.target.isExternal && !symptoms.has(calls) && !hasFailedOnlyBefore(calls, work),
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

/**
 * True if none of the calls has failed since the work began to fail. Such calls keep their old streak of failures for as
 * long as the work fails before it makes them, so that streak says nothing about the present.
 */
function hasFailedOnlyBefore({ calls }: CallsSymptom, work: readonly WorkSymptom[]): boolean {
  const streakMs = Math.min(...work.map(({ failures }) => failures.streakMs));
  const onsetAgoMs = Math.max(STOPPED.leastMs, streakMs - STREAK_PRECISION_MS);
  return calls.every(({ overdue, failures }) => !overdue && (failures?.lastMs ?? 0) >= onsetAgoMs);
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
  // A link that explains failing requests or other harm in the affected service is preferred, because it says more than
  // a link that explains only failing calls.
  const link = outgoing.find(({ from }) => from.kind !== 'calls' || isHarmful(from, graph)) ?? outgoing[0];
  return link === undefined || hasOnlyMinorCrashes ? undefined : { key, symptoms, link };
}

/**
 * Returns false if only the outgoing calls of the affected service fail, while its own requests and
 * messages neither fail nor wait.
 */
export const isSuffering = ({ symptoms }: Victim): boolean => symptoms.some(showsSuffering);

function showsSuffering(symptom: Symptom): boolean {
  if (symptom.kind === 'calls') return symptom.isWaiting;
  return symptom.kind !== 'group' || symptom.isMaterial || isSlowness(symptom);
}
