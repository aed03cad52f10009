/**
 * Reads what a consumer of kafkajs holds. Its events show neither the topics of which it has got no partition, nor how
 * many partitions there are, so the library's inner object is read.
 */
import { fieldsOf, follow } from '../hooks/guards.js';
import { placesIn } from './kafkajs-handlers.js';
import type { Holding } from './watch.js';

interface ConsumerGroup {
  readonly memberId: string;
  readonly groupProtocol?: string;
  readonly sessionTimeout: number;
  readonly topicsSubscribed: readonly string[];
  readonly cluster: {
    readonly brokerPool: { readonly metadata?: { readonly clusterId?: unknown } | null };
    findTopicPartitionMetadata(topic: string): readonly unknown[];
  };
  assigned(): Parameters<typeof placesIn>[0];
}

/** A client of NestJS needs one partition of each reply topic. No records go to the others, whoever holds them. */
const REPLY_PROTOCOL = 'NestReplyPartitionAssigner';

/** By the id that Kafka gave the consumer. Its watch adds the entry when the library announces a join. */
export const holdingsByMemberId = new Map<string, KafkaJsHolding>();
const joining = new WeakSet<ConsumerGroup>();

export class KafkaJsHolding {
  group: ConsumerGroup | undefined;

  /** Undefined until the consumer has joined, and for a library that is bundled. */
  read(hasStopped: boolean): Holding | undefined {
    const { group } = this;
    if (group === undefined) return undefined;
    const isOfReplies = group.groupProtocol === REPLY_PROTOCOL;
    return {
      kafka: group.cluster.brokerPool.metadata?.clusterId,
      sessionMs: group.sessionTimeout,
      isJoining: hasStopped || joining.has(group),
      subscribed: isOfReplies ? [] : group.topicsSubscribed,
      held: isOfReplies ? [] : placesIn(group.assigned()),
      countPartitions: (topic) => group.cluster.findTopicPartitionMetadata(topic).length,
    };
  }
}

const nothing = (): void => undefined;

/** Takes the exports of `src/consumer/consumerGroup.js`. A consumer whose join has failed still counts as joining. */
export function followJoins(exports: unknown): void {
  follow(fieldsOf(exports).prototype, 'joinAndSync', (group: ConsumerGroup) => {
    joining.add(group);
    const succeeded = (): void => {
      joining.delete(group);
      const holding = holdingsByMemberId.get(group.memberId);
      if (holding !== undefined) holding.group = group;
    };
    return { succeeded, failed: nothing, drop: nothing };
  });
}
