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
}

/** By the id that Kafka gave the consumer, because nothing else leads from the library's inner object to the consumer. */
export const judgesByMemberId = new Map<string, ConsumerJudge>();

function noteEnds({ memberId, cluster }: ConsumerGroup, batches: readonly Batch[]): void {
  const judge = judgesByMemberId.get(memberId);
  if (judge === undefined) return;
  for (const { topic, partition, highWatermark, fetchedOffset } of batches) {
    const work = judge.findHeld(topic, partition);
    if (work === undefined) continue;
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
