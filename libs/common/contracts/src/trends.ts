/** The response of `GET /cluster/trends`: the last hour, as one gateway saw it. See `docs/guides/page.md#trends`. */
import { z } from 'zod';
import { consumptionStateSchema } from './consumer-groups.js';
import { memberStatusSchema } from './member.js';
import { reasonFactsField } from './reasons.js';

/** One value for each step, oldest first, with three significant digits. Null: no reading. Absent: none in any step. */
const series = z.array(z.number().min(0).nullable()).optional();

/** A change of a member. */
export const trendEventSchema = z.object({
  /** When the gateway learnt of it. Milliseconds since 1970. */
  atUnixMs: z.int().min(0),
  nodeId: z.string(),
  from: memberStatusSchema.nullable(),
  to: memberStatusSchema,
  reason: z.string(),
  reasonFacts: reasonFactsField,
  /** Describes a change other than of the status. */
  update: z.string().optional(),
  updateFacts: reasonFactsField,
});
export type TrendEvent = z.infer<typeof trendEventSchema>;

export const groupTrendSchema = z.object({
  group: z.string(),
  kafka: z.string().nullable(),
  /** The highest lag of each step. */
  lagRecords: series,
  lagSeconds: series,
  /** When the group got into trouble or out of it, oldest first. */
  changes: z.array(z.object({ atUnixMs: z.int().min(0), state: consumptionStateSchema })),
});
export type GroupTrend = z.infer<typeof groupTrendSchema>;

export const trendsSchema = z.object({
  /** Begin of the first step: an hour ago, or when the gateway started. Milliseconds since 1970. */
  fromUnixMs: z.int().min(0),
  stepMs: z.int().min(1),
  /** The length of every series. The last step is still under way. */
  steps: z.int().min(1),
  /** Nothing is recorded about the subject, and the gateway has no room for more of its kind. */
  isOverLimit: z.boolean(),
  /** The lowest health score; of a service, that of its worst member. 0..100. */
  score: series,
  /** The highest share of failed operations that a heartbeat reported. 0..1. */
  errorRate: series,
  /** Attempts that this gateway made, and those of them that got no whole answer, or one of 500 or more. */
  requests: series,
  failedRequests: series,
  /** The highest recent time until an answer began, as this gateway's router estimates it. Milliseconds. */
  latencyMs: series,
  /** The group that was asked for, or those in which the member or service consumes: troubled ones first. */
  groups: z.array(groupTrendSchema),
  /** The latest changes of the member, or of the members of the service or group, oldest first. */
  events: z.array(trendEventSchema),
});
export type Trends = z.infer<typeof trendsSchema>;
