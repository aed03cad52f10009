/** How long a session may still live. Pure. */

export interface Lifetimes {
  /** A session that nobody uses ends after this time. Milliseconds, > 0. */
  readonly idleMs: number;
  /** Every session ends after this time. Milliseconds, >= `idleMs`. */
  readonly absoluteMs: number;
}

/** The TTL is renewed only after this share of the idle time, so most requests write nothing. */
const TOUCH_SHARE = 0.1;

/** The TTL to set in the store now. Milliseconds, > 0; null if the session has ended. */
export function ttlOf({ idleMs }: Lifetimes, endsUnixMs: number, nowUnixMs: number): number | null {
  const leftMs = Math.floor(endsUnixMs - nowUnixMs);
  return leftMs < 1 ? null : Math.min(idleMs, leftMs);
}

/** `storedTtlMs`: the remaining TTL in the store; null if there is none. */
export const isTouchDue = ({ idleMs }: Lifetimes, ttlMs: number, storedTtlMs: number | null): boolean =>
  storedTtlMs === null || ttlMs - storedTtlMs >= idleMs * TOUCH_SHARE;
