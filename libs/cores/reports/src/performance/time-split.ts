/** Where the time of some work went. Charts and metrics both use it, so that they agree. */
import type { Totals, Use } from '../baselines/totals.js';
import { sumOf } from '../failing.js';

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
