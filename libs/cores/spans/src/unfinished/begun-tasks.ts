/**
 * Notices a worker whose tasks hang. A worker has no port, but the calls of a task arrive before the task's own span,
 * and so show that it has begun. The worker is stuck if such a task does not end, and no other task ends either.
 */
import type { CountedCall } from '../calls.js';
import { Recent } from '../recent.js';

/** One task may be a rare long one, so a worker counts as stuck only after this time. */
const STUCK = { leastMs: 40_000, timesLongest: 4 };
/** The worker must have been so busy that this many tasks would have ended meanwhile. */
const MISSING_MIN = 10;
/** The rate and the longest duration are those of about this many tasks. */
const TASKS_REMEMBERED = 200;
/** Workers export in turns, so a call may arrive this long before the span of a task that has ended earlier. */
const PAST_END_MS = 2000;
const BEGUN_MAX = 100;
const CALLS_REMEMBERED = { count: 1000, ms: Infinity };

const identify = ({ target, operation = '' }: CountedCall): string => `${target.url} ${operation}`;

export class BegunTasks {
  /** Maps the span for which calls wait to its likely handler, and to the time of its latest call. */
  private readonly begun = new Map<string, { readonly handler: string; readonly atMs: number }>();
  private readonly handlersByCall = new Recent<string>(CALLS_REMEMBERED);
  private readonly usual = { count: 0, ms: 0, longestMs: 0 };
  private endedAtMs: number | undefined;

  /** Notes a call that waits for the span `key`. It counts only if a known handler makes such calls. */
  noteCall(key: string, call: CountedCall, nowMs: number): void {
    const handler = this.handlersByCall.get(identify(call));
    this.begun.delete(key);
    if (handler === undefined) return;
    this.begun.set(key, { handler, atMs: nowMs });
    if (this.begun.size > BEGUN_MAX) this.begun.delete(this.begun.keys().next().value ?? '');
  }

  noteSpan(key: string): void {
    this.begun.delete(key);
  }

  noteEnd(handler: string, calls: readonly CountedCall[], durationMs: number, nowMs: number): void {
    const { usual, endedAtMs = nowMs } = this;
    const kept = 1 - 1 / TASKS_REMEMBERED;
    // A stall counts only up to the limit, so that it does not excuse stalls of any length.
    usual.longestMs = Math.max(usual.longestMs * kept, Math.min(durationMs, this.stuckMs));
    [usual.count, usual.ms] = [usual.count * kept + 1, usual.ms * kept + Math.min(nowMs - endedAtMs, this.stuckMs)];
    this.endedAtMs = nowMs;
    for (const call of calls) this.handlersByCall.set(identify(call), handler, nowMs);
    // A task that later ones have overtaken for this long has lost its span, as when its process was killed.
    for (const [key, { atMs }] of this.begun) if (nowMs - atMs > this.stuckMs) this.begun.delete(key);
  }

  /** Returns the handler in which the worker is stuck, if it is. */
  findStuck(nowMs: number): string | undefined {
    const { usual, endedAtMs = nowMs } = this;
    const latest = [...this.begun.values()].at(-1);
    if (latest === undefined || usual.count < MISSING_MIN) return undefined;
    const quietMs = nowMs - Math.max(endedAtMs, latest.atMs);
    // The last task to begin must be the one that hangs. An older one may merely have lost its span.
    const isLast = latest.atMs >= endedAtMs - PAST_END_MS;
    const isMissed = quietMs * usual.count >= MISSING_MIN * usual.ms;
    return isLast && isMissed && quietMs >= this.stuckMs ? latest.handler : undefined;
  }

  private get stuckMs(): number {
    return Math.max(STUCK.leastMs, STUCK.timesLongest * this.usual.longestMs);
  }
}
