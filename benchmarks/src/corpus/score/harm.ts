/** Whether a fault has taken hold, by what the customers and the processes saw. Muster has no say in that. */

export type Harm =
  | 'failures'
  | 'route failures'
  | 'latency'
  | 'slowdown'
  | 'backlog'
  | 'lag'
  | 'overdue jobs'
  | 'crashes';

/** A good answer that takes so long is of no use to a customer who waits for it. */
export const USELESS_MS = 3000;

/** Older runs lack the optional fields. */
export interface Requests {
  readonly requests: number;
  /** A request that gets no answer in time has failed. */
  readonly failed: number;
  /** Good answers that took `USELESS_MS` or longer. */
  readonly slow?: number;
  /** A cold start raises the tail of the time before a fault, but not its median. */
  readonly p50Ms?: number;
  readonly p90Ms: number;
}

/** A stretch of time, seen from outside the application. */
export interface Window extends Requests {
  readonly routes?: Readonly<Record<string, Requests>>;
  readonly seconds?: number;
  /** Null while they cannot be counted. */
  readonly jobsPerSecond: number | null;
  /** Jobs that had waited for over a minute at its end, where the application can count them. */
  readonly overdueJobs?: number;
  readonly crashes: number;
}

/** One route of three, on one instance of two, is a sixth of all requests. */
const FAILED_SHARE_MIN = 0.05;
/** The smallest delay that a fault adds is 300 ms. */
const DELAY_MS_MIN = 250;
/** One stuck partition of two halves the rate. */
const JOBS_SHARE_MAX = 0.7;

const hasFailures = ({ failed, requests }: Requests): boolean => failed > FAILED_SHARE_MIN * requests;

/** The slowdown for which a message is due within a minute. */
const isSlowdown = (beforeMs = 0, duringMs = 0): boolean => duringMs >= Math.max(5 * beforeMs, beforeMs + 500);
const jobsPerRequest = ({ jobsPerSecond, seconds = NaN, requests }: Window): number =>
  ((jobsPerSecond ?? NaN) * seconds) / requests;

export const harmsOf = (before: Window, during: Window): Record<Harm, boolean> => ({
  failures: hasFailures(during),
  'route failures': Object.values(during.routes ?? {}).some(hasFailures),
  latency: Math.max(during.p90Ms - before.p90Ms, (during.p50Ms ?? 0) - (before.p50Ms ?? 0)) >= DELAY_MS_MIN,
  slowdown: isSlowdown(before.p50Ms, during.p50Ms) || isSlowdown(before.p90Ms, during.p90Ms),
  lag: jobsPerRequest(during) < JOBS_SHARE_MAX * jobsPerRequest(before),
  backlog: (during.jobsPerSecond ?? Infinity) < JOBS_SHARE_MAX * (before.jobsPerSecond ?? 0),
  'overdue jobs': (during.overdueJobs ?? 0) > (before.overdueJobs ?? 0),
  crashes: during.crashes > 0,
});

/** Null if the run counts. A fault must do one of the `expected` harms; a harmless event expects none. */
export function whyInvalid(expected: readonly Harm[], before: Window, during: Window): string | null {
  const isBroken = (window: Window): boolean => hasFailures(window) || window.crashes > 0;
  if (isBroken(before)) return `the application failed before the fault: ${formatWindow(before)}`;
  if (expected.length === 0) return isBroken(during) ? `the event was not harmless: ${formatWindow(during)}` : null;
  const seen = harmsOf(before, during);
  if (expected.some((harm) => seen[harm])) return null;
  return `the fault caused no ${expected.join(' or ')}: ${formatWindow(during)}; before it, ${formatWindow(before)}`;
}

export const formatWindow = ({ requests, failed, slow, p90Ms, jobsPerSecond, overdueJobs, crashes }: Window): string =>
  [
    `${failed} of ${requests} requests failed`,
    ...(slow ? [`${slow} took ${USELESS_MS / 1000} s or longer`] : []),
    `p90 ${p90Ms} ms`,
    ...(jobsPerSecond === null ? [] : [`${jobsPerSecond} jobs a second`]),
    ...(overdueJobs ? [`${overdueJobs} jobs overdue`] : []),
    ...(crashes === 0 ? [] : [`crashes: ${crashes}`]),
  ].join(', ');
