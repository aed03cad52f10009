/**
 * The direct lane: a long-lived connection that an agent keeps to each coordinator. It opens with an HTTP upgrade (`GET
 * /cluster/lane`, `Upgrade: muster-lane`); then both sides write one JSON message per line. A closed lane is evidence
 * in itself: the process at the other end may be gone.
 */
import { z } from 'zod';
import { readBeat } from './beat-reader.js';
import { BEAT_VALUES_MAX } from './beat-codec.js';
import { beatSchema } from './beat.js';
import { beatResultSchema } from './coordinator-api.js';
import { type Decoded, decodeJson, type Format } from './decoded.js';
import { incarnationSchema, nodeIdSchema, probeUrlSchema, urlSchema } from './identity.js';
import { probeResultSchema } from './probe.js';

export const LANE_PATH = '/cluster/lane';
export const LANE_PROTOCOL = 'muster-lane';
/** Longest line, its end included. Bytes. */
export const LANE_LINE_BYTES_MAX = 160 * 1024;

/** Whom to probe. Either address may be missing. With both, the result is `refused` only if both refuse. */
export const probeTargetSchema = z.object({
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  probeUrl: probeUrlSchema.nullable(),
  httpUrl: urlSchema.nullable(),
});
export type ProbeTarget = z.infer<typeof probeTargetSchema>;

const v = z.literal(1);

/** Messages from an agent to a coordinator. */
export const agentMessageSchema = z.discriminatedUnion('kind', [
  /** The first message, repeated when the incarnation increases. */
  z.object({ v, kind: z.literal('hello'), nodeId: nodeIdSchema, incarnation: incarnationSchema }),
  /** Answered by `heard`. */
  z.object({ v, kind: z.literal('beat'), beat: beatSchema }),
  /** The result of a `probe`. `lateMs` is the prober's own event-loop delay; a late prober's timeouts are ignored. */
  z.object({
    v,
    kind: z.literal('probed'),
    id: z.int().min(0),
    result: probeResultSchema,
    mainLagMs: z.number().min(0),
    lateMs: z.number().min(0),
  }),
]);
export type AgentMessage = z.infer<typeof agentMessageSchema>;

/** Messages from a coordinator to an agent. */
export const coordinatorMessageSchema = z.discriminatedUnion('kind', [
  /**
   * Answers `hello`, and is repeated when another process of the node joins or ends. `isGone`: the known incarnation
   * left or failed, so an older process that still runs may continue with a higher number.
   */
  z.object({
    v,
    kind: z.literal('welcome'),
    coordinatorId: nodeIdSchema,
    knownIncarnation: incarnationSchema.nullable(),
    isGone: z.boolean().optional(),
    /** Every coordinator of the group reads compact beats from the bus, and this one asks for them. */
    wantsCompactBeats: z.boolean().optional(),
    /** The prefix of the Kafka topics that this coordinator reads; null if it reads none. Absent before release 2.0. */
    kafkaPrefix: z.string().nullable().optional(),
    /** Number of running coordinators, not counting the welcomed node. */
    coordinatorCount: z.int().min(0).optional(),
  }),
  z.object({
    v,
    kind: z.literal('heard'),
    seq: z.int().min(1),
    result: beatResultSchema,
    /** Limit of the random delay before each reconnect, applied only while the agent can do without this lane. */
    reconnectSpreadMs: z.int().min(0).optional(),
  }),
  /** Asks the agent to probe a member; answered by `probed` with the same id. */
  z.object({
    v,
    kind: z.literal('probe'),
    id: z.int().min(0),
    target: probeTargetSchema,
    timeLimitMs: z.int().min(10).max(10_000),
  }),
  /**
   * Starts or ends draining on an operator action. Every coordinator also sends it after `welcome`. The message with
   * the highest log index wins, so a lagging coordinator cannot undo an action.
   */
  z.object({
    v,
    kind: z.literal('drain'),
    isDraining: z.boolean(),
    reason: z.string().max(512),
    index: z.int().min(0).optional(),
  }),
  /**
   * Sent by the leader, only to an agent that answers a readiness probe. For `forMs` the agent disables keep-alive, and
   * with `isEjected` it fails that probe. The leader must repeat the message, so a pod becomes ready if Muster is down.
   */
  z.object({ v, kind: z.literal('outlier'), isEjected: z.boolean(), forMs: z.int().min(0).max(10_000) }),
]);
export type CoordinatorMessage = z.infer<typeof coordinatorMessageSchema>;
export type OutlierMessage = Extract<CoordinatorMessage, { kind: 'outlier' }>;

/** Nearly all messages of agents are beats, which have a fast path. */
function readBeatMessage(json: unknown): AgentMessage | null {
  const message = json as Readonly<Record<string, unknown>> | null | undefined;
  const beat = message?.v === 1 && message.kind === 'beat' ? readBeat(message.beat) : null;
  return beat === null ? null : { v: 1, kind: 'beat', beat };
}

export const AGENT_MESSAGE_FORMAT: Format<AgentMessage> = {
  name: 'lane message of an agent',
  version: 1,
  schema: agentMessageSchema,
  read: readBeatMessage,
  bytesMax: LANE_LINE_BYTES_MAX,
};
export const COORDINATOR_MESSAGE_FORMAT: Format<CoordinatorMessage> = {
  name: 'lane message of a coordinator',
  version: 1,
  schema: coordinatorMessageSchema,
  bytesMax: LANE_LINE_BYTES_MAX,
};
export const decodeAgentMessage = (json: unknown): Decoded<AgentMessage> =>
  decodeJson(AGENT_MESSAGE_FORMAT, json, BEAT_VALUES_MAX);
export const decodeCoordinatorMessage = (json: unknown): Decoded<CoordinatorMessage> =>
  decodeJson(COORDINATOR_MESSAGE_FORMAT, json);
