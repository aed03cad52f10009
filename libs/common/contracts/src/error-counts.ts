/**
 * What a heartbeat reports about errors that fail no request, message or job: those that the application catches or
 * logs, and those behind a refusal. Coordinators learn from these counts how often each error is usual.
 */
import { z } from 'zod';
import { ROUTE_LENGTH_MAX, TARGET_LENGTH_MAX } from './traffic.js';

/** Routes and operations in one heartbeat. Those with errors come first. */
export const ERROR_COUNTS_MAX = 16;
/** Kinds of error for each route or operation. The commonest come first. */
export const ERROR_KINDS_MAX = 4;

const count = z.int().min(0);
const target = z.string().min(1).max(TARGET_LENGTH_MAX);

/** One kind of error. Errors with the same source, name, code and operation are of one kind. */
export const countedErrorSchema = z.object({
  /**
   * `call`: a call has failed with it. `file`: a file could not be written. `thrown`: it has reached the error handler
   * of a framework. `log`: it was given to a logger. More may be added.
   */
  source: z.string().min(1).max(32),
  /** The class of the error. Empty for a line that was logged as an error without an error object. */
  name: z.string().max(64),
  code: z.string().max(64).optional(),
  /** The redacted message. Absent unless it is the same in most occurrences. */
  message: z.string().max(256).optional(),
  /** Where the application threw it: `rateOf (tax.ts:41)`. */
  at: z.string().max(128).optional(),
  /** The `to` of the call that has failed with it. */
  via: target.optional(),
  /** The operation of that call: `UPDATE products`. */
  operation: z.string().max(128).optional(),
  /** A write to a database was not done. Absent: false. */
  isWrite: z.boolean().optional(),
  /** The report of that call's target counts it as a failure too. Absent: false. */
  isCallFailure: z.boolean().optional(),
  /** The part of the route's or operation's `n` that has met it. */
  n: count,
  /** Requests that have met it and were answered with 4xx, and the latest such status. Absent: none. */
  refused: z.object({ n: count, status: z.int().min(400).max(499) }).optional(),
});
export type CountedError = z.infer<typeof countedErrorSchema>;

export const errorCountSchema = z.object({
  /** A route, handler or job. With `to`, an operation on that database. */
  of: z.string().min(1).max(ROUTE_LENGTH_MAX),
  to: target.optional(),
  /** The work that has ended well in the interval. For an operation: its calls, except those that failed their work. */
  n: count,
  /** The same for earlier intervals that had no error, and have not been reported. Absent: none. */
  earlier: count.optional(),
  /** Absent: none. */
  errors: z.array(countedErrorSchema).max(ERROR_KINDS_MAX).optional(),
});
export type ErrorCount = z.infer<typeof errorCountSchema>;

/** The counts of the `spanMs` before the process had the age `upMs`. */
export const errorCountsSchema = z.object({
  upMs: z.number().min(0),
  spanMs: z.number().min(0),
  counts: z.array(errorCountSchema).max(ERROR_COUNTS_MAX),
});
export type ErrorCounts = z.infer<typeof errorCountsSchema>;
