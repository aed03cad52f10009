/**
 * What one tick says about the event loop, and when the next one is due. Pure.
 *
 * A loop that mostly waits is sampled half as often. Its busy time stands in for the tick that is left out, so a block
 * is underestimated by no more than in a busy loop. A sudden burst of short tasks can count as up to `TICK_MS` of delay,
 * which the health score still takes for good.
 */

/** Time between two samples of a busy loop; a delay is underestimated by up to so much. Milliseconds. */
export const TICK_MS = 50;
const TICK_MS_AT_REST = 2 * TICK_MS;
/** A loop that was busy for less than this share of a period is at rest. */
const BUSY_SHARE = 0.25;

export interface Tick {
  readonly periodMs: number;
  readonly lateMs: number;
  /** How long the loop has worked since the last sample. */
  readonly busyMs: number;
}

export function sampleOf({ periodMs, lateMs, busyMs }: Tick): { delayMs: number; nextPeriodMs: number } {
  return {
    delayMs: Math.max(0, lateMs, periodMs > TICK_MS ? busyMs - TICK_MS : 0),
    nextPeriodMs: busyMs < BUSY_SHARE * periodMs ? TICK_MS_AT_REST : TICK_MS,
  };
}
