/**
 * Looks up the host of one lane. A lookup waits for libuv's pool, so a lane could not open again while that is full.
 * If the answer is late, the lane therefore uses the one before.
 */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Timers } from '@muster/base';

type Callback = Parameters<LookupFunction>[2];

/** It leaves a connection most of its time limit. */
const LATE_MS = 500;

const systemLookup: LookupFunction = (host, options, callback) => dns.lookup(host, options, callback);

export function lookupWithFallback(timers: Pick<Timers, 'wakeAfter'>, lookup = systemLookup): LookupFunction {
  let known: Parameters<Callback> | undefined;
  /** A lane makes one attempt at a time, so only the latest one waits. */
  let waiting: Callback | undefined;
  let isLookingUp = false;
  return (host, options, callback) => {
    const limit = known && timers.wakeAfter(LATE_MS, () => known && waiting === answer && answer(...known));
    const answer: Callback = (...result) => {
      limit?.cancel();
      waiting = undefined;
      callback(...result);
    };
    waiting = answer;
    if (isLookingUp) return;
    isLookingUp = true;
    lookup(host, options, (...result) => {
      isLookingUp = false;
      if (result[0] === null) known = result;
      waiting?.(...result);
    });
  };
}
