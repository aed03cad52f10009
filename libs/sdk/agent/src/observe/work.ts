/** A request, message or job under way, with the calls that it makes. Contexts keep it alive, so it holds nothing large. */
import { busyMsAt, responsiveMsAt, wasStarved } from '../runtime/stalls.js';
import { type Failure, isCallersFault } from './failure.js';
import type { MetError } from './met-error.js';
import { type Origin, originOf, quotedOriginOf } from './origins.js';
import { noteWoken } from './self-time.js';
import type { Target } from './target.js';
import { Use } from './use.js';

const TARGETS_MAX = 16;
/** Work that fails sooner has merely not awaited its call. */
const TIME_LIMIT_MS_MIN = 500;

export class Work {
  isOver = false;
  /** False if its duration says nothing about the service, because its client sets the pace. */
  isTimed = true;
  /** Its route, once it has been counted. */
  name: string | undefined;
  /** The Kafka topic that it has read, and how many records of it. */
  topic: string | undefined;
  records = 1;
  /** The records that it has sent to each topic, if they are counted only at its end. */
  sent: Map<string, number> | undefined;
  /** For how long the event loop has run its own code. */
  selfMs = 0;
  uses: Use[] = [];
  /** The error of its last failed call, also one that says nothing against the server, such as a duplicate key. */
  callError: unknown;
  /** The last error that it has logged since. */
  loggedError: unknown;
  /** That one was logged below the level `error`. */
  isWarning = false;
  /** The first errors that it has met. */
  errors: MetError[] | undefined;
  /** It has met an error or has failed. This outlasts its end, because a filter may then still send. */
  hasMetError = false;
  /** The database to which it has last written. */
  writesTo: string | undefined;

  private readonly responsiveMs: number;
  private readonly busyBeforeMs: number;

  /** `queuedMs`: how long it may have lain unread, while the event loop stood still. */
  constructor(
    readonly startedMs: number,
    private readonly queuedMs = 0,
  ) {
    this.responsiveMs = responsiveMsAt(startedMs);
    this.busyBeforeMs = noteWoken(this, startedMs);
  }

  durationMs(nowMs: number): number {
    return this.queuedMs + nowMs - this.startedMs;
  }

  /** The part of its duration in which the event loop was busy. */
  busyMs(nowMs: number): number {
    return this.queuedMs + Math.max(0, busyMsAt(nowMs) - this.busyBeforeMs);
  }

  /** A time limit of the program's own may throw a plain error. */
  mayHaveTimedOut(failure: Failure, nowMs: number): boolean {
    return failure.class === 'timeout' || (failure.class === 'other' && nowMs - this.startedMs >= TIME_LIMIT_MS_MIN);
  }

  /** The part of its duration that was spent neither on a call nor in the event loop. */
  idleMs(nowMs: number): number {
    return this.uses.reduce((rest, use) => rest - use.waitedMs(nowMs), this.durationMs(nowMs) - this.busyMs(nowMs));
  }

  isStarved(nowMs: number): boolean {
    return wasStarved(nowMs - this.startedMs, responsiveMsAt(nowMs) - this.responsiveMs);
  }

  /** The target for which it has waited most of its time. */
  waitsFor(nowMs: number): Target | undefined {
    const target = this.mostAwaited(nowMs)?.target;
    return target?.troubledBroker?.(this.startedMs) ?? target;
  }

  use(target: Target): Use | undefined {
    target.isUsedByWork = true;
    for (const use of this.uses) if (use.target === target) return use;
    return this.uses.length < TARGETS_MAX ? this.uses[this.uses.push(new Use(target)) - 1] : undefined;
  }

  /**
   * The call on which it has failed: the one whose error it throws, the one for which it has mostly waited, or else one
   * that failed meanwhile. `isOptional`: such work has succeeded in spite of that target.
   */
  originOf(failure: Failure, nowMs: number, isOptional: (target: Target) => boolean): Origin | undefined {
    const thrown = originOf(failure.error) ?? quotedOriginOf(failure.error, nowMs);
    if (thrown !== undefined || failure.class === 'disk') return thrown;
    const awaited = this.mostAwaited(nowMs);
    // A time limit of the program's own has an error of any type, and leaves the call under way.
    const hasGivenUp = failure.class !== 'bug' && awaited?.isPending && nowMs - this.startedMs >= TIME_LIMIT_MS_MIN;
    if (awaited !== undefined && (failure.class === 'timeout' || hasGivenUp)) {
      const target = this.waitsFor(nowMs) ?? awaited.target;
      if (this.isStarved(nowMs)) return { target, failure: { ...failure, class: 'starved' } };
      return { target, failure: { ...failure, class: target.isPoolExhausted(nowMs) ? 'pool' : 'timeout' } };
    }
    const failed = this.uses.findLast(
      (use) => use.failure && !isOptional(use.target) && (failure.class !== 'bug' || use.endedWithBadStatus),
    );
    return failed?.failure && { target: failed.target, failure: failed.failure };
  }

  private mostAwaited(nowMs: number): Use | undefined {
    const [most] = this.uses.toSorted((a, b) => b.waitedMs(nowMs) - a.waitedMs(nowMs));
    return most !== undefined && most.waitedMs(nowMs) > (nowMs - this.startedMs) / 2 ? most : undefined;
  }

  end(): void {
    this.isOver = true;
    this.uses = [];
    this.callError = this.loggedError = this.errors = undefined;
  }
}

/** The failure of work, with what is known of the call behind it. */
export function linked(failure: Failure, { target, failure: ofCall }: Origin): Failure {
  if (target.isIgnored) return { ...failure, class: ofCall.class };
  const isHidden = failure.error === undefined || (isCallersFault(ofCall) && originOf(failure.error) === undefined);
  return { ...failure, class: ofCall.class, via: target.url, error: (isHidden && ofCall.error) || failure.error };
}
