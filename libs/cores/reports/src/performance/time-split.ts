/** Where the time of some work went. Charts and metrics both use it, so that they agree. */
import type { Beat } from '@muster/contracts';
import type { Increment } from '../baselines/baselines.js';
import type { Totals, Use } from '../baselines/totals.js';
import { sumOf } from '../failing.js';
import { BUSY_SHARE } from '../policy.js';

export interface TimeSplit {
  readonly targets: readonly {
    readonly to: string;
    readonly n: number;
    readonly callsMs: number;
    readonly poolMs: number;
  }[];
  readonly eventLoopMs: number;
  readonly otherMs: number;
}

/** A call that takes longer than so many delays of the event loop is slow by itself. */
const LOOP_DELAYS_MAX = 4;

/** Corrects the waits of some work by the heartbeat that has brought it, so that they name the same cause as a problem. */
export function attributed(increment: Increment, { results, vitals, mainLagMs }: Beat): Increment {
  const { ms, busyMs, uses } = increment.totals;
  if (uses === undefined || ms === 0) return increment;
  const delayMs = Math.max(vitals.eventLoopDelayMs, mainLagMs);
  const corrected = uses.map((use): Use => {
    const call = results?.calls?.find(({ to }) => to === use.to);
    // Work that is given up ends before its call, so the agent has not said where that call waited.
    const pendingMs = Math.max(0, use.waitMs - use.ms - use.poolMs);
    const isLeaked = call?.local?.overdue !== undefined || call?.local?.failures?.class === 'pool';
    const isAtPool = isLeaked || (call?.overdue === undefined && (call?.poolMs ?? 0) > (call?.ms ?? 0));
    // A busy process reads each answer late, and keeps its connections for that long.
    const isReadLate =
      busyMs >= BUSY_SHARE * ms &&
      use.ms / Math.max(1, use.n) <= LOOP_DELAYS_MAX * delayMs &&
      !isLeaked &&
      call?.overdue === undefined;
    return {
      ...use,
      ...(isAtPool ? { poolMs: use.poolMs + pendingMs } : { ms: use.ms + pendingMs }),
      waitMs: isReadLate ? Math.min(use.waitMs, Math.max(0, ms - busyMs)) : use.waitMs,
    };
  });
  return { ...increment, totals: { ...increment.totals, uses: corrected } };
}

/** Parallel calls count once in `waitMs`, so the pool gets its share of that. */
export const poolWaitMsOf = ({ ms, poolMs, waitMs }: Use): number => poolMs && waitMs * (poolMs / (ms + poolMs));

/** The parts add up to `ms`. Waits that overlap share the time, and a busy event loop counts only outside of them. */
export function splitTime({ ms, busyMs, uses = [] }: Totals): TimeSplit {
  const waitMs = sumOf(uses, (use) => use.waitMs);
  const scale = waitMs > ms ? ms / waitMs : 1;
  const restMs = Math.max(0, ms - waitMs);
  return {
    targets: uses.map((use) => {
      const poolMs = poolWaitMsOf(use);
      return { to: use.to, n: use.n, callsMs: scale * (use.waitMs - poolMs), poolMs: scale * poolMs };
    }),
    eventLoopMs: Math.min(restMs, busyMs),
    otherMs: Math.max(0, restMs - busyMs),
  };
}
