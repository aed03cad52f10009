/** What `GET /cluster/problems/history?days=30&key=KEY&limit=200` answers. */
import { z } from 'zod';
import { lostWorkSchema, severitySchema } from './problems.js';

/** A problem that is over, at its worst. */
export const pastProblemSchema = z.object({
  key: z.string(),
  severity: severitySchema,
  title: z.string(),
  openedAtUnixMs: z.int().min(0),
  closedAtUnixMs: z.int().min(0),
  /** These two are as in a closed problem. */
  lostWork: lostWorkSchema.optional(),
  lastedMs: z.int().min(0).optional(),
  /** Whether any receiver got it. */
  wasSent: z.boolean(),
  /** What silenced it at its end: `muted`, or the kind of a silence. */
  silencedAs: z.string().optional(),
  acknowledgedBy: z.string().optional(),
  /** The key of the larger problem in which it was merged. */
  partOf: z.string().optional(),
});
export type PastProblem = z.infer<typeof pastProblemSchema>;

/** The past problems of one key. */
export const problemSourceSchema = z.object({
  key: z.string(),
  /** Of the latest one. */
  title: z.string(),
  count: z.int().min(1),
  sentCount: z.int().min(0),
  criticalCount: z.int().min(0),
  /** The sum of their durations. */
  openMs: z.int().min(0),
});
export type ProblemSource = z.infer<typeof problemSourceSchema>;

export const problemHistorySchema = z.object({
  /** The start of the period. It is later than requested if the history is full. */
  sinceUnixMs: z.int().min(0),
  /** The latest to end first. */
  problems: z.array(pastProblemSchema),
  /** Further problems of the period, beyond `limit`. */
  omittedCount: z.int().min(0),
  /** Of the whole period, 10 at most: those sent most often first, then the most frequent. */
  noisiest: z.array(problemSourceSchema),
});
export type ProblemHistory = z.infer<typeof problemHistorySchema>;
