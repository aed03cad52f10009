/** The records that wait for one Kafka consumer, as its own process sees them. All times are on that process's clock. */
import { z } from 'zod';
import { TOPIC_LENGTH_MAX } from './topic-flows.js';

/** In one heartbeat. Those with the longest wait come first. */
export const BACKLOGS_MAX = 8;

const count = z.int().min(0);
const ms = z.number().min(0);

export const backlogSchema = z.object({
  /** As in the name of the consumer's check. */
  group: z.string().min(1).max(64),
  /** With `partition`: the one that has `skew`, and otherwise the one whose records wait longest. */
  topic: z.string().min(1).max(TOPIC_LENGTH_MAX),
  partition: count,
  /** The records of that partition have waited at least this long. */
  waitMs: ms,
  /** The records that are known to wait, in all partitions of the consumer. More may have come since its last fetch. */
  records: count,
  /** The time since the consumer was last up to date. */
  forMs: ms,
  /** The consumer has started, got partitions, gone back, or stood still since then. Absent: false. */
  isInherited: z.boolean().optional(),
  /** Only while the backlog grows: for how long, by how many records, and how many were handled meanwhile. */
  growth: z.object({ forMs: ms, records: count, handled: count }).optional(),
  /** Only if the topic has other partitions, and this one got far more records than any other that the consumer holds. */
  skew: z
    .object({
      records: count,
      /** The records that all other partitions got meanwhile. Absent unless the consumer is known to hold them all. */
      others: count.optional(),
    })
    .optional(),
});
export type Backlog = z.infer<typeof backlogSchema>;
