/** Says what the error code in a broker's answer means for a client. A code without a name here still counts as an answer. */
import type { KafkaRefusal } from '@muster/consumption';
import { type Fields, fieldsOf } from '../hooks/guards.js';
import { KAFKA_ERROR_NAMES } from './kafka-error-names.js';
import { shownTopic } from './work-names.js';

export interface Refusal {
  /** Kafka's own name of the error code, or `KAFKA_ERROR_` and its number. */
  readonly code: string;
  /** If true, the refusal concerns one partition, so sends to other partitions of the topic may still succeed. */
  readonly isOfPartition: boolean;
  /** If true, it is an ordinary answer that the client retries, so it counts only if the client gives up. */
  readonly isOrdinary: boolean;
}

/** Brokers give these answers while a leader or a coordinator moves, or is still busy with an earlier request. */
const ORDINARY: ReadonlySet<string> = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'REPLICA_NOT_AVAILABLE',
  'OFFSET_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'NOT_CONTROLLER',
  'CONCURRENT_TRANSACTIONS',
]);
/** These answers say that the brokers which hold one partition cannot serve it. */
const OF_PARTITION: ReadonlySet<string> = new Set([
  'LEADER_NOT_AVAILABLE',
  'BROKER_NOT_AVAILABLE',
  'LISTENER_NOT_FOUND',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'REQUEST_TIMED_OUT',
  'NETWORK_EXCEPTION',
  'KAFKA_STORAGE_ERROR',
]);
/** This is Kafka's lowest error code. Lower numbers are errors of the client itself, and no answers of a broker. */
const UNKNOWN_SERVER_ERROR = -1;
const WRAPPERS_MAX = 8;

export function findRefusal(errorCode: unknown): Refusal | undefined {
  if (errorCode === 0 || typeof errorCode !== 'number') return undefined;
  if (!Number.isSafeInteger(errorCode) || errorCode < UNKNOWN_SERVER_ERROR) return undefined;
  const code = KAFKA_ERROR_NAMES[errorCode] ?? `KAFKA_ERROR_${errorCode}`;
  const isOrdinary = ORDINARY.has(code);
  return { code, isOfPartition: isOrdinary || OF_PARTITION.has(code), isOrdinary };
}

/**
 * Lists an error and those that it wraps, the outermost first. `@platformatic/kafka` collects the errors of all
 * attempts, of which only the last one is followed, because the client has got past the others.
 */
export function unwrapKafkaError(error: unknown): Fields[] {
  const all: Fields[] = [];
  for (let inner = error; typeof inner === 'object' && inner !== null && all.length < WRAPPERS_MAX;) {
    const fields = fieldsOf(inner);
    all.push(fields);
    inner = Array.isArray(fields.errors) ? (fields.errors as unknown[]).at(-1) : fields.cause;
  }
  return all;
}

/** Returns the answer with which a call of kafkajs or of `@platformatic/kafka` has ended. */
export const findRefusalBehind = (error: unknown): Refusal | undefined =>
  unwrapKafkaError(error)
    .map(({ name, code, apiCode }) => findRefusal(name === 'KafkaJSProtocolError' ? code : apiCode))
    .findLast((refusal) => refusal !== undefined);

export interface RefusedTopic {
  readonly topic: string;
  readonly refusal: Refusal;
}

const refusedTopics = new WeakMap<object, RefusedTopic>();

/** The error that a client makes of an answer names no topic, so the topic is kept for as long as that error lives. */
export function noteRefusedTopic(error: unknown, refused: RefusedTopic): void {
  if (typeof error === 'object' && error !== null) refusedTopics.set(error, refused);
}

/** Returns Kafka's error code and the topic that it concerns, if an answer is behind the error. */
export function identifyRefusal(error: unknown): KafkaRefusal | undefined {
  const [refused] = unwrapKafkaError(error).flatMap((inner) => refusedTopics.get(inner) ?? []);
  if (refused !== undefined) return { code: refused.refusal.code, topic: shownTopic(refused.topic) };
  const refusal = findRefusalBehind(error);
  return refusal && { code: refusal.code };
}
