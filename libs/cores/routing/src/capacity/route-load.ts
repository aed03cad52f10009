/** What one route holds, and which share of the places its service may take for it. */
import { AdaptiveLimit } from './adaptive-limit.js';
import { FULL_SHARE } from './fair-pool.js';

/** So many open requests of a service need no evidence: a burst, or members that take seconds, explain them. */
export const OPEN_ASSURED = 2500;
/**
 * The shares of larger holders. The less a route finishes, the less it gets, because what it takes stays taken until its
 * requests time out. Trials find out whether a hung route has recovered.
 */
const SHARES = { keepingUp: FULL_SHARE, answering: 0.7, trial: 0.6, silent: 0.5 };
const PERIOD_MS = 500;
/** A route keeps up while it finishes this share of the requests that it gets. */
const KEEPING_UP = 0.9;
const TRIAL_EVERY_MS = 100;

export class RouteLoad {
  /** Requests that have a place. */
  held = 0;
  askedAtMs: number;
  readonly limit: AdaptiveLimit;
  private admittedCount = 0;
  /** The number of the youngest request that has finished. */
  private youngestFinished = 0;
  private period: { readonly beganMs: number; readonly admittedBefore: number; finished: number };
  private keepsUp = false;
  private triedAtMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: number) {
    this.askedAtMs = nowMs;
    this.limit = new AdaptiveLimit(nowMs);
    this.period = { beganMs: nowMs, admittedBefore: 0, finished: 0 };
  }

  asked(nowMs: number): void {
    this.askedAtMs = nowMs;
    const { beganMs, admittedBefore, finished } = this.period;
    if (nowMs - beganMs < PERIOD_MS) return;
    this.keepsUp = finished > 0 && finished >= KEEPING_UP * (this.admittedCount - admittedBefore);
    this.period = { beganMs: nowMs, admittedBefore: this.admittedCount, finished: 0 };
  }

  /** The share for the next request, while the service holds more than `OPEN_ASSURED`. */
  takeShare(nowMs: number): number {
    if (this.keepsUp) return SHARES.keepingUp;
    if (this.admittedCount - this.youngestFinished < OPEN_ASSURED) return SHARES.answering;
    if (nowMs - this.triedAtMs < TRIAL_EVERY_MS) return SHARES.silent;
    this.triedAtMs = nowMs;
    return SHARES.trial;
  }

  /** Returns the number of the request. */
  admitted(): number {
    this.held += 1;
    this.limit.started();
    return ++this.admittedCount;
  }

  ended(number: number, wasAnswered: boolean): void {
    this.held -= 1;
    if (!wasAnswered) return;
    this.period.finished += 1;
    this.youngestFinished = Math.max(this.youngestFinished, number);
  }
}
