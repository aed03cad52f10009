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
export const HURT_CLIENTS_MAX = 8;
export const WAITING_ROUTES_MAX = 3;
export const TARGET_LENGTH_MAX = 280;
export const ROUTE_LENGTH_MAX = 200;
export const HISTOGRAMS_MAX = 32;
/** Targets in the histogram of one route. */
export const USES_MAX = 8;
/** Bucket `i` ends at `firstMs * 2 ** (i / perDoubling)`. The last one also holds all beyond its 49 minutes. */
export const BUCKETS = { firstMs: 0.25, perDoubling: 2, count: 48 } as const;
/** The scheme of a pattern or queue. */
export const DESTINATION = 'msg-dest';
export const DIGEST_LENGTH = 6;
export const SUBSCRIPTIONS_MAX = 250;
/** For each target. */
export const OPERATIONS_MAX = 9;
export const TROUBLED_OPERATIONS_MAX = 5;
export const HOLDERS_MAX = 3;
export const TRANSACTION_OPERATIONS_MAX = 6;
/** Targets in one heartbeat that have any of those lists. */
export const DETAILED_TARGETS_MAX = 4;

const count = z.int().min(0);
const durationMs = z.number().min(0);

/**
 * What kind of failure it is, by its code and type.
 *
 * Of a server: `connect`, `timeout`, `auth` (it refuses the credentials), `overload` (a quota or limit), and `remote`
 * for any other error of it. Of the program: `schema` (a table or column is missing), `pool` (exhausted while the
 * server is well), `local` (the call never left), `starved` (its event loop stood still until time was up),
 * `disk` (full), and `bug` (such as a `TypeError`).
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
  | 'starved'
  | 'disk'
  | 'bug'
  | 'other';

/** An error that the application has caught before a failure. It is quoted, and no cause is derived from it. */
export const handledErrorSchema = z.object({
  /** `log`: it was given to a logger. `call`: a call has failed with it. `cause`: the thrown error wraps it. */
  source: z.string().min(1).max(32),
  /** Class and message, redacted. */
  error: z.string().max(256),
  at: z.string().max(128).optional(),
  /** Only its time ties it to the work that has failed. Absent: false. */
  isByTime: z.boolean().optional(),
});
export type HandledError = z.infer<typeof handledErrorSchema>;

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
   * error. For routes also `hung`, `abandoned`, `broken`, `graphql`, `streamed` and `unsubscribed`. For messages
   * that could not get a reply and were not sent: `no-reply-partition` and `no-reply-subscription`.
   */
  code: z.string().min(1).max(64),
  /** A `FailureClass`; more may be added. */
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
  /** Only for routes whose own error says no more than their status. */
  handled: handledErrorSchema.optional(),
  /**
   * The Kafka topic of that failure. While one topic or broker fails, the streak counts only its sends, including those
   * that the client still retries. The code is then Kafka's name of its answer, or `broker-silent`, or `overtaken` for
   * sends that wait while later ones succeed.
   */
  topic: z.string().max(256).optional(),
  /** Only with `topic`: the code is the error code with which a broker has answered. */
  isRefusal: z.boolean().optional(),
  /** Only with `isRefusal`: the handler of a topic that has made the latest refused send. Not known before Node 24. */
  sentBy: z.string().max(ROUTE_LENGTH_MAX).optional(),
  /** Only with the code `broker-silent`: the `HOST:PORT` of the one Kafka broker that does not answer. */
  broker: z.string().max(TARGET_LENGTH_MAX).optional(),
});
export type Failures = z.infer<typeof failuresSchema>;

/** Verb and table, command and collection, or a command alone: `SELECT orders`. Empty: any other. */
const operationSchema = z.string().max(128);
/** Empty: outside of any request, message or job. Absent: not known, as before Node 24. */
const ownerSchema = z.string().max(ROUTE_LENGTH_MAX).optional();

export const troubledOperationSchema = z.object({
  of: operationSchema,
  /** Its slow calls that are still at the server, with the age and the route of the oldest. */
  waiting: count,
  ms: durationMs,
  route: ownerSchema,
  /** The part of `waiting` after which a later call to that server has been answered. */
  overtaken: count,
  /** Failures since it last had none for a window. */
  failed: count,
});
export type TroubledOperation = z.infer<typeof troubledOperationSchema>;

export const openTransactionSchema = z.object({
  route: ownerSchema,
  /** Its age. */
  ms: durationMs,
  /** What it has asked of tables. */
  operations: z.array(operationSchema).max(TRANSACTION_OPERATIONS_MAX),
  /** Absent: it is idle. */
  running: operationSchema.optional(),
});
export type OpenTransaction = z.infer<typeof openTransactionSchema>;

/** The connections of a pool that one route holds. */
export const holderSchema = z.object({
  route: ownerSchema,
  n: count,
  /** All that are in use. */
  of: count,
  /** The age of its oldest checkout. */
  ms: durationMs,
  /** The parts of `n` that are idle in a transaction, and whose work has ended. */
  idle: count,
  ended: count,
});
export type Holder = z.infer<typeof holderSchema>;

/** The steps of a call before it waits for its answer. The wait for a free socket counts as that for a pool. */
export type CallStep = 'lookup' | 'proxy' | 'connect' | 'tls';

export const callReportSchema = z.object({
  /**
   * `SCHEME://HOST:PORT`, with the scheme `http`, `https`, `grpc`, `postgres`, `redis`, `kafka` or `tcp`; more may be
   * added. `muster://SERVICE` for calls through Muster's client, and `msg-dest://DIGEST` for messages.
   */
  to: z.string().min(1).max(TARGET_LENGTH_MAX),
  /** For messages that pass no broker: the `HOST:PORT` of their receiver. */
  peer: z.string().max(TARGET_LENGTH_MAX).optional(),
  /**
   * While messages that await a reply fail or are overdue: the masked name of their pattern, and whether that is a Kafka
   * topic.
   */
  destination: z.object({ name: z.string().min(1).max(256), isTopic: z.boolean() }).optional(),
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
  /** The `CallStep` at which most of those fail or wait; more may be added. Absent: at the answer, or not known. */
  step: z.string().min(1).max(32).optional(),
  /** While the lookups of other targets fail: a name server has just answered for this name. Absent: not known. */
  isResolved: z.boolean().optional(),
  /** While some fail or are slow: no request, message or job has made such a call. Absent: false, or not known. */
  isBackground: z.boolean().optional(),
  /**
   * Calls that do not reach the server through the caller's own fault, and are in none of the other figures: those that
   * are overdue at an exhausted pool, and those that fail in the process. Absent: none.
   */
  local: z.object({ overdue: count.optional(), failures: failuresSchema.optional() }).optional(),
  /** While some calls fail or are slow. */
  troubled: z.array(troubledOperationSchema).max(TROUBLED_OPERATIONS_MAX).optional(),
  /** Those that have been open for 3 s. */
  transactions: z.array(openTransactionSchema).max(HOLDERS_MAX).optional(),
  /** While calls wait for the pool. */
  holders: z.array(holderSchema).max(HOLDERS_MAX).optional(),
});
export type CallReport = z.infer<typeof callReportSchema>;

export const routeReportSchema = z.object({
  /** Method and pattern, such as `GET /orders/:id`, or `handler NAME`, or `job NAME`. */
  route: z.string().min(1).max(ROUTE_LENGTH_MAX),
  /** Requests that ended in the window, failed ones included. */
  n: count,
  /** The part of `n` whose outcome was not seen. Absent: none. */
  unknown: count.optional(),
  /** Its failures since the process started. */
  total: count.optional(),
  /** A handler or job gets nothing done, however few its failures are. Absent: false. */
  isStuck: z.boolean().optional(),
  failures: failuresSchema,
});
export type RouteReport = z.infer<typeof routeReportSchema>;

/** The clients whose work on one route has not ended well, since the previous such entry. */
export const hurtClientsSchema = z.object({
  /** The name of the route's histogram. Empty: the requests have reached no route. */
  of: z.string().max(TARGET_LENGTH_MAX),
  /**
   * `failed`, `refused` or `redirected`; more may be added. With `unwritten`, `of` is the `to` of a call, and the work
   * has ended well although its write to that target has failed.
   */
  outcome: z.string().min(1).max(32),
  /** The pieces of work that the sketch covers. Work whose client is not known is left out. */
  n: count,
  /** The registers of a HyperLogLog that are in use, each as two digits of base64url: 7 bits of index, and 5 of value. */
  sketch: z.string().max(256),
});
export type HurtClients = z.infer<typeof hurtClientsSchema>;

export const waitingSchema = z.object({
  route: routeReportSchema.shape.route,
  via: failuresSchema.shape.via,
  /** How many wait, and the age of the oldest. */
  n: count.optional(),
  ms: durationMs.optional(),
});
export type Waiting = z.infer<typeof waitingSchema>;

/** The calls that the timed work of one route has made to one target. */
export const useSchema = z.object({
  to: callReportSchema.shape.to,
  n: count,
  /** The sum of their durations, without `poolMs`. */
  ms: durationMs,
  /** The sum of their waits for an exhausted pool. Absent: 0. */
  poolMs: durationMs.optional(),
  /** How long the work has waited for them, where parallel calls count once. Absent: `ms` plus `poolMs`. */
  waitMs: durationMs.optional(),
});

/**
 * Durations since the process started, or since an empty histogram of that name was sent. All have the same `BUCKETS`,
 * so they can be added and subtracted.
 */
export const histogramSchema = z.object({
  /** A route, or the `to` of a call. */
  of: z.string().min(1).max(TARGET_LENGTH_MAX),
  /** Their sum. */
  ms: durationMs,
  /** The bucket with which `n` begins. */
  from: count.max(BUCKETS.count - 1),
  /** The count of each bucket: `8,0,1`. */
  n: z.string().max(12 * BUCKETS.count),
  /** Those that failed. Absent: none. */
  failed: count.optional(),
  /** Only for work: those whose outcome was not seen. They have neither succeeded nor failed. Absent: none. */
  unknown: count.optional(),
  /** Only for calls: those of `failed` that their work has repeated until one succeeded. Absent: none, or not known. */
  retried: count.optional(),
  /** Requests that were answered with 3xx other than 304. Absent: none. */
  redirected: count.optional(),
  /** The same for 4xx, and for messages that got an error reply. */
  refused: count.optional(),
  /** The status of most recent redirects and refusals. */
  status: z.int().min(300).max(499).optional(),
  /** About how many clients this process has served here in the last 15 to 30 minutes of use. Absent: not known. */
  clients: count.optional(),
  /** Work that is in no bucket: failures other than timeouts, long polls, and transfers that a client paces. */
  untimed: count.optional(),
  /** Only for work: the part of `ms` in which the event loop was busy, with this or any other work. Absent: 0. */
  busyMs: durationMs.optional(),
  /** Only for work. Absent: its calls are not followed, as before Node 24. */
  uses: z.array(useSchema).max(USES_MAX).optional(),
});
export type Histogram = z.infer<typeof histogramSchema>;

/** The calls of one operation that have ended in an interval. */
export const operationFiguresSchema = z.object({
  of: operationSchema,
  n: count,
  /** The sum of their durations. */
  ms: durationMs,
  /** Absent: none. */
  failed: count.optional(),
  /** The usual duration of one in this process. Absent in its first interval. */
  usualMs: durationMs.optional(),
  /** Of the slowest one. */
  route: ownerSchema,
});
export type OperationFigures = z.infer<typeof operationFiguresSchema>;

/** The operations that have taken the most time in the `spanMs` before the process had the age `upMs`. */
export const topOperationsSchema = z.object({
  upMs: durationMs,
  spanMs: durationMs,
  targets: z
    .array(z.object({ to: callReportSchema.shape.to, top: z.array(operationFiguresSchema).max(OPERATIONS_MAX) }))
    .max(DETAILED_TARGETS_MAX),
});
export type TopOperations = z.infer<typeof topOperationsSchema>;

/** All timed work of a process since its start, and what its main thread has used. */
export const usageSchema = z.object({
  /** The age of the process. */
  upMs: durationMs,
  n: count,
  ms: durationMs,
  busyMs: durationMs,
  cpuMs: durationMs,
  /** Ready to run, but without a CPU: the host was busy, or the container was throttled. 0 except on Linux. */
  runQueueMs: durationMs,
  /** Pauses for garbage collection. */
  gcMs: durationMs,
  /**
   * The route whose own code has kept the event loop busiest since the last usage, by an estimate: `n` of its work took
   * `ms` of the loop's `busyMs`. Absent: none took a tenth of the time.
   */
  busiest: z.object({ route: routeReportSchema.shape.route, n: count, ms: durationMs, busyMs: durationMs }).optional(),
});
export type Usage = z.infer<typeof usageSchema>;

export const nearLimitSchema = z.object({
  /** `heap`, in bytes that survive a full collection, or `files`, in descriptors. More may be added. */
  resource: z.string().min(1).max(32),
  used: count,
  limit: z.int().min(1),
});
export type NearLimit = z.infer<typeof nearLimitSchema>;
