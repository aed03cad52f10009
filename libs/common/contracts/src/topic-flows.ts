/**
 * What a process takes in, and how many Kafka records it sends for that. Input and output cover the same interval, so a
 * lost heartbeat does not change their ratio.
 */
import { z } from 'zod';
import { ROUTE_LENGTH_MAX } from './traffic.js';

/** In one heartbeat. Inputs for which records have been sent come first, and then the busiest. */
export const FLOW_INPUTS_MAX = 24;
export const FLOW_OUTPUTS_MAX = 32;
export const TOPIC_LENGTH_MAX = 249;

const count = z.int().min(0);
const topic = z.string().min(1).max(TOPIC_LENGTH_MAX);

export const flowInputSchema = z.object({
  /** A route, handler or job. */
  of: z.string().min(1).max(ROUTE_LENGTH_MAX),
  /** The topic that a handler reads. */
  topic: topic.optional(),
  /** Its requests, records or runs that have ended well. */
  n: count,
  /** The records of a topic on which the handler has failed. They are no part of `n`. Absent: none, or not known. */
  failed: count.optional(),
  /** Its records that have met an error, whether or not they then failed. Absent: none, or not known. */
  withError: count.optional(),
});
export type FlowInput = z.infer<typeof flowInputSchema>;

export const flowOutputSchema = z.object({
  topic,
  /** The input for which they were sent. Empty: outside of any. Absent: not known, as before Node 24. */
  of: z.string().max(ROUTE_LENGTH_MAX).optional(),
  /** The records that were given to the producer, whether or not Kafka took them. */
  n: count,
  /** The part of `n` that was sent by a topic's handler that has met an error. Absent: none, or not known. */
  afterError: count.optional(),
});
export type FlowOutput = z.infer<typeof flowOutputSchema>;

/** The flows of the `spanMs` before the process had the age `upMs`. */
export const topicFlowsSchema = z.object({
  upMs: z.number().min(0),
  spanMs: z.number().min(0),
  inputs: z.array(flowInputSchema).max(FLOW_INPUTS_MAX),
  outputs: z.array(flowOutputSchema).max(FLOW_OUTPUTS_MAX),
  /** There were more outputs than a heartbeat holds, so a topic that is missing may still flow. Absent: false. */
  isTruncated: z.boolean().optional(),
});
export type TopicFlows = z.infer<typeof topicFlowsSchema>;
