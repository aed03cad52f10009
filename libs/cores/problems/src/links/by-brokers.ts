/**
 * Merges Kafka brokers that fail together into one cause. A client that reports no cluster id names its
 * Kafka cluster after the first broker that it reached, so one cluster can appear as several dependencies,
 * and also as Muster's own bus.
 */
import { isOwnMember } from '@muster/membership';
import { findProductName, TOGETHER_MS } from '@muster/reports';
import { BUS_KEY, findEarliest, extractKeyName } from '../input/facts.js';
import { isCauseNamedAfter } from '../input/prose.js';
import type { Context } from '../topology/topology.js';
import type { ServerCause } from './cause.js';
import type { Graph } from './graph.js';

export const findStartOfTrouble = ({ symptoms }: ServerCause): number =>
  findEarliest(symptoms.map(({ sinceUnixMs }) => sinceUnixMs));

function isKafka(server: ServerCause): boolean {
  const address =
    server.kind === 'dropped' ? server.address : { scheme: server.target.scheme, place: extractKeyName(server.key) };
  return findProductName(address) === 'Kafka';
}

/**
 * Links the failing work of Muster's own producers and consumers to an outage of its bus. They report no failing call
 * to an embedded bus.
 */
export function explainByOwnBus(graph: Graph): void {
  const outage = graph.symptoms.find(({ kind }) => kind === 'bus');
  if (outage === undefined) return;
  for (const symptom of graph.listUnlinked('failed'))
    if (isOwnMember(symptom.member)) graph.link(symptom, [outage], 'call');
}

/** Blames the Kafka brokers among the candidates as one cause, and returns the candidates that this cause includes. */
export function blameKafkaBrokers(
  candidates: readonly ServerCause[],
  graph: Graph,
  { past, topology }: Context,
): readonly ServerCause[] {
  const openProblem = past.problems.find(({ cause }) => cause?.kind === 'dependency' && cause.product === 'Kafka');
  // The broker that the open problem is named after stays first, so that the problem goes
  // on describing the same broker.
  const isNamed = ({ key }: ServerCause): boolean =>
    openProblem !== undefined && isCauseNamedAfter(openProblem, extractKeyName(key));
  const brokers = candidates.filter(isKafka);
  const [first, ...others] = [...brokers.filter(isNamed), ...brokers.filter((broker) => !isNamed(broker))];
  if (first === undefined) return [];

  const beganUnixMs = openProblem?.openedAtUnixMs ?? findStartOfTrouble(first);
  const beganTogether = (sinceUnixMs: number): boolean => Math.abs(sinceUnixMs - beganUnixMs) <= TOGETHER_MS;
  const harmsOnlyKnownVictims = ({ symptoms }: ServerCause): boolean =>
    symptoms
      .flatMap((symptom) => graph.listDirectEffects(symptom))
      .every((effect) => openProblem?.affected?.some(({ key }) => key === effect.key));
  const hasClusterId = (broker: ServerCause): boolean =>
    broker.kind === 'dependency' && broker.target.calls.some((calls) => topology.findClusterId(calls) !== undefined);
  // Two brokers that both have a cluster id belong to different Kafka clusters. With equal ids, they would already have
  // been joined into one dependency.
  const sameKafka = others
    .filter((broker) => !hasClusterId(broker) || !hasClusterId(first))
    .filter((broker) => beganTogether(findStartOfTrouble(broker)) || harmsOnlyKnownVictims(broker));
  const servers = [first, ...sameKafka] as const;

  const kafkaBusOutages = graph.listUnlinked('bus').filter(({ outage }) => outage.isKafka);
  const musterOutages = [...kafkaBusOutages, ...graph.listUnlinked('kafka')].filter(({ sinceUnixMs }) =>
    beganTogether(sinceUnixMs),
  );
  const isBus = musterOutages.some(({ kind }) => kind === 'bus');
  const key = openProblem?.key ?? (isBus ? BUS_KEY : first.key);
  const symptoms = [...servers.flatMap((server) => server.symptoms), ...musterOutages];
  graph.blame({ kind: 'brokers', key, symptoms, servers, isBus, weight: first.weight }, 'call');
  return servers;
}
