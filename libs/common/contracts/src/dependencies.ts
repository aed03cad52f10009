/** What `GET /cluster/dependencies` answers: whom members call, and how that goes. See `docs/guides/dependencies.md`. */
import { z } from 'zod';
import { jobStatusSchema } from './jobs.js';

/** The calls of one service to one target, in the last 10 s. */
export const callerFiguresSchema = z.object({
  service: z.string(),
  memberCount: z.int().min(0),
  count: z.number().min(0),
  failed: z.number().min(0),
  /** Calls that have waited for too long, and still do. */
  overdue: z.number().min(0),
  meanMs: z.number().min(0),
  /** Of about the last 30 s, over all its members. Absent: not known yet, or their agents are older. */
  p95Ms: z.number().min(0).optional(),
  poolWaitMs: z.number().min(0),
  /** The commonest recent error; empty if there is none. */
  error: z.string(),
  /** The agent does not know this driver, so the figures are those of its new connections. Absent: false. */
  isUnobserved: z.boolean().optional(),
});
export type CallerFigures = z.infer<typeof callerFiguresSchema>;

export const callTargetSchema = z.object({
  /** The key that a problem about this target has: `dependency/db:5432` or `service/billing`. */
  key: z.string(),
  /** `PostgreSQL at db:5432`, or the name of a service. */
  name: z.string(),
  /** `idle`: no call has ended in the last 10 s. */
  state: z.enum(['failing', 'working', 'idle']),
  /** Empty unless it is failing. */
  reason: z.string(),
  callers: z.array(callerFiguresSchema),
  /** Set for one of many hosts that this service calls, such as its customers' webhooks. They count only together. */
  externalOf: z.string().optional(),
  /** The key of the service behind this address, or those of its other names and nodes. 20 at most. Absent: none. */
  aliases: z.array(z.string()).optional(),
});
export type CallTarget = z.infer<typeof callTargetSchema>;

export const clusterDependenciesSchema = z.object({
  /** Addresses that belong to no member. Failing ones come first. */
  dependencies: z.array(callTargetSchema),
  services: z.array(callTargetSchema),
  /** The services that have no member, and only programs that are meant to end. Absent: none. */
  jobServices: z.array(z.object({ name: z.string(), jobs: z.array(jobStatusSchema) })).optional(),
  /** The services with work that Muster cannot see, and so with calls that may be missing here. Absent: none. */
  uncounted: z.array(z.object({ service: z.string(), text: z.string() })).optional(),
  /** Targets beyond the 500 that are listed. */
  omittedCount: z.int().min(0),
});
export type ClusterDependencies = z.infer<typeof clusterDependenciesSchema>;
