/** Exponential back-off: how long to pause before a retry. The caller counts the retries and does the waiting. */

export interface BackOff {
  /** The pause before the first retry, before jitter. */
  readonly pauseMsMin: number;
  readonly pauseMsMax: number;
}

/** Keeps the factor finite, however long the failure lasts. */
const DOUBLINGS_MAX = 30;

/** `retry` is 0 for the first retry. */
export function backOffMs({ pauseMsMin, pauseMsMax }: BackOff, retry: number): number {
  return Math.min(pauseMsMax, pauseMsMin * 2 ** Math.min(retry, DOUBLINGS_MAX));
}

/** Between half and all of `backOffMs`, so that clients that failed together do not retry together. 0 ≤ `random` < 1. */
export function jitteredBackOffMs(backOff: BackOff, retry: number, random = Math.random()): number {
  return backOffMs(backOff, retry) * (0.5 + random / 2);
}
