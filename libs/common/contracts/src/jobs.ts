/**
 * What a process reports about its scheduled jobs. Each report is complete for its job, so a coordinator that has missed
 * heartbeats still learns of the last run. Times are relative to the heartbeat, so no clocks are compared.
 */
import { z } from 'zod';
import { ROUTE_LENGTH_MAX } from './traffic.js';

/** In one heartbeat. A process with more jobs sends them in turns. */
export const JOB_REPORTS_MAX = 16;
/** Further jobs of a process are not reported. */
export const JOBS_MAX = 100;

const durationMs = z.number().min(0);
const jobName = z.string().min(1).max(ROUTE_LENGTH_MAX);

export const jobReportSchema = z.object({
  /** `job NAME`, as in its histogram. */
  of: jobName,
  /** The time since this process scheduled it. */
  ageMs: durationMs,
  /** The runs that this process has started. */
  runs: z.int().min(0),
  /** The time since the latest of them started. Absent: none has. */
  startedMs: durationMs.optional(),
  /** That run has not ended. Absent: false. */
  isRunning: z.boolean().optional(),
  /** The run that ended last, `agoMs` ago. */
  ended: z.object({ agoMs: durationMs, tookMs: durationMs, isFailed: z.boolean() }).optional(),
  /** Absent: it has no declared schedule that the agent can read. */
  schedule: z
    .object({
      /** The time until the first run that the schedule demands after the latest one. Negative: that run is late. */
      dueInMs: z.number(),
      /** The time until the next run by the schedule, whether or not an earlier one is late. */
      nextInMs: durationMs,
      /** The schedule counts from the start of the process, not by the calendar. Absent: false. */
      isInterval: z.boolean().optional(),
    })
    .optional(),
});
export type JobReport = z.infer<typeof jobReportSchema>;

/** A scheduled job of a service, over all its members. */
export const jobStatusSchema = z.object({
  /** `job NAME`. */
  name: jobName,
  /** `declared`, `learned`, or `unknown` while Muster knows no schedule; more may be added. */
  schedule: z.string(),
  /** Absent: no run is known. */
  startedAtUnixMs: z.number().optional(),
  isRunning: z.boolean(),
  /** The run that ended last. */
  ended: z.object({ atUnixMs: z.number(), tookMs: durationMs, isFailed: z.boolean() }).optional(),
  /** The time of the next run, or of the run that it has missed. Absent: none is expected. */
  expectedAtUnixMs: z.number().optional(),
  isMissed: z.boolean(),
});
export type JobStatus = z.infer<typeof jobStatusSchema>;
