/**
 * A beat: the heartbeat that a member sends once per interval, over Kafka or HTTP.
 *
 * Carries identity, sequence and the sender's monotonic clock, so that gaps are measured where they arise; liveness is
 * judged by the receiver's own clock.
 */
import { z } from 'zod';
import { ASSIGNMENT_LIMITS, assignmentSchema } from './assignments.js';
import { BACKLOGS_MAX, backlogSchema } from './backlogs.js';
import { consumerVerdictSchema } from './consumer-verdict.js';
import { environmentSchema } from './environment.js';
import { factsField } from './facts.js';
import { SHED_MAX, shedSchema } from './shed.js';
import { errorCountsSchema } from './error-counts.js';
import { FRAMES_LENGTH_MAX } from './exits.js';
import {
  incarnationSchema,
  nodeIdSchema,
  probeUrlSchema,
  publicUrl,
  resourcesSchema,
  serviceSchema,
  tagsSchema,
  urlSchema,
  zoneSchema,
} from './identity.js';
import { JOB_REPORTS_MAX, jobReportSchema } from './jobs.js';
import { observesSchema, runtimeSchema, UNCOUNTED_MAX, uncountedSchema } from './observation.js';
import { peersSchema } from './peers.js';
import { hotFunctionSchema, threadPoolSchema } from './strain.js';
import { topicFlowsSchema } from './topic-flows.js';
import {
  CALL_TARGETS_MAX,
  callReportSchema,
  DIGEST_LENGTH,
  FAILING_ROUTES_MAX,
  HISTOGRAMS_MAX,
  HURT_CLIENTS_MAX,
  hurtClientsSchema,
  histogramSchema,
  nearLimitSchema,
  routeReportSchema,
  SUBSCRIPTIONS_MAX,
  topOperationsSchema,
  usageSchema,
  WAITING_ROUTES_MAX,
  waitingSchema,
} from './traffic.js';
import { TURNED_AWAY_MAX, turnedAwaySchema } from './turned-away.js';

export const ratio = z.number().min(0).max(1);

export const checkResultSchema = z.object({
  name: z.string().min(1).max(64),
  ok: z.boolean(),
  /** The reason for a failure, or a status note. At most 256 characters. */
  detail: z.string().max(256).optional(),
  /** While it fails, the member gets no requests. Absent: false. */
  critical: z.boolean().optional(),
  /** Only in the failing check `consumes:GROUP`: why that consumer is stuck. */
  verdict: factsField(consumerVerdictSchema),
});
export type CheckResult = z.infer<typeof checkResultSchema>;

export const vitalsSchema = z.object({
  /** Share of its own CPU limit that the process used since the last beat. 0..1. */
  cpuProcess: ratio,
  /** Share of all cores of the host that were busy since the last beat. 0..1. */
  cpuHost: ratio,
  /** Memory in use against its limit (cgroup or host). 0..1. */
  memory: ratio,
  /** 99th percentile of event-loop delay since the last beat. Milliseconds, >= 0. */
  eventLoopDelayMs: z.number().min(0),
  /** Share of operations that failed since the last beat. 0..1; 0 when there were none. */
  errorRate: ratio,
  /** Checks that the application registered. At most 32. */
  checks: z.array(checkResultSchema).max(32),
  /** Terms of the health score that the member cannot measure. Their readings are 0, and do not count. Absent: none. */
  unmeasured: z
    .object({
      heartbeat: z.boolean().optional(),
      cpu: z.boolean().optional(),
      memory: z.boolean().optional(),
      eventLoop: z.boolean().optional(),
      errors: z.boolean().optional(),
    })
    .optional(),
});
export type Vitals = z.infer<typeof vitalsSchema>;

/** Why a connection to a member failed. */
export const UNREACHED_WHYS = ['no-name', 'refused', 'timeout', 'unreachable'] as const;
export const unreachedSchema = z.object({
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  why: z.enum(UNREACHED_WHYS),
});
export type Unreached = z.infer<typeof unreachedSchema>;
/** Maximum number of unreached members in one beat. */
export const UNREACHED_MAX = 16;

const count = z.int().min(0);
const httpStatus = z.int().min(100).max(999);

/** Requests, messages and operations that a process has finished since its start. Totals survive lost beats. */
export const resultsSchema = z.object({
  count,
  failed: count,
  /** The part of `count` whose outcome was not seen. It has neither succeeded nor failed. Absent: none. */
  unknown: count.optional(),
  /** The most common HTTP status of recent failures. Absent if they were not HTTP responses. */
  status: httpStatus.optional(),
  /** The part of `count` that was answered with 3xx other than 304. Absent: none. */
  redirected: count.optional(),
  /** The same for 4xx. */
  refused: count.optional(),
  /** The part of `refused` that is in no histogram: 404 on a path that this process has never served. */
  unmatched: count.optional(),
  /** The routes that have failed recently. Absent: none. */
  routes: z.array(routeReportSchema).max(FAILING_ROUTES_MAX).optional(),
  /** Failures first, and the others in turn. Absent: none, or clients are not told apart. */
  hurt: z.array(hurtClientsSchema).max(HURT_CLIENTS_MAX).optional(),
  /** Routes and handlers whose work has been under way for over 3 s. Absent: none. */
  waiting: z.array(waitingSchema).max(WAITING_ROUTES_MAX).optional(),
  /** Failing critical checks, each with the call on which it fails. Absent: none is known. */
  failedChecks: z
    .array(z.object({ name: checkResultSchema.shape.name, via: callReportSchema.shape.to }))
    .max(32)
    .optional(),
  /** A few in turn, so that each with new counts comes within about a minute. */
  durations: z.array(histogramSchema).max(HISTOGRAMS_MAX).optional(),
  /** Every 5 s while it has work. */
  usage: usageSchema.optional(),
  /** The digests of the patterns and queues that it consumes, one after the other. */
  subscriptions: z
    .string()
    .max(DIGEST_LENGTH * SUBSCRIPTIONS_MAX)
    .optional(),
  /** Outgoing calls, which are not included in `count` and `failed`. Absent if none are made or counted. */
  calls: z.array(callReportSchema).max(CALL_TARGETS_MAX).optional(),
  /** Every 10 s while it calls a database. */
  operations: topOperationsSchema.optional(),
  /** Every 5 s while work meets errors without failing, and otherwise every 30 s while it has work. */
  errors: errorCountsSchema.optional(),
  /** Every 5 s while a process with a Kafka client has work, or sends. */
  flows: topicFlowsSchema.optional(),
  /** Its scheduled jobs, every 5 s and when one starts after a pause. */
  jobs: z.array(jobReportSchema).max(JOB_REPORTS_MAX).optional(),
  /** The Kafka consumers that are behind. Absent: none, or an agent that does not measure that. */
  backlogs: z.array(backlogSchema).max(BACKLOGS_MAX).optional(),
  /** What its Kafka consumers hold, on a change and every 5 s. Empty: it has none. */
  assignments: z.array(assignmentSchema).max(ASSIGNMENT_LIMITS.consumers).optional(),
  /** Whole each time: when it has changed other than in its counts, and every `PEERS_EVERY_MS`. */
  peers: peersSchema.optional(),
  /** Whether it fails its readiness probe because it is an outlier. Absent: its agent answers no such probe. */
  isEjected: z.boolean().optional(),
});
export type Results = z.infer<typeof resultsSchema>;

/** A member that a gateway finds failing or slow. The figures cover the time since that began, at most 30 s. */
export const faultedSchema = z.object({
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  why: z.enum(['errors', 'slow']),
  /** The time that the figures cover. Milliseconds. */
  windowMs: z.number().min(0),
  count,
  failed: count,
  /** The HTTP status of the latest failure. */
  status: httpStatus.optional(),
  latencyMs: z.number().min(0),
  /** The other members of its service, together. */
  peers: z.object({ members: count, count, failed: count, latencyMs: z.number().min(0) }),
});
export type Faulted = z.infer<typeof faultedSchema>;
/** Maximum number of faulted members in one beat. */
export const FAULTED_MAX = 16;

export const beatSchema = z.object({
  v: z.literal(1),
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  /** Counts the beats of this incarnation from 1. */
  seq: z.int().min(1),
  /** Sender's monotonic clock when the beat was made. Milliseconds since its boot, >= 0. */
  sentMonoMs: z.number().min(0),
  /** Sender's wall clock when the beat was made. No verdict depends on it. Milliseconds since 1970. */
  sentUnixMs: z.int().min(0),
  /** Interval at which the sender means to beat. Milliseconds, 10..60000. */
  intervalMs: z.int().min(10).max(60_000),
  /** `leaving` announces a leave; `left` marks the final beat of an incarnation. */
  state: z.enum(['running', 'leaving', 'left']),
  service: serviceSchema,
  zone: zoneSchema,
  tags: tagsSchema,
  resources: resourcesSchema,
  /** Where the member answers HTTP, `/health/live` included; null when it serves none. */
  httpUrl: urlSchema.overwrite(publicUrl).nullable(),
  /** Where the node's probe port answers, beside its main loop; null when it has none. */
  probeUrl: probeUrlSchema.nullable().default(null),
  /** How long the main loop had been stalled when the beat was made. Milliseconds, >= 0; 0 while it runs. */
  mainLagMs: z.number().min(0).default(0),
  vitals: vitalsSchema,
  /** Members to whose `httpUrl` the sender wants to pass requests, and cannot connect now. Absent: none. */
  unreached: z.array(unreachedSchema).max(UNREACHED_MAX).optional(),
  /** Members whose answers the sender finds failing or slow now. Absent: none. */
  faulted: z.array(faultedSchema).max(FAULTED_MAX).optional(),
  /** Requests that the sender, a gateway, has lately failed itself. Absent: none. */
  shed: z.array(shedSchema).max(SHED_MAX).optional(),
  /** Absent until the process has finished something. */
  results: resultsSchema.optional(),
  /** Where the main loop is blocked: `rateOf (tax.js:41)`. Absent if it runs, or the place is unknown. */
  blockedAt: z.string().max(FRAMES_LENGTH_MAX).optional(),
  /** The memory that it has gained while its event loop is blocked, if that takes it near its heap limit. Bytes. */
  stallGrowth: z.object({ bytes: z.number().min(0), heapLimit: z.number().min(0) }).optional(),
  /** In every heartbeat while its work suffers. Absent: not measured. */
  threadPool: threadPoolSchema.optional(),
  /** The result of the latest sample, in every heartbeat while its event loop stays saturated. Absent: no sample. */
  hotFunction: hotFunctionSchema.optional(),
  /** Resources whose limit the process has nearly reached. Absent: none. */
  nearLimits: z.array(nearLimitSchema).max(4).optional(),
  /** It was asked to stop and goes on, as a container's PID 1 without a handler does. A kill usually follows. */
  hasIgnoredStop: z.boolean().optional(),
  /** In a few of the first heartbeats, then in one of 60 at most, and in those of a leave. */
  environment: environmentSchema.optional(),
  /** What the member runs on. `observation.ts` says when it is sent, and what is assumed without it. */
  runtime: runtimeSchema.optional(),
  /** The kinds of evidence that the sender observes. If a kind is not listed, the lack of such evidence proves nothing. */
  observes: observesSchema.optional(),
  /** The work that is missing from the counts. It is sent together with `observes`. Absent beside that: none is known. */
  uncounted: z.array(uncountedSchema).max(UNCOUNTED_MAX).optional(),
  /** Attempts to join that the sender, a coordinator or gateway, has lately refused. Absent: none. */
  turnedAway: z.array(turnedAwaySchema).max(TURNED_AWAY_MAX).optional(),
});
export type Beat = z.infer<typeof beatSchema>;
