/** Decodes the records of Muster's topics as a Kafka client hands them over. No function here throws. */
import { BEAT_FORMAT } from './beat-codec.js';
import type { Beat } from './beat.js';
import { CLUSTER_EVENT_FORMAT, type ClusterEvent } from './cluster-event.js';
import { BeatDecoder } from './compact-beat.js';
import { decode, type Decoded, decodeJson, type Format } from './decoded.js';
import { LOG_FORMAT } from './log-codec.js';
import type { LogRecord } from './log-record.js';
import { MEMBER_FORMAT, type MemberRecord } from './member.js';

/** A Kafka record. Its parts may be bytes, as from kafkajs, text, or parsed JSON, as from `KafkaContext.getMessage()`. */
export interface TopicMessage {
  readonly key?: unknown;
  readonly value?: unknown;
}

export type MembershipChange =
  /** The member's latest record, which replaces any earlier one. */
  | { readonly kind: 'member'; readonly nodeId: string; readonly member: MemberRecord }
  /** The member was forgotten. It may be one that the reader never knew. */
  | { readonly kind: 'removed'; readonly nodeId: string };

/** For `cluster.membership`, where a record without a value removes the member that its key names. */
export function decodeMembershipMessage(message: TopicMessage): Decoded<MembershipChange> {
  const { key, value } = message;
  if (value === null) {
    const nodeId = key instanceof Uint8Array ? new TextDecoder().decode(key) : key;
    return typeof nodeId === 'string' && nodeId !== ''
      ? { kind: 'ok', value: { kind: 'removed', nodeId } }
      : { kind: 'malformed', reason: `${MEMBER_FORMAT.name} has neither a value nor a key` };
  }
  const decoded = decodeValue(MEMBER_FORMAT, message);
  if (decoded.kind !== 'ok') return decoded;
  return { kind: 'ok', value: { kind: 'member', nodeId: decoded.value.nodeId, member: decoded.value } };
}

/** For `cluster.events`. */
export const decodeEventMessage = (message: TopicMessage): Decoded<ClusterEvent> =>
  decodeValue(CLUSTER_EVENT_FORMAT, message);

/** For `logs.records`. */
export const decodeLogMessage = (message: TopicMessage): Decoded<LogRecord> => decodeValue(LOG_FORMAT, message);

/** For `cluster.heartbeats`. It reads the compact form only from bytes. `BeatDecoder` is faster for many of those. */
export const decodeHeartbeatMessage = (message: TopicMessage): Decoded<Beat> =>
  message.value instanceof Uint8Array ? new BeatDecoder().decode(message.value) : decodeValue(BEAT_FORMAT, message);

function decodeValue<T>(format: Format<T>, { value }: TopicMessage): Decoded<T> {
  if (value === undefined)
    return { kind: 'malformed', reason: `${format.name}: pass the Kafka record, with its key and value` };
  if (value instanceof Uint8Array) return decode(format, value);
  return typeof value === 'string' ? decode(format, new TextEncoder().encode(value)) : decodeJson(format, value);
}
