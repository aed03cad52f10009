/** A clock that stops while the event loop stands still. A process that cannot read an answer does not wait for it. */
import { performance } from 'node:perf_hooks';

const { nodeTiming } = performance;
/** Timers are a little late on any busy machine. */
const LATE_MS_MIN = 100;

let stalledMs = 0;
let dueMs = Infinity;

/** For how long the loop has been standing still. */
export const lateMsAt = (nowMs: number): number => (nowMs - dueMs >= LATE_MS_MIN ? nowMs - dueMs : 0);

/** The loop has moved, and should move again within `nextInMs`. */
export function noteTick(nowMs: number, nextInMs: number): void {
  stalledMs += lateMsAt(nowMs);
  dueMs = nowMs + nextInMs;
}

/** Only differences have a meaning. */
export const responsiveMsAt = (nowMs: number): number => nowMs - stalledMs - lateMsAt(nowMs);

/** Time that this thread has spent outside of waiting for input. Only differences have a meaning. */
export const busyMsAt = (nowMs: number): number => nowMs - nodeTiming.idleTime;

/** Whether the loop stood still for so much of that time that even a quick answer could have been missed. */
export const wasStarved = (elapsedMs: number, responsiveMs: number): boolean =>
  responsiveMs < Math.min(elapsedMs / 2, 1000);
