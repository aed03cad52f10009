/** The response of `GET /cluster/groups`: the progress of each consumer group. See `docs/guides/stuck-consumers.md`. */
import { z } from 'zod';
import { backlogSchema } from './backlogs.js';
import { consumerVerdictSchema } from './consumer-verdict.js';
import { factsField } from './facts.js';
import { nodeIdSchema } from './identity.js';

/** Worst first. A group has the worst state of its partitions. */
export const consumptionStateSchema = z.enum([
  'stuck',
  'overtaken',
  'falling-behind',
  'going-back',
  'unowned',
  'paused',
  'catching-up',
  'flowing',
  'idle',
  'unknown',
]);
export type ConsumptionState = z.infer<typeof consumptionStateSchema>;

const progress = {
  state: consumptionStateSchema,
  /** The reason for the state; empty where the state says it all. */
  detail: z.string(),
  /** Offsets between the committed one and the end. Null: not known. */
  lagRecords: z.number().nullable(),
  /** How long the oldest unread record has been seen waiting. Null: not known. */
  lagSeconds: z.number().nullable(),
};

export const groupPartitionSchema = z.object({
  topic: z.string(),
  partition: z.int(),
  ...progress,
  offset: z.number().nullable(),
  /** The consumer that holds the partition. `nodeId` is null if it is not a known member of the cluster. */
  owner: z.object({ clientId: z.string(), host: z.string(), nodeId: z.string().nullable() }).nullable(),
});
export type GroupPartition = z.infer<typeof groupPartitionSchema>;

export const groupBacklogSchema = z.object({
  nodeId: z.string(),
  topic: z.string(),
  partition: z.int(),
  /** The records of that partition have waited at least this long. */
  waitSeconds: z.number(),
  /** The wait is long, and the consumer is not just catching up: the backlog keeps growing, or the partition is hot. */
  isExcessive: z.boolean(),
  growth: backlogSchema.shape.growth,
  /** Only if this partition alone causes the backlog. */
  hot: backlogSchema.shape.skew,
});
export type GroupBacklog = z.infer<typeof groupBacklogSchema>;

export const consumerGroupSchema = z.object({
  /** Name in `groups.kafka`; null for a group known only from its members' reports. */
  kafka: z.string().nullable(),
  group: z.string(),
  ...progress,
  stuckPartitions: z.int(),
  /** Only while the group is stuck: one per stalled consumer, at most 20. `nodeId` as in a partition's owner. */
  reasons: z
    .array(
      z.object({ nodeId: z.string().nullable(), reason: z.string(), reasonFacts: factsField(consumerVerdictSchema) }),
    )
    .optional(),
  /** Members of the cluster that consume in it. */
  members: z.array(z.string()),
  /** The topics of its partitions, sorted. Absent for a group known only from its members' reports. */
  topics: z.array(z.string()).optional(),
  /** Only while an agent reports that its consumer is behind: the worst such report. */
  backlog: groupBacklogSchema.optional(),
  /** Only in the answer about one group. */
  partitions: z.array(groupPartitionSchema).optional(),
});
export type ConsumerGroup = z.infer<typeof consumerGroupSchema>;

export const consumerGroupsSchema = z.object({
  /** Each Kafka cluster that is queried. `problem` says what cannot be read and why; empty when all is well. */
  kafkas: z.array(
    z.object({
      name: z.string(),
      problem: z.string(),
      /** Only with `groups.removeCrashed`. `problem` says what keeps crashed members from being removed. */
      handOver: z.object({ problem: z.string() }).optional(),
    }),
  ),
  /** Worst first. */
  groups: z.array(consumerGroupSchema),
});
export type ConsumerGroups = z.infer<typeof consumerGroupsSchema>;

export const remedyRequestSchema = z.object({ nodeId: nodeIdSchema, group: z.string().min(1).max(1024) });

/** The answer to a stuck member that asks whether it may apply its remedy now. */
export const remedyTurnSchema = z.object({ granted: z.boolean(), waitMs: z.number().min(0) });
export type RemedyTurn = z.infer<typeof remedyTurnSchema>;
