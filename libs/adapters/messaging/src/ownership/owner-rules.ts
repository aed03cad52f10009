/**
 * Decides whether the topics on a Kafka belong to the cluster of this process. Pure.
 *
 * Coordinators leave a mark on Kafka, which names the owner of the topics. The owner's id stays the same when the
 * group of coordinators is founded anew. Without coordinators, gateways name the owner and producers leave the mark.
 * A mark is never taken from a silent owner, because that may be a production
 * cluster in an outage.
 */
import type { FoundMark, Mark } from '../kafka/kafka-marks.js';
import { OPEN, type Verdict } from '../shared/gate.js';
import type { KafkaUse } from './kafka-use.js';

export interface CoordinatorFacts {
  readonly found: FoundMark;
  readonly cluster: string;
  readonly clusterId: string;
  /** `kafka.owner`. */
  readonly configuredOwner: string | undefined;
  /** The owner under which this coordinator last used the topics. */
  readonly rememberedOwner: string | undefined;
}

export interface MemberFacts {
  readonly found: FoundMark;
  readonly cluster: string;
  readonly prefix: string;
  /** `kafka.owner`, and the owner under which this process last used the topics. */
  readonly knownOwners: readonly string[];
  /** What its coordinators say. `unaware`: they use no Kafka, or it has only gateways of release 2.0, which name no owner. */
  readonly answer: KafkaUse | 'unaware' | 'unanswered';
}

const OWN_PREFIX = 'give all services of this cluster a kafka.prefix of their own';

export const UNDECIDED: Verdict = { state: 'undecided', reason: 'checking which cluster owns the topics on Kafka' };

/** The mark that this coordinator wants on Kafka, or the refusal if the topics are another cluster's. */
export function chooseMark(facts: CoordinatorFacts): Mark | Verdict {
  const { found, cluster, clusterId, configuredOwner, rememberedOwner } = facts;
  if (typeof found === 'string') return { owner: configuredOwner ?? rememberedOwner ?? clusterId, cluster, clusterId };
  if (found.clusterId === clusterId || [configuredOwner, rememberedOwner].includes(found.owner))
    return { owner: configuredOwner ?? found.owner, cluster, clusterId };
  return refused(
    `${belongTo(found)}: ${OWN_PREFIX}. Only if these coordinators ${found.clusterId === '' ? 'take over' : 'replace the lost ones of'} that cluster, start them with kafka.owner: ${found.owner}`,
  );
}

/** Null keeps the current verdict. */
export function judgeMember(facts: MemberFacts, current: Verdict): Verdict | null {
  const { found, prefix, knownOwners, answer } = facts;
  if (typeof found !== 'string') return judgeMarked(found, facts);
  if (found === 'hidden' && knownOwners.length > 0) return OPEN;
  if (answer === 'unaware' || (typeof answer === 'object' && answer.state === 'unused')) return OPEN;
  if (answer === 'unanswered') {
    if (current.state !== 'undecided') return null;
    return found === 'none'
      ? OPEN
      : refused(
          'this service may not read which cluster owns the Kafka topics, and waits until its coordinators say so: check cluster.coordinators and access.token',
        );
  }
  if (answer.prefix !== prefix)
    return refused(`kafka.prefix is "${prefix}" here, but "${answer.prefix}" at the coordinators: make them equal`);
  if (answer.state === 'refused')
    return refused(`the coordinators have found that the Kafka topics belong to another cluster: ${OWN_PREFIX}`);
  // A coordinator that restarts must not interrupt a service that already works.
  return answer.state === 'open' ? OPEN : null;
}

function judgeMarked(found: Mark, { cluster, knownOwners, answer }: MemberFacts): Verdict {
  if (knownOwners.includes(found.owner)) return OPEN;
  if (typeof answer === 'object' && answer.owner === found.owner) return OPEN;
  // During an upgrade, this service may ask only gateways that name no owner yet.
  if (answer === 'unaware' && found.clusterId === '' && found.cluster === cluster) return OPEN;
  if (typeof answer === 'object' && answer.state === 'undecided') return UNDECIDED;
  return refused(
    answer === 'unanswered'
      ? `the Kafka topics belong to a cluster named "${found.cluster}", and this service waits until its coordinators confirm that it is theirs: check cluster.coordinators and access.token, or, if it is another cluster, ${OWN_PREFIX}`
      : `${belongTo(found)}: ${OWN_PREFIX}${found.clusterId === '' ? `. Only if that cluster was renamed to this one, start its gateways with kafka.owner: ${found.owner}` : ''}`,
  );
}

/** Whether marked topics are those of the cluster that a command was pointed at; null if nothing tells. */
export function judgeCommand(
  found: Mark,
  configuredOwner: string | undefined,
  answer: MemberFacts['answer'],
): boolean | null {
  if (configuredOwner === found.owner) return true;
  if (typeof answer === 'object' && answer.state !== 'undecided') return answer.owner === found.owner;
  return configuredOwner === undefined ? null : false;
}

/** For a producer that may use the topics: the owner whose mark it keeps on Kafka. Null if coordinators keep it. */
export function ownerToMark(found: FoundMark, answer: MemberFacts['answer']): string | null {
  if (typeof found === 'object') return found.clusterId === '' ? found.owner : null;
  return typeof answer === 'object' && answer.state === 'unused' ? answer.owner : null;
}

const belongTo = ({ cluster, owner }: Mark): string =>
  `the Kafka topics belong to another cluster ("${cluster}", ${owner}), so this one does not use them`;

function refused(reason: string): Verdict {
  return { state: 'refused', reason };
}
