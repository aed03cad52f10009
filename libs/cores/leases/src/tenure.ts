/** The holder's side: when it renews, and when it must stop. All times count from the moment at which a request was sent. */

export const TTL_MS_DEFAULT = 30_000;
export const TTL_MS_MIN = 1000;
/** A job's lease outlasts a crash by this, so that an instance with a late clock does not run the same tick again. */
export const JOB_AFTER_CRASH_MS = 1000;

/** The holder stops this much before the lease can expire: time to end its work, and an allowance for clock drift. */
export const marginMsOf = (ttlMs: number): number => ttlMs / 10;

export const stopMsOf = (sentMs: number, ttlMs: number): number => sentMs + ttlMs - marginMsOf(ttlMs);

/** Every third of the time to live, at times that are the same for all leases of a process, so that they share a request. */
export function renewMsOf(sentMs: number, ttlMs: number, phaseMs: number): number {
  const periodMs = ttlMs / 3;
  return phaseMs + Math.ceil((sentMs - phaseMs + periodMs / 4) / periodMs) * periodMs;
}

/** A candidate that waits reports its status this often, and an impaired holder renews that often. */
export const STAND_BY_MS = 10_000;
export const IMPAIRED_RENEW_MS = 3000;
/** The least time from one renewal to the next one that a change of the status causes. */
export const REPORT_GAP_MS = 1000;
/** An impaired instance asks this much later for a tick, so that another one gets it. */
export const IMPAIRED_TICK_DELAY_MS = 1000;

/** When a waiting candidate asks again. The same for all leases of a process, so that they share a request. */
export const standByMsOf = (nowMs: number, phaseMs: number): number =>
  phaseMs + Math.ceil((nowMs - phaseMs + STAND_BY_MS / 10) / STAND_BY_MS) * STAND_BY_MS;

/** A grant that took this long to arrive is asked for again before any work begins. */
export const isStale = (sentMs: number, ttlMs: number, nowMs: number): boolean => nowMs - sentMs > ttlMs / 2;

/** How long one coordinator may take, so that several can be tried before the lease ends. */
export const attemptMsOf = (ttlMs: number): number => Math.min(Math.max(ttlMs / 10, 1000), 3000);

/**
 * How long a renewal stays open in all, while the next coordinators are tried. If holders hung up on a leader that is only
 * slow, its work would be wasted, and their new connections would keep it slow.
 */
export const lateMsOf = (attemptMs: number): number => 3 * attemptMs;
