/** What `GET /cluster/performance` answers: how a service or dependency has done. See `docs/guides/page.md`. */
import { z } from 'zod';
import { jobStatusSchema } from './jobs.js';

const amount = z.number().min(0);
const unixMs = z.int().min(0);
/** Null if nothing was timed. Percentiles are right within a fifth. */
const durationMs = amount.nullable();

export const workFiguresSchema = z.object({
  count: amount,
  failed: amount,
  /** The part of `count` whose outcome was not seen. It has neither succeeded nor failed. Absent: none. */
  unknown: amount.optional(),
  /** Answered with 3xx other than 304. Absent: none. */
  redirected: amount.optional(),
  /** The same for 4xx. */
  refused: amount.optional(),
  meanMs: durationMs,
  p50Ms: durationMs,
  p95Ms: durationMs,
});
export type WorkFigures = z.infer<typeof workFiguresSchema>;

/** A part of the mean duration. */
export const timePartSchema = z.object({
  /** `calls` to a target, the wait for its `pool`, the busy `event-loop`, or `other`. More may be added. */
  kind: z.string(),
  /** Key and name of the target. */
  key: z.string().optional(),
  name: z.string().optional(),
  ms: amount,
  /** For each piece of work. */
  calls: amount.optional(),
});
export type TimePart = z.infer<typeof timePartSchema>;

export const performanceRowSchema = workFiguresSchema.extend({
  name: z.string(),
  /** Of a caller or target: `service/web`, `dependency/db:5432`. */
  key: z.string().optional(),
  /** It sums up the calls to other people's servers, of which some always fail. Absent: false. */
  isExternal: z.boolean().optional(),
  /** The most that waited at one time, as in `lines`. Absent: none, or it is a row of `calls`. */
  waiting: amount.optional(),
  perSecond: amount,
  /** Today's baseline, for the same mix of work. Null: none has been learned. */
  usual: z.object({ p50Ms: amount, p95Ms: amount }).nullable(),
  /** Its median or p95 is at least twice the usual, and 50 ms more. */
  isSlow: z.boolean(),
  /** The largest first. Empty for calls, and where the calls of work are not followed. */
  parts: z.array(timePartSchema),
});
export type PerformanceRow = z.infer<typeof performanceRowSchema>;

/** Counts an operation only while it is among the eight of a process that take the most time at its server. */
export const operationRowSchema = z.object({
  /** Such as `SELECT orders`. */
  name: z.string(),
  /** For a service, the server. For a dependency, the calling service. */
  peer: z.string(),
  /** Where its slowest calls were made. Absent: in no work, or not known. */
  route: z.string().optional(),
  count: amount,
  failed: amount,
  perSecond: amount,
  meanMs: durationMs,
  /** Its slow calls that are at the server now, and in none of these figures. Absent: none, or the range is past. */
  waiting: amount.optional(),
  /** Of the time of all operations. */
  share: amount,
});
export type OperationRow = z.infer<typeof operationRowSchema>;

/** One value for each step. Null: not known, or for a share or duration, there was nothing to measure. */
const line = z.array(amount.nullable());

export const rolloutMarkSchema = z.object({ atUnixMs: unixMs, version: z.string(), previous: z.string() });
export type RolloutMark = z.infer<typeof rolloutMarkSchema>;

/** The two versions, within 30 minutes of the start of the rollout. */
export const rolloutComparisonSchema = rolloutMarkSchema.extend({
  /** Routes with enough work on both. */
  comparedCount: amount,
  /** Ten at most. */
  worse: z.array(
    z.object({
      name: z.string(),
      before: workFiguresSchema,
      after: workFiguresSchema,
      isSlower: z.boolean(),
      failsMore: z.boolean(),
    }),
  ),
});
export type RolloutComparison = z.infer<typeof rolloutComparisonSchema>;

export const errorKindSchema = z.object({
  /** A route, a target or a caller. */
  name: z.string(),
  /** May quote members. */
  text: z.string(),
  firstUnixMs: unixMs,
  lastUnixMs: unixMs,
});
export type ErrorKind = z.infer<typeof errorKindSchema>;

export const performanceSchema = z.object({
  key: z.string(),
  name: z.string(),
  /** The start of the first step. */
  fromUnixMs: unixMs,
  untilUnixMs: unixMs,
  stepMs: amount,
  /** Like `total`, of the row that was asked for, or else of all. `callsMs` to `otherMs` add up to `meanMs`. */
  lines: z.object({
    perSecond: line,
    failedShare: line,
    p50Ms: line,
    p95Ms: line,
    meanMs: line,
    callsMs: line,
    poolMs: line,
    eventLoopMs: line,
    otherMs: line,
    /** These five are absent if they would be 0 throughout. */
    unknownShare: line.optional(),
    redirectedShare: line.optional(),
    refusedShare: line.optional(),
    /** The most work or calls that had been under way for over 3 s at one time, and the age of the oldest. */
    waiting: line.optional(),
    waitingMs: line.optional(),
  }),
  total: performanceRowSchema,
  /** The routes, handlers and jobs of a service, or the callers of a dependency. Failing ones first, then slow ones, then by p95. */
  rows: z.array(performanceRowSchema),
  /** All calls of a service, by target, in the same order. */
  calls: z.array(performanceRowSchema),
  /** The ten that take the most time. Absent: none. */
  operations: z.array(operationRowSchema).optional(),
  /** The scheduled jobs of a service as they are now, missed ones first. Absent: none. */
  jobs: z.array(jobStatusSchema).optional(),
  /** The latest first. */
  errors: z.array(errorKindSchema),
  rollouts: z.array(rolloutMarkSchema),
  /** The latest of the day that began before `untilUnixMs`. */
  lastRollout: rolloutComparisonSchema.nullable(),
  /** Sentences on what these figures lack now. */
  unobserved: z.array(z.string()),
  /** A sentence on the work that is missing from all these figures. Show it beside them. Absent: none is known. */
  uncounted: z.string().optional(),
});
export type Performance = z.infer<typeof performanceSchema>;

export const serviceFiguresSchema = z.object({
  name: z.string(),
  /** The work of the last minute. */
  recent: workFiguresSchema.extend({ perSecond: amount }),
  /** The start of the first step. */
  fromUnixMs: unixMs,
  stepMs: amount,
  /** The last 15 minutes. */
  lines: performanceSchema.shape.lines.pick({ perSecond: true, failedShare: true }),
  /** As in the answer for one service. Absent: no work is known to be missing. */
  uncounted: z.string().optional(),
});
export type ServiceFigures = z.infer<typeof serviceFiguresSchema>;

export const servicesPerformanceSchema = z.object({
  /** Those that have reported work within 15 minutes, or have work that is not counted. By name, 200 at most. */
  services: z.array(serviceFiguresSchema),
  omittedCount: amount,
});
export type ServicesPerformance = z.infer<typeof servicesPerformanceSchema>;
