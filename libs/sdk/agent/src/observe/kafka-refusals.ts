/** The error codes of Kafka's protocol with which a broker refuses the records for one topic. */
import { fieldsOf } from '../hooks/guards.js';
import { causesOf } from './failure.js';

export interface Refusal {
  /** Kafka's own name of the error code. */
  readonly code: string;
  /** If true, the refusal concerns one partition, so sends to other partitions of the topic may still succeed. */
  readonly isOfPartition: boolean;
}

/** `NOT_LEADER_OR_FOLLOWER` is left out, because it is the ordinary answer whenever a leader moves. */
const REFUSALS = new Map<unknown, Refusal>([
  [3, { code: 'UNKNOWN_TOPIC_OR_PARTITION', isOfPartition: false }],
  [5, { code: 'LEADER_NOT_AVAILABLE', isOfPartition: true }],
  [10, { code: 'MESSAGE_TOO_LARGE', isOfPartition: false }],
  [18, { code: 'RECORD_LIST_TOO_LARGE', isOfPartition: false }],
  [19, { code: 'NOT_ENOUGH_REPLICAS', isOfPartition: true }],
  [20, { code: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', isOfPartition: true }],
  [29, { code: 'TOPIC_AUTHORIZATION_FAILED', isOfPartition: false }],
]);

export const findRefusal = (errorCode: unknown): Refusal | undefined => REFUSALS.get(errorCode);

/** The errors of kafkajs and of Confluent's client have Kafka's number as their code. */
export const findRefusalBehind = (error: unknown): Refusal | undefined =>
  causesOf(error)
    .map((cause) => findRefusal(fieldsOf(cause).code))
    .findLast((refusal) => refusal !== undefined);
