/**
 * The relay: an agent that cannot reach a coordinator sends its requests to a gateway instead, below
 * `/cluster/via/COORDINATOR`. Its lane is then a series of ordinary requests, which every HTTP proxy passes.
 */
import { z } from 'zod';
import { incarnationSchema, nodeIdSchema } from './identity.js';
import { coordinatorMessageSchema, LANE_LINE_BYTES_MAX } from './lane.js';

export const VIA_PATH = '/cluster/via';
export type ViaPath = typeof VIA_PATH;

/** A member has this tag while it uses a relayed lane. Its value is the base URL under which it reaches the gateways. */
export const VIA_TAG = 'muster-via';
export type ViaTag = typeof VIA_TAG;

/** An agent adds no message to a request that has 64 KiB already. Bytes. */
export const LANE_REQUEST_BYTES_MAX = 96 * 1024 + LANE_LINE_BYTES_MAX;
const MESSAGES_MAX = 16;

/** The body of `POST /cluster/lane`. */
export const laneRequestSchema = z.object({
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  /** Asks for a new welcome, because the agent is new or may have missed an answer. */
  isFirst: z.boolean(),
  /** Messages as on a direct lane, without the hello. Each is decoded by itself. */
  messages: z.array(z.unknown()).max(MESSAGES_MAX),
});
export type LaneRequest = z.infer<typeof laneRequestSchema>;

/** All that the coordinator has had to say since the previous request. */
export const laneAnswerSchema = z.object({ messages: z.array(coordinatorMessageSchema) });
export type LaneAnswer = z.infer<typeof laneAnswerSchema>;
