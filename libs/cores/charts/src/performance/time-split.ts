/**
 * This file splits the time of requests, messages or jobs into calls, waits for a pooled connection, the event loop,
 * and the rest. Charts and metrics both use this file, so that they agree with each other.
 */
import type { Beat, CallReport } from '@muster/contracts';
import { BUSY_SHARE, type Increment, sumBy, type Totals, type Use } from '@muster/reports';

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

/**
 * The delay of a busy event loop can explain a slow call only if the call takes at most this many times that delay. A
 * longer call is slow by itself.
 */
const LOOP_DELAYS_MAX = 4;

/**
 * Corrects how long requests have waited for their calls, using the heartbeat that reported those requests. After this
 * correction, charts and metrics point to the same cause as the diagnosis of a problem does.
 */
export function attributed(increment: Increment, { results, vitals, mainLagMs }: Beat): Increment {
  const { totals } = increment;
  if (totals.uses === undefined || totals.ms === 0) return increment;
  const loopDelayMs = Math.max(vitals.eventLoopDelayMs, mainLagMs);
  const uses = totals.uses.map((use) => {
    const call = results?.calls?.find(({ to }) => to === use.to);
    return correctUse(use, call, totals, loopDelayMs);
  });
  return { ...increment, totals: { ...totals, uses } };
}

function correctUse(use: Use, call: CallReport | undefined, { ms, busyMs }: Totals, loopDelayMs: number): Use {
  // A request that is given up ends before its call does. The agent then reports how long the request waited, but not
  // whether the call waited for a pooled connection or for the server.
  const unassignedMs = Math.max(0, use.waitMs - use.ms - use.poolMs);
  const isPoolLeaked = call !== undefined && hasLeakedPool(call);
  const hasOverdueCalls = call?.overdue !== undefined;
  const waitsMostlyForPool = call !== undefined && !hasOverdueCalls && (call.poolMs ?? 0) > call.ms;
  const isWaitAtPool = isPoolLeaked || waitsMostlyForPool;
  // If the event loop is busy, time is moved from the calls to the event loop. A busy process reads each answer late,
  // and holds its connections for that long, so its calls only look slow.
  const isLoopBusy = busyMs >= BUSY_SHARE * ms;
  const isExplainedByDelay = use.ms / Math.max(1, use.n) <= LOOP_DELAYS_MAX * loopDelayMs;
  const isReadLate = isLoopBusy && isExplainedByDelay && !isPoolLeaked && !hasOverdueCalls;
  return {
    ...use,
    ...(isWaitAtPool ? { poolMs: use.poolMs + unassignedMs } : { ms: use.ms + unassignedMs }),
    waitMs: isReadLate ? Math.min(use.waitMs, Math.max(0, ms - busyMs)) : use.waitMs,
  };
}

const hasLeakedPool = ({ local }: CallReport): boolean =>
  local?.overdue !== undefined || local?.failures?.class === 'pool';

/**
 * Returns the part of `waitMs` that was spent waiting for a pooled connection. The part is computed as a proportion,
 * because parallel calls count only once in `waitMs`, but count separately in `ms` and `poolMs`.
 */
export const computePoolWaitMs = ({ ms, poolMs, waitMs }: Use): number => poolMs && waitMs * (poolMs / (ms + poolMs));

/**
 * Splits the total time of requests, messages or jobs into parts that add up to that total. Waits that overlap are
 * scaled down to fit. The event loop is only given time that was not spent waiting for calls.
 */
export function splitTime({ ms, busyMs, uses = [] }: Totals): TimeSplit {
  const waitMs = sumBy(uses, (use) => use.waitMs);
  const scale = waitMs > ms ? ms / waitMs : 1;
  const notWaitingMs = Math.max(0, ms - waitMs);
  return {
    targets: uses.map((use) => {
      const poolMs = computePoolWaitMs(use);
      return { to: use.to, n: use.n, callsMs: scale * (use.waitMs - poolMs), poolMs: scale * poolMs };
    }),
    eventLoopMs: Math.min(notWaitingMs, busyMs),
    otherMs: Math.max(0, notWaitingMs - busyMs),
  };
}
