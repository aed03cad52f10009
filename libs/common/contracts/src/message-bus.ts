/**
 * The port through which everything talks to Kafka, or to the embedded bus on one machine.
 *
 * Types only; adapters live in `messaging`, and one contract suite tests them against this interface.
 */
import type { TopicSpec } from './topics.js';

export interface OutgoingRecord {
  /** Records with equal keys go to one partition, in order; null spreads. Compacted topics need one. */
  readonly key: string | null;
  /** Null, with a key, is a tombstone: on a compacted topic it removes the key. */
  readonly value: Uint8Array | null;
  readonly headers?: Readonly<Record<string, string>>;
  /** The partition to go to, whatever the key; by default the key decides. */
  readonly partition?: number;
}

export interface BusRecord {
  readonly key: string | null;
  /** Null is a tombstone on a compacted topic. */
  readonly value: Uint8Array | null;
  readonly headers: Readonly<Record<string, string>>;
  /** Position in the partition; grows, but gaps are normal. Decimal. */
  readonly offset: bigint;
  readonly timestampUnixMs: number;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface PartitionOffsets {
  /** Records below this offset were deleted. */
  readonly start: bigint;
  /** Offset that the next record will get. */
  readonly end: bigint;
}

export interface RecordBatch extends TopicPartition {
  /** In offset order, at least one. */
  readonly records: readonly BusRecord[];
  /** Offset that the next record of the partition will get. */
  readonly highWatermark: bigint;
  /** True once the partition was revoked. Stop then: another consumer may process the same records. */
  isStale(): boolean;
  /** Keeps the group from giving the partition away during long work; cheap, call it between steps. */
  heartbeat(): Promise<void>;
  /** Sends a record that cannot be processed to `<topic>.dead-letter` with the reason; resolves when acknowledged. */
  deadLetter(record: BusRecord, reason: string): Promise<void>;
}

export interface SubscribeOptions {
  readonly topics: readonly string[];
  /** Members of a group share the partitions. For "everybody reads everything" use a group of one's own. */
  readonly group: string;
  /** A text about this member, which others can read with `groupLabels`. */
  readonly label?: string;
  /** Where a group without committed offsets begins. */
  readonly from: 'earliest' | 'latest';
  /**
   * Who remembers positions: `bus` commits after each batch that was handled (at least once);
   * a function returns the next offset for newly assigned partitions (missing entries: `from`), and the handler stores
   * positions itself (exactly once).
   */
  readonly positions?: 'bus' | ((assigned: readonly TopicPartition[]) => Promise<ReadonlyMap<string, bigint>>);
  /**
   * Only with a `positions` function, where commits merely show the group's lag. `periodic` commits once a second in the
   * background, and not on close. False commits nothing, so that a temporary reader leaves no lagging group behind.
   */
  readonly commits?: 'periodic' | boolean;
  /** Bytes of one fetch from a Kafka broker; a larger record still arrives. Default 8 MiB. */
  readonly fetchBytesMax?: number;
  /**
   * A Kafka broker may hold records back for this long, so that those which arrive one by one share a fetch. It answers
   * sooner once many have gathered. Default: it answers at the first record.
   */
  readonly gatherMs?: number;
  /** Batches of different partitions handled at once. Count, 1..64. Default 1. */
  readonly partitionsConcurrent?: number;
  /**
   * Handles one batch; one call per partition at a time. Resolved: the batch is done. Rejected with a `RetryLater`: the
   * same batch comes again after a growing pause, without end. Rejected with anything else: it is tried again a bounded
   * number of times, then record by record, and records that still fail go to the dead-letter topic.
   */
  readonly onBatch: (batch: RecordBatch) => Promise<void>;
}

/** Thrown by a handler when the fault lies outside the records (database down): nothing is skipped, the bus waits. */
export class RetryLater extends Error {
  override readonly name = 'RetryLater';
}

/** Key of the map that `positions` returns. */
export const partitionKey = (at: TopicPartition): string => `${at.topic}/${at.partition}`;

export interface Subscription {
  /** Resolves when partitions were assigned for the first time and reading has begun. */
  readonly ready: Promise<void>;
  /** Partitions held now. */
  assigned(): readonly TopicPartition[];
  /** The id that Kafka gave this member of the group; null before it has joined. Absent on other buses. */
  memberId?(): string | null;
  /** Records not yet handled, over the partitions held. Count; null before the first batch or position is known. */
  lag(): number | null;
  /** Stops fetching; held until `resume`. */
  pause(): void;
  resume(): void;
  /** Finishes the running batch, commits, leaves the group. */
  close(): Promise<void>;
}

/** An operation that the brokers deny to this process. */
export interface BusRefusal {
  readonly action: 'create' | 'read' | 'write';
  readonly topic: string;
  /** The cause and its remedy, for operators. */
  readonly reason: string;
}

export interface BusStatus {
  readonly state: 'connecting' | 'up' | 'down';
  /** Why, when down; empty otherwise. */
  readonly detail: string;
  readonly sinceUnixMs: number;
  /** Whether it was up at some time before this state began. A bus is `down` after its first failed attempt, too. */
  readonly wasUp?: boolean;
  /** Absent when nothing is refused. A refusal ends when a retry of the operation succeeds. */
  readonly refusals?: readonly BusRefusal[];
}

export interface MessageBus {
  readonly kind: 'kafka' | 'embedded';
  /**
   * Creates what is missing and waits until it can be used. Topics that exist are used as they are, with more or fewer
   * partitions, too; throws when one would lose records that are to be kept.
   */
  ensureTopics(topics: readonly TopicSpec[]): Promise<void>;
  /** Partitions that a topic has now. Absent where topics always have as many as their specification says. */
  partitionCount?(topic: string): Promise<number>;
  /** Needs no more than the right to write to the topic. Absent on the embedded bus, which cannot delete topics. */
  partitionOffsets?(at: TopicPartition): Promise<PartitionOffsets>;
  /** The labels of the members that a group has now. Null while the bus cannot tell, as during a rebalance. */
  groupLabels?(group: string): Promise<readonly string[] | null>;
  /**
   * Resolves when all in-sync replicas have every record. Rejects with a `BusError`; its `retriable` says whether the
   * same call may work later. Rejects at once with `BUS_BACKPRESSURE` when too much is waiting, and with `BUS_DOWN`
   * when the bus is known to be down.
   */
  publish(topic: string, records: readonly OutgoingRecord[]): Promise<void>;
  subscribe(options: SubscribeOptions): Promise<Subscription>;
  status(): BusStatus;
  close(): Promise<void>;
}

export type BusErrorCode =
  | 'BUS_DOWN'
  | 'BUS_BACKPRESSURE'
  | 'BUS_TIMEOUT'
  | 'BUS_RECORD_TOO_LARGE'
  | 'BUS_TOPIC_SHAPE'
  | 'BUS_FAILED';

export class BusError extends Error {
  override readonly name = 'BusError';
  constructor(
    readonly code: BusErrorCode,
    readonly retriable: boolean,
    message: string,
    options?: { cause?: unknown },
  ) {
    super(`${code}: ${message}`, options);
  }
}
