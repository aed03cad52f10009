/** Tracks which share of one member's recent answers were no success, and which share were 429. */
import { type Refusals, TOO_MANY_REQUESTS } from './throttling.js';

/** Each answer takes this share of their weight from all earlier answers, so about the last 32 count. */
const ANSWER_WEIGHT = 1 / 32;
/** Answers lose two thirds of their weight in this time, so that a member with few requests recovers. Milliseconds. */
const MEMORY_MS = 10_000;
/** These many successes are assumed in addition, so that one refusal in one answer does not count as 100%. */
const ASSUMED_SUCCESSES = 3;
/** A smaller share is forgotten, which lets the router skip all comparisons while members are well. */
const SHARE_MIN = 0.02;

export class AnswerShares {
  private answers = 0;
  private unsuccessful = 0;
  private throttled = 0;
  private agedAtMs = Number.NEGATIVE_INFINITY;

  /** `status` is null if there was no whole answer. */
  note(status: number | null, nowMs: number): void {
    const kept = this.weightAt(nowMs) * (1 - ANSWER_WEIGHT);
    this.answers = this.answers * kept + 1;
    this.unsuccessful = this.unsuccessful * kept + (status === null || !isSuccessStatus(status) ? 1 : 0);
    this.throttled = this.throttled * kept + (status === TOO_MANY_REQUESTS ? 1 : 0);
    this.agedAtMs = nowMs;
  }

  /** The share of refusals, errors and broken answers. 0..1. */
  unsuccessfulShare(nowMs: number): number {
    return this.shareOfAnswers(this.unsuccessful, nowMs);
  }

  /** The share of answers with the status 429. 0..1. */
  throttledShare(nowMs: number): number {
    return this.shareOfAnswers(this.throttled, nowMs);
  }

  refusals(nowMs: number): Refusals {
    return { throttledShare: this.throttledShare(nowMs), unsuccessfulShare: this.unsuccessfulShare(nowMs) };
  }

  private shareOfAnswers(count: number, nowMs: number): number {
    if (count < SHARE_MIN) return 0;
    const weight = this.weightAt(nowMs);
    const share = (count * weight) / (this.answers * weight + ASSUMED_SUCCESSES);
    return share < SHARE_MIN ? 0 : share;
  }

  private weightAt(nowMs: number): number {
    return Math.exp(-Math.max(0, nowMs - this.agedAtMs) / MEMORY_MS);
  }
}

/** A refusal (4xx) is no success, although it is no failure of the member either. */
export const isSuccessStatus = (status: number): boolean => status < 400;
