/** The body of `POST /cluster/exits`: how a process has ended. See `docs/guides/crashes.md`. */
import { z } from 'zod';
import { environmentSchema } from './environment.js';
import { incarnationSchema, nodeIdSchema, serviceSchema, tagsSchema } from './identity.js';
import { failuresSchema } from './traffic.js';

export const FRAMES_LENGTH_MAX = 400;
export const STDERR_LENGTH_MAX = 360;

export const endingSchema = z.object({
  /** `exception`, `rejection`, `exit`, `heap` or `oom`. More may be added. */
  cause: z.string().min(1).max(32),
  code: z.int().optional(),
  signal: z.string().max(16).optional(),
  /** Class and message, redacted. */
  error: z.string().max(256).optional(),
  /** The `FailureClass` of that error, and the target of the call or connection on which it arose. Absent: not known. */
  class: failuresSchema.shape.class,
  via: failuresSchema.shape.via,
  /** Only for an `exit` with a code other than 0. */
  handled: failuresSchema.shape.handled,
  /** The top of the stack: `rateOf (tax.ts:41), from bill (billing.ts:7)`. */
  frames: z.string().max(FRAMES_LENGTH_MAX).optional(),
  /** The last lines of standard error, redacted. */
  stderr: z.string().max(STDERR_LENGTH_MAX).optional(),
});
export type Ending = z.infer<typeof endingSchema>;

export const exitReportSchema = endingSchema.extend({
  nodeId: nodeIdSchema,
  service: serviceSchema,
  incarnation: incarnationSchema,
  /** The member's tag `version`. */
  version: z.string().max(256).optional(),
  /** Those of its tags that say which release it ran, and where. */
  tags: tagsSchema.optional(),
  /** The process ended before its first heartbeat. */
  isAtStart: z.boolean(),
  environment: environmentSchema.optional(),
});
export type ExitReport = z.infer<typeof exitReportSchema>;
