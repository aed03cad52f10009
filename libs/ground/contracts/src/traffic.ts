/**
 * What a heartbeat reports about a member's outgoing calls, its failing routes and its resource limits.
 *
 * The figures cover a sliding window, so the latest heartbeat is enough: a lost one, or a new leader, misses nothing.
 * Fields that every heartbeat repeats have short names.
 */
import { z } from 'zod';

/** The time that `n`, `ms` and `failed` cover. */
export const TRAFFIC_WINDOW_MS = 10_000;
/** Targets in one heartbeat. PostgreSQL and Kafka come first, then failing ones, then the busiest. */
export const CALL_TARGETS_MAX = 32;
export const FAILING_ROUTES_MAX = 8;
export const WAITING_ROUTES_MAX = 3;
export const TARGET_LENGTH_MAX = 280;
export const ROUTE_LENGTH_MAX = 200;

const count = z.int().min(0);
const durationMs = z.number().min(0);

/**
 * What kind of failure it is, by its code and type.
 *
 * Of a server: `connect`, `timeout`, `auth` (it refuses the credentials), `overload` (a quota or limit), and `remote`
 * for any other error of it. Of the program: `schema` (a table or column is missing), `pool` (exhausted while the
 * server is well), `local` (the call never left), `disk` (full), and `bug` (such as a `TypeError`).
 */
export type FailureClass =
  | 'connect'
  | 'timeout'
  | 'auth'
  | 'overload'
  | 'remote'
  | 'schema'
  | 'pool'
  | 'local'
  | 'disk'
  | 'bug'
  | 'other';

export const failuresSchema = z.object({
  /** Failures in the window. */
  failed: count,
  /** Failures since the last success, also those before the window. */
  streak: count,
  /** Age of the first failure of the streak; 0 without a streak. */
  streakMs: durationMs,
  /** Age of the latest failure. */
  lastMs: durationMs,
  /**
   * The commonest failure: a code such as `ECONNREFUSED` or `57P01`, an HTTP status such as `503`, or the class of an
   * error. For routes also `hung`, `abandoned`, `broken`, `graphql` and `streamed`.
   */
  code: z.string().min(1).max(64),
  /** A `FailureClass`; more may be added. Agents up to 1.1 send none. */
  class: z.string().min(1).max(32).optional(),
  /**
   * Only for routes: the `to` of the call on which it failed, or for which it waited. Empty: its calls were followed,
   * and it was none of them. Absent: not known.
   */
  via: z.string().max(TARGET_LENGTH_MAX).optional(),
  /** Class and message of that failure, redacted. Only the class where messages are turned off. */
  error: z.string().max(256).optional(),
  /** Where the application threw it: `rateOf (tax.ts:41)`. Only for routes. */
  at: z.string().max(128).optional(),
  /** The Kafka topic of that failure. */
  topic: z.string().max(256).optional(),
});
export type Failures = z.infer<typeof failuresSchema>;

export const callReportSchema = z.object({
  /**
   * `SCHEME://HOST:PORT`, with the scheme `http`, `https`, `grpc`, `postgres`, `redis`, `kafka` or `tcp`; more may be
   * added. `muster://SERVICE` for calls through Muster's client.
   */
  to: z.string().min(1).max(TARGET_LENGTH_MAX),
  /** Calls that ended in the window, failed ones included. For `tcp`: connections. */
  n: count,
  /** Mean duration of those calls. */
  ms: durationMs,
  /** No call ended in the last 4 s, so the figures cannot show a failure that began since. Absent: false. */
  old: z.boolean().optional(),
  /** The mean wait for a connection of the pool. Absent: under 1 ms. */
  poolMs: durationMs.optional(),
  /** Pending calls that have taken much longer than any recent one, and at least 5 s. Absent: none. */
  overdue: count.optional(),
  /** Calls, ended in the window or under way, that took five times the usual and 0.5 s at least. Absent: none. */
  slow: count.optional(),
  /** While some are overdue: the calls that wait for a connection of the pool. Absent: none. */
  queued: count.optional(),
  /** Absent if the window has no failure and the latest call succeeded. */
  failures: failuresSchema.optional(),
  /** While some fail or are slow: no request or NestJS handler has made such a call. Absent: false, or not known. */
  isBackground: z.boolean().optional(),
  /**
   * Calls that do not reach the server through the caller's own fault, and are in none of the other figures: those that
   * are overdue at an exhausted pool, and those that fail in the process. Absent: none.
   */
  local: z.object({ overdue: count.optional(), failures: failuresSchema.optional() }).optional(),
});
export type CallReport = z.infer<typeof callReportSchema>;

export const routeReportSchema = z.object({
  /** Method and pattern, such as `GET /orders/:id`, or the name of a message handler. */
  route: z.string().min(1).max(ROUTE_LENGTH_MAX),
  /** Requests that ended in the window, failed ones included. */
  n: count,
  /** Its failures since the process started. */
  total: count.optional(),
  failures: failuresSchema,
});
export type RouteReport = z.infer<typeof routeReportSchema>;

export const nearLimitSchema = z.object({
  /** `heap`, in bytes that survive a full collection, or `files`, in descriptors. More may be added. */
  resource: z.string().min(1).max(32),
  used: count,
  limit: z.int().min(1),
});
export type NearLimit = z.infer<typeof nearLimitSchema>;
