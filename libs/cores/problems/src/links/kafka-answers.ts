/**
 * Finds the part of a Kafka cluster that fails while the cluster still answers: a topic whose records it refuses, one
 * silent broker, or a topic whose sends wait for a reason that the client does not reveal.
 */
import { type Calls, classifyFailure } from '@muster/reports';
import type { BrokersCause } from './cause.js';

/** The codes that begin with `ERR_` are the names that Confluent's client uses. The last two are the agent's own. */
const CODES = {
  'topic-missing': [
    'UNKNOWN_TOPIC_OR_PARTITION',
    'ERR_UNKNOWN_TOPIC_OR_PART',
    'ERR_UNKNOWN_TOPIC_ID',
    'ERR__UNKNOWN_TOPIC',
    'ERR__UNKNOWN_PARTITION',
  ],
  'topic-denied': ['TOPIC_AUTHORIZATION_FAILED', 'ERR_TOPIC_AUTHORIZATION_FAILED'],
  'record-too-large': [
    'MESSAGE_TOO_LARGE',
    'RECORD_LIST_TOO_LARGE',
    'ERR_MSG_SIZE_TOO_LARGE',
    'ERR_RECORD_LIST_TOO_LARGE',
  ],
  'no-leader': ['LEADER_NOT_AVAILABLE', 'ERR_LEADER_NOT_AVAILABLE'],
  'too-few-replicas': [
    'NOT_ENOUGH_REPLICAS',
    'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    'ERR_NOT_ENOUGH_REPLICAS',
    'ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  ],
  'broker-silent': ['broker-silent'],
  overtaken: ['overtaken'],
};

export type KafkaAnswerKind = keyof typeof CODES;

export interface KafkaAnswer {
  readonly kind: KafkaAnswerKind;
  /** Holds the reports that show this kind of answer. */
  readonly calls: readonly Calls[];
  /** Holds the topics in those reports, in alphabetical order. */
  readonly topics: readonly string[];
  /** Holds the addresses of the silent brokers, in alphabetical order. It is empty for any other kind. */
  readonly brokers: readonly string[];
}

const KINDS = Object.keys(CODES) as KafkaAnswerKind[];
/** A lost broker cannot be the reason for these answers. */
export const KINDS_OF_TOPIC: ReadonlySet<KafkaAnswerKind> = new Set([
  'topic-missing',
  'topic-denied',
  'record-too-large',
]);

const findKind = ({ failures }: Calls): KafkaAnswerKind | undefined =>
  failures?.topic === undefined ? undefined : KINDS.find((kind) => CODES[kind].includes(failures.code));

const isUnconnected = ({ failures }: Calls): boolean =>
  failures !== undefined && classifyFailure(failures) === 'connect';

const listSorted = (names: readonly (string | undefined)[]): string[] =>
  [...new Set(names)].filter((name) => name !== undefined).sort();

/**
 * Returns one entry for each kind of answer, with the leading one first. The list is empty if the cluster as a whole,
 * or a broker that cannot be connected to, is to blame.
 */
export function listKafkaAnswers({ servers, isBus }: BrokersCause): KafkaAnswer[] {
  if (isBus || servers.some(({ kind }) => kind === 'dropped')) return [];
  const failing = servers.flatMap((server) => (server.kind === 'dependency' ? server.target.failing : []));
  const answers = KINDS.flatMap((kind) => {
    const calls = failing.filter((report) => findKind(report) === kind);
    const topics = listSorted(calls.map(({ failures }) => failures?.topic));
    const brokers = listSorted(calls.map(({ failures }) => failures?.broker));
    return calls.length === 0 ? [] : { kind, calls, topics, brokers };
  });
  if (failing.some(isUnconnected) || isOutweighed(answers, failing)) return [];
  // Overtaken sends are only a symptom, which any other answer may explain.
  return answers.length > 1 ? answers.filter(({ kind }) => kind !== 'overtaken') : answers;
}

/**
 * True if most failing members report other trouble than a refused topic, because that topic cannot explain their
 * failures. A silent broker or a partition without a leader can explain the sends that only wait.
 */
function isOutweighed(answers: readonly KafkaAnswer[], failing: readonly Calls[]): boolean {
  if (!answers.every(({ kind }) => KINDS_OF_TOPIC.has(kind))) return false;
  const explainedServices = new Set(answers.flatMap(({ calls }) => calls.map(({ from }) => from.service)));
  const unexplained = failing.filter(({ from }) => !explainedServices.has(from.service));
  return 2 * unexplained.length > failing.length;
}
