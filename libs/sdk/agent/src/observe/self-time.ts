/**
 * Estimates for how long the event loop runs the code of each piece of work, which Node does not tell. The busy time
 * just before work acts is charged to that work, and so is the busy time just after the work was woken. Any other time
 * is charged to nobody. At a high rate, the loop's idle time is only sampled.
 */
import { Sampler } from '@muster/counting';
import { busyMsAt } from '../runtime/stalls.js';

export interface SelfTimed {
  selfMs: number;
}

const last: { busyMs: number; woken: SelfTimed | undefined } = { busyMs: 0, woken: undefined };

/** A reading of the idle time serves for no longer than this, so that a long stretch of work is always measured. */
const READING_KEPT_MS = 1;
const sampler = new Sampler();
const reading = { atMs: -Infinity, busyMs: 0 };

/** Between two readings, the event loop is taken to be busy. */
function sampleBusyMs(nowMs: number): number {
  const ageMs = nowMs - reading.atMs;
  if (!sampler.takes(nowMs) && ageMs < READING_KEPT_MS) return reading.busyMs + ageMs;
  reading.atMs = nowMs;
  return (reading.busyMs = busyMsAt(nowMs));
}

function charge(work: SelfTimed | undefined, woken: SelfTimed | undefined, nowMs: number): number {
  const busyMs = sampleBusyMs(nowMs);
  if (work !== undefined && busyMs > last.busyMs) work.selfMs += busyMs - last.busyMs;
  last.woken = woken;
  return (last.busyMs = busyMs);
}

/** Call it when work begins, or gets the answer to a call. Returns the total busy time of the event loop. */
export const noteWoken = (work: SelfTimed | undefined, nowMs: number): number => charge(last.woken, work, nowMs);

/** Call it when work makes a call, or ends. Returns the total busy time of the event loop. */
export const noteAction = (work: SelfTimed | undefined, nowMs: number): number => charge(work, undefined, nowMs);
