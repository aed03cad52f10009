/** The public types for watching consumers. See `docs/guides/stuck-consumers.md`. */
import type { TopicPartition } from '@muster/contracts';

export interface WatchOptions {
  /**
   * For handlers or fetches that are known to take long: no shorter standstill is reported. Milliseconds. Default: learnt
   * from the consumer, at least 6 s for a handler and 11 s for a fetch.
   */
  readonly patienceMs?: number | undefined;
  /**
   * What to do about a stuck consumer: `exit` leaves the cluster and ends the process with code 1; a function can replace
   * the consumer. Coordinators allow it to one member of a group at a time, with growing pauses. Default: nothing.
   */
  readonly remedy?: 'exit' | ((reason: string) => unknown) | undefined;
  /** How long a consumer must stay stuck before it fails liveness. Milliseconds. Default 30000. */
  readonly livenessGraceMs?: number | undefined;
  /** The id of the group. Needed only for `@confluentinc/kafka-javascript`, whose consumers do not expose it. */
  readonly group?: string | undefined;
}

/** Kafka clients differ in the type of their offsets. */
type Offset = string | number | bigint;

export interface RecordPlace extends TopicPartition {
  readonly offset: Offset;
  /** Where the partition ends: its last stable offset if only committed records are read, or else its high watermark. */
  readonly endOffset?: Offset | undefined;
}

export interface ConsumerWatch {
  /** Ends the watch and removes its check. The consumer keeps running. */
  close(): void;
}

/** For any Kafka client: the application reports what its consumer does. */
export interface ConsumerPort extends ConsumerWatch {
  /** The member id that Kafka gave the consumer, after each join. With it, a crash is followed by a hand-over. */
  joined(memberId: string): void;
  /** All partitions that the consumer holds now. */
  assigned(partitions: readonly TopicPartition[]): void;
  /** All partitions that are paused now. */
  paused(partitions: readonly TopicPartition[]): void;
  /** The handler begins with this record, or with a batch of `records` from it on. */
  started(at: RecordPlace, records?: number): void;
  /** The handler is done with everything up to and including this record. */
  progress(at: RecordPlace): void;
  failed(at: RecordPlace, error: unknown): void;
}

/** A consumer of kafkajs 2, by its shape: the agent does not depend on that package. */
export interface KafkaJsConsumer {
  readonly events: object;
  run(config?: never): Promise<void>;
  describeGroup(): Promise<{ readonly groupId: string; readonly state: string }>;
}

/** A consumer of the KafkaJS interface of `@confluentinc/kafka-javascript`, by its shape. */
export interface ConfluentConsumer {
  run(config?: never): Promise<void>;
  assignment(): readonly TopicPartition[];
}

/** A consumer of `@platformatic/kafka`, by its shape. */
export interface PlatformaticConsumer {
  readonly groupId: string;
  readonly memberId: string | null;
  consume(options: never): unknown;
}

export type WatchableConsumer = KafkaJsConsumer | ConfluentConsumer | PlatformaticConsumer;

export interface ConsumerStatus {
  readonly group: string;
  readonly state: 'joining' | 'idle' | 'flowing' | 'working' | 'paused' | 'waiting' | 'stuck';
  /** Only when it is stuck. */
  readonly cause?: 'hanging' | 'failing' | 'not-fetching' | 'crashed';
  readonly reason?: string;
  /** The consumer is stuck in a way that a restart cures, and its `livenessGraceMs` is over. */
  readonly needsRestart: boolean;
}

export interface Liveness {
  /** False if any consumer needs a restart. */
  readonly isAlive: boolean;
  /** Why `isAlive` is false; otherwise empty. */
  readonly reason: string;
  readonly consumers: readonly ConsumerStatus[];
}
