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
}

/** Kafka clients differ in the type of their offsets. */
type Offset = string | number | bigint;

export interface RecordPlace extends TopicPartition {
  readonly offset: Offset;
  /** The high watermark of the partition, if the client tells it. */
  readonly endOffset?: Offset | undefined;
}

export interface ConsumerWatch {
  /** Ends the watch and takes its check away. The consumer goes on. */
  close(): void;
}

/** For any Kafka client: the application reports what its consumer does. */
export interface ConsumerPort extends ConsumerWatch {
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
