/**
 * Evidence about the process itself that is costly to gather. An agent measures it only while its work suffers, so a
 * heartbeat without these fields says nothing about the thread pool or the event loop.
 */
import { z } from 'zod';

/** The kinds of job that run in libuv's thread pool. */
export type PoolJobKind = 'files' | 'crypto' | 'compression' | 'lookups';

export const threadPoolSchema = z.object({
  /** The number of threads. */
  size: z.int().min(1),
  /**
   * How long a new job waits for a thread. It is the wait of the latest probe, or the age of a probe that still waits
   * if that is longer. The time in which the event loop was busy is left out. Milliseconds.
   */
  waitMs: z.number().min(0),
  /** The `PoolJobKind` that holds most threads; more may be added. Absent: the agent cannot see it, as with addons. */
  filledBy: z.string().min(1).max(32).optional(),
  /** The function of Node that started most of those jobs, such as `pbkdf2`. Absent: not known. */
  operation: z.string().min(1).max(64).optional(),
});
export type ThreadPool = z.infer<typeof threadPoolSchema>;

export const hotFunctionSchema = z.object({
  /** The function of the application in which, or below which, most samples were: `rateOf (tax.js:41)`. */
  at: z.string().min(1).max(128),
  /** The package or module of Node in which most of its samples were, such as `lodash`. Absent: its own code. */
  library: z.string().min(1).max(128).optional(),
  /** Its share of the samples in which the event loop was busy. 0..1. */
  share: z.number().min(0).max(1),
});
export type HotFunction = z.infer<typeof hotFunctionSchema>;
