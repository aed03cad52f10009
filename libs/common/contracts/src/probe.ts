/**
 * The probe port answers every connection with one line of JSON that identifies the member, and closes it. It is served
 * outside the main loop, so that a frozen application can be told from a dead one.
 */
import { z } from 'zod';
import { type Decoded, decodeJson, type Format } from './decoded.js';
import { incarnationSchema, nodeIdSchema } from './identity.js';

export const probeAnswerSchema = z.object({
  v: z.literal(1),
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  /** How long the main loop has been stalled. Milliseconds, >= 0. */
  mainLagMs: z.number().min(0),
});
export type ProbeAnswer = z.infer<typeof probeAnswerSchema>;

export const PROBE_ANSWER_FORMAT: Format<ProbeAnswer> = {
  name: 'probe answer',
  version: 1,
  schema: probeAnswerSchema,
  bytesMax: 1024,
};
export const decodeProbeAnswer = (json: unknown): Decoded<ProbeAnswer> => decodeJson(PROBE_ANSWER_FORMAT, json);

/**
 * The result of a probe.
 * - `answered`: the expected process answered.
 * - `accepted`: the kernel accepted the connection but nothing answered, so the process exists and does not run.
 * - `refused`: nothing listens there, or another process answered, so the process is gone.
 * - `silent`: no response, which alone proves nothing.
 */
export const PROBE_RESULTS = ['answered', 'accepted', 'refused', 'silent'] as const;
export const probeResultSchema = z.enum(PROBE_RESULTS);
export type ProbeResult = z.infer<typeof probeResultSchema>;
