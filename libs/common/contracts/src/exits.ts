/** The bodies of `POST /cluster/exits` and `/cluster/runs`: how a process has ended, and how the run of a job goes. */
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
  /** Only if that error is Kafka's refusal of a send: the topic of that send, and the handler that made it. */
  topic: failuresSchema.shape.topic,
  sentBy: failuresSchema.shape.sentBy,
  /** Only for an `exit` with a code other than 0. */
  handled: failuresSchema.shape.handled,
  /** The top of the stack: `rateOf (tax.ts:41), from bill (billing.ts:7)`. */
  frames: z.string().max(FRAMES_LENGTH_MAX).optional(),
  /** The last lines of standard error, redacted. */
  stderr: z.string().max(STDERR_LENGTH_MAX).optional(),
});
export type Ending = z.infer<typeof endingSchema>;

/** A process as one run of a program that is meant to end. */
export const runSchema = z.object({
  job: z.string().regex(/^[\w.-]{1,63}$/),
  /** The time since the process started. */
  ageMs: z.number().min(0),
  /**
   * Why it may be a run. It is one for certain if it is `scheduled`, in the pod of a CronJob, or `declared` by a setting.
   * Any other process has neither listened nor consumed: a `script` shows no sign of a service, a `named` one has
   * `MUSTER_SERVICE`, and a `server` has loaded a framework or is what `package.json` starts. More may be added.
   */
  evidence: z.string().min(1).max(32),
});
export type Run = z.infer<typeof runSchema>;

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
  /** Only for a process that ended at its start, and may have been a run. */
  run: runSchema.optional(),
});
export type ExitReport = z.infer<typeof exitReportSchema>;

/** A run reports at its start, every few seconds, and at its end. Each report is complete. */
export const runReportSchema = exitReportSchema
  .pick({ nodeId: true, service: true, incarnation: true, version: true, tags: true })
  .extend({
    run: runSchema,
    /** `withdrawn`: the process has turned out to be no run. */
    state: z.enum(['running', 'ended', 'withdrawn']),
    /** Only in the state `ended`. It has a `signal` if the process was asked to stop, whatever its exit code is. */
    ending: endingSchema.optional(),
  });
export type RunReport = z.infer<typeof runReportSchema>;
