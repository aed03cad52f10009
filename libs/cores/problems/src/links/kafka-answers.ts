/**
 * Finds the part of a Kafka cluster that fails while the cluster still answers: a topic whose records it refuses, one
 * silent broker, or a topic whose sends wait for a reason that the client does not reveal.
 */
import { type Calls, classifyFailure } from '@muster/reports';
import type { BrokersCause } from './cause.js';

/**
 * Lists the codes that need advice of their own. Confluent's client puts `ERR_` before Kafka's name of a code, so only
 * its names that differ otherwise are listed. The last two codes are the agent's own.
 */
const CODES = {
  'topic-missing': [
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'ERR_UNKNOWN_TOPIC_OR_PART',
    'ERR__UNKNOWN_TOPIC',
    'ERR__UNKNOWN_PARTITION',
  ],
  'topic-invalid': ['INVALID_TOPIC_EXCEPTION', 'ERR_TOPIC_EXCEPTION'],
  'topic-denied': ['TOPIC_AUTHORIZATION_FAILED'],
  'cluster-denied': ['CLUSTER_AUTHORIZATION_FAILED'],
  'group-denied': ['GROUP_AUTHORIZATION_FAILED'],
  'transaction-denied': ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED'],
  'record-too-large': ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'ERR_MSG_SIZE_TOO_LARGE'],
  'record-invalid': ['INVALID_RECORD'],
  'record-corrupt': ['CORRUPT_MESSAGE', 'ERR_INVALID_MSG'],
  'record-time': ['INVALID_TIMESTAMP'],
  'record-codec': ['UNSUPPORTED_COMPRESSION_TYPE'],
  policy: ['POLICY_VIOLATION'],
  'producer-fenced': ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH', 'ERR__FENCED'],
  'producer-sequence': ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'UNKNOWN_PRODUCER_ID', 'INVALID_PRODUCER_ID_MAPPING'],
  // This kind takes every answer whose code is not listed.
  refused: [],
  'no-leader': ['LEADER_NOT_AVAILABLE'],
  'leader-moved': [
    'NOT_LEADER_OR_FOLLOWER',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'ERR_NOT_LEADER_FOR_PARTITION',
  ],
  'too-few-replicas': ['NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'],
  'slow-replicas': ['REQUEST_TIMED_OUT'],
  storage: ['KAFKA_STORAGE_ERROR'],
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
/** These answers say that the brokers which hold a partition cannot serve it. */
const KINDS_OF_BROKERS: ReadonlySet<KafkaAnswerKind> = new Set([
  'no-leader',
  'leader-moved',
  'too-few-replicas',
  'slow-replicas',
  'storage',
  'broker-silent',
  'overtaken',
]);
/** A healthy Kafka gives these answers, so a lost broker cannot be their reason. */
export const KINDS_OF_TOPIC: ReadonlySet<KafkaAnswerKind> = new Set(
  KINDS.filter((kind) => !KINDS_OF_BROKERS.has(kind)),
);

const KINDS_BY_CODE = new Map(KINDS.flatMap((kind) => CODES[kind].map((code) => [code, kind] as const)));

function findKind({ failures }: Calls): KafkaAnswerKind | undefined {
  if (failures?.topic === undefined) return undefined;
  const { code, isRefusal } = failures;
  const listed = KINDS_BY_CODE.get(code) ?? KINDS_BY_CODE.get(code.replace(/^ERR_/, ''));
  return listed ?? (isRefusal ? 'refused' : undefined);
}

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
