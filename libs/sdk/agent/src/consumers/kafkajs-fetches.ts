/**
 * Reads the end offsets in each fetch of kafkajs. Its events show that of a partition only when its batch begins, which
 * may be minutes later, and never for a partition without new records.
 */
import type { ConsumerJudge } from '@muster/consumption';
import type { TopicPartition } from '@muster/contracts';
import { after, fieldsOf, safely } from '../hooks/guards.js';

interface ConsumerGroup {
  readonly memberId: string;
  readonly cluster: { findTopicPartitionMetadata(topic: string): readonly unknown[] };
}

interface Batch extends TopicPartition {
  readonly highWatermark: string;
  readonly fetchedOffset: string | number;
  readonly rawMessages: object;
}

interface FetchResponse {
  readonly responses: readonly {
    readonly partitions: readonly { readonly messages: object; readonly lastStableOffset?: string }[];
  }[];
}

/** Kafka's number for the isolation level at which a consumer gets only committed records. */
export const READ_COMMITTED = 1;

/** A batch drops the last stable offset of its response, but keeps the list of its records, which is the key here. */
const stableEnds = new WeakMap<object, number>();

/** By the id that Kafka gave the consumer, because nothing else leads from the library's inner object to the consumer. */
export const judgesByMemberId = new Map<string, ConsumerJudge>();

function noteEnds({ memberId, cluster }: ConsumerGroup, batches: readonly Batch[]): void {
  const judge = judgesByMemberId.get(memberId);
  if (judge === undefined) return;
  for (const { topic, partition, highWatermark, fetchedOffset, rawMessages } of batches) {
    const work = judge.findHeld(topic, partition);
    if (work === undefined) continue;
    work.noteStableEnd(stableEnds.get(rawMessages) ?? -1, Number(highWatermark));
    work.fetched(Number(highWatermark), Number(fetchedOffset));
    work.partitionCount ||= cluster.findTopicPartitionMetadata(topic).length;
  }
}

/** Takes the exports of `src/consumer/consumerGroup.js`. The library gets its own promise, and handles a rejection. */
export function followFetches(exports: unknown): void {
  after(fieldsOf(exports).prototype, 'fetch', (fetching: Promise<readonly Batch[]>, group: ConsumerGroup) => {
    fetching.then(
      (batches) => safely(() => noteEnds(group, batches)),
      () => undefined,
    );
  });
}

function noteStableEnds({ responses }: FetchResponse): void {
  for (const { partitions } of responses)
    for (const { messages, lastStableOffset } of partitions) stableEnds.set(messages, Number(lastStableOffset));
}

/** Takes the exports of `src/broker/index.js`. */
export function followStableEnds(exports: unknown): void {
  after(fieldsOf(exports).prototype, 'fetch', (fetching: Promise<FetchResponse>, _, [request]) => {
    if (fieldsOf(request).isolationLevel !== READ_COMMITTED) return;
    fetching.then(
      (response) => safely(() => noteStableEnds(response)),
      () => undefined,
    );
  });
}
