/** The partitions that the Kafka consumers of one process hold. Each report is complete, and replaces the one before. */
import { z } from 'zod';
import { TOPIC_LENGTH_MAX } from './topic-flows.js';

/** In one heartbeat, over all its consumers. A consumer of which topics are left out says so. */
export const ASSIGNMENT_LIMITS = { consumers: 32, topics: 128, heldPartitions: 2048 } as const;
/** A topic with more partitions is left out. */
export const PARTITION_COUNT_MAX = 10_000;

export const topicAssignmentSchema = z.object({
  topic: z.string().min(1).max(TOPIC_LENGTH_MAX),
  /** Empty: the consumer subscribes to the topic, and has got none of its partitions. */
  held: z.array(z.int().min(0)).max(ASSIGNMENT_LIMITS.heldPartitions),
  /** All partitions of the topic, as the client has last heard. Absent: not known. */
  partitionCount: z.int().min(1).max(PARTITION_COUNT_MAX).optional(),
  /** The records of this topic that the consumer has handled since it was made. */
  handled: z.int().min(0),
});
export type TopicAssignment = z.infer<typeof topicAssignmentSchema>;

export const assignmentSchema = z.object({
  /** As in the name of the consumer's check. */
  group: z.string().min(1).max(64),
  /** The id of its Kafka cluster. Absent: its client does not show that. */
  kafka: z.string().min(1).max(64).optional(),
  /** Kafka keeps the partitions of a consumer that has ended for up to this long. Milliseconds. */
  sessionMs: z.int().min(0),
  /** It waits for an assignment, so what it holds is not settled. Absent: false. */
  isJoining: z.boolean().optional(),
  /** It subscribes to more than is listed. Absent: false. */
  isTruncated: z.boolean().optional(),
  topics: z.array(topicAssignmentSchema).max(ASSIGNMENT_LIMITS.topics),
});
export type Assignment = z.infer<typeof assignmentSchema>;
