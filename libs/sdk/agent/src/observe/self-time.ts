/**
 * Whose code the event loop runs. Node does not tell, so it is estimated from the points at which work is seen: the busy
 * time before work acts is its own, and so is that after it was woken. Any other time is nobody's.
 */
import { busyMsAt } from '../runtime/stalls.js';

export interface SelfTimed {
  selfMs: number;
}

const last: { busyMs: number; woken: SelfTimed | undefined } = { busyMs: 0, woken: undefined };

function charge(work: SelfTimed | undefined, woken: SelfTimed | undefined, nowMs: number): number {
  const busyMs = busyMsAt(nowMs);
  if (work !== undefined && busyMs > last.busyMs) work.selfMs += busyMs - last.busyMs;
  last.woken = woken;
  return (last.busyMs = busyMs);
}

/** It begins, or gets the answer to a call. Returns `busyMsAt`. */
export const noteWoken = (work: SelfTimed | undefined, nowMs: number): number => charge(last.woken, work, nowMs);

/** It makes a call, or ends. Returns `busyMsAt`. */
export const noteAction = (work: SelfTimed | undefined, nowMs: number): number => charge(work, undefined, nowMs);
