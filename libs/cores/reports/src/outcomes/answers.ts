/**
 * This file decides whether redirects or refusals have replaced the successes of a route or service, as happens when a
 * login breaks. It learns the usual rate of successes. When successes fall far below that rate, a gap begins, and
 * learning stops. If rejections have risen during the gap by about as much as is missing, the gap is an outage. Rates
 * are compared rather than shares, so that the additional refusals caused by a scanner raise no alarm.
 */
import { WINDOW_MS } from '../failing.js';
import {
  FAILURES_MIN,
  GROWN_TIMES,
  HALF_LIFE_MS,
  LAST_FAILURE_MS,
  MANY_FAILURES,
  PERIOD,
  VANISHED,
} from '../policy.js';
import { hasVanished, isFarBelow } from './chance.js';

/**
 * Counts how requests were answered. `ms` is the time that the counts cover. `stray` counts the redirects and
 * refusals of the whole service that belong to no working route, such as those of a middleware that answers before
 * a route is chosen.
 */
export type AnswerCounts = Record<'ms' | 'succeeded' | 'redirected' | 'refused' | 'failed' | 'stray', number>;

/** A rejection is a time during which redirects or refusals have replaced the usual successes. */
export interface Rejection {
  readonly sinceMs: number;
  /** Counts the requests that have succeeded since the rejection began. */
  readonly succeeded: number;
  /** This many requests would usually have succeeded in the time since the rejection began. */
  readonly expected: number;
  /** Counts the redirects and refusals since the rejection began. */
  readonly rejected: number;
  /**
   * True if the agent counts the redirects and refusals under no route or under another route, not under this route.
   */
  readonly isStray: boolean;
  readonly isRedirect: boolean;
  readonly isLasting: boolean;
}

interface Outage {
  readonly isStray: boolean;
  /** These counts cover the time since it was last checked whether the outage has ended. */
  latest: AnswerCounts;
  isGoingOn: boolean;
}

export const createAnswerCounts = (): AnswerCounts => ({
  ms: 0,
  succeeded: 0,
  redirected: 0,
  refused: 0,
  failed: 0,
  stray: 0,
});

/** Multiplies `sum` by `keptShare`, so that old answers lose weight, and then adds the new counts to `sum`. */
function addCounts(sum: AnswerCounts, added: AnswerCounts, keptShare = 1): void {
  sum.ms = keptShare * sum.ms + added.ms;
  sum.succeeded = keptShare * sum.succeeded + added.succeeded;
  sum.redirected = keptShare * sum.redirected + added.redirected;
  sum.refused = keptShare * sum.refused + added.refused;
  sum.failed = keptShare * sum.failed + added.failed;
  sum.stray = keptShare * sum.stray + added.stray;
}

export class Answers {
  /** This is the time since a success was last reported. */
  quietMs = 0;
  /**
   * The gap counts the answers since successes last came at about their usual rate. These answers are not learned yet.
   */
  private gap = createAnswerCounts();
  /**
   * These counts are learned like the usual counts, but fade faster. With only the usual counts, the refusals of a
   * scanner that has left would still count as usual, and could hide an outage.
   */
  private readonly lately = createAnswerCounts();
  private outage: Outage | undefined;
  /** This is the longest recent time during which no success was reported. */
  private longestPauseMs = 0;

  constructor(public usual = createAnswerCounts()) {}

  get rejection(): Rejection | undefined {
    const { gap, outage, usual } = this;
    const isRejecting = outage === undefined ? this.areSuccessesMissing && this.areReplaced(false) : outage.isGoingOn;
    if (!isRejecting) return undefined;
    const isStray = outage?.isStray === true;
    const computeAddedRate = (field: keyof AnswerCounts): number => gap[field] / gap.ms - usual[field] / usual.ms;
    return {
      sinceMs: gap.ms,
      succeeded: this.countSuccesses(gap),
      expected: this.countExpectedSuccesses(gap.ms),
      rejected: this.countRejected(gap, isStray),
      isStray,
      isRedirect: computeAddedRate('redirected') > Math.max(0, computeAddedRate('refused')),
      isLasting: outage !== undefined,
    };
  }

  /** Returns how many requests usually succeed in `ms` milliseconds, or 0 while too little has been learned. */
  countExpectedSuccesses(ms: number): number {
    return this.usual.ms < PERIOD.ms ? 0 : (this.countSuccesses(this.usual) * ms) / this.usual.ms;
  }

  advance(step: AnswerCounts): void {
    addCounts(this.gap, step);
    if (this.outage !== undefined) return this.followOutage(this.outage, step);
    this.notePause(step);
    if (!this.hasFewSuccesses(this.gap)) this.learnGap();
    else if (this.areSuccessesMissing && this.gap.ms >= VANISHED.successesMs) this.judgeGap(step);
  }

  private get areSuccessesMissing(): boolean {
    return hasVanished(this.countSuccesses(this.gap), this.countExpectedSuccesses(this.gap.ms));
  }

  private hasFewSuccesses(counts: AnswerCounts): boolean {
    return isFarBelow(this.countSuccesses(counts), this.countExpectedSuccesses(counts.ms));
  }

  private learnGap(): void {
    const { gap } = this;
    addCounts(this.lately, gap, 0.5 ** (gap.ms / VANISHED.replacedWithinMs));
    addCounts(this.usual, gap, 0.5 ** (gap.ms / HALF_LIFE_MS.load));
    this.gap = createAnswerCounts();
  }

  /** Decides why the successes are missing: requests are rejected, requests fail, or fewer requests arrive. */
  private judgeGap(step: AnswerCounts): void {
    const { gap } = this;
    const isStray = !this.areReplaced(false);
    // Redirects and refusals outside this route count only once its successes have been missing for twice their
    // longest recent pause. Agents send their histograms in turns, so a shorter gap may only mean that the histogram
    // of this route is late.
    const areRequestsRejected = !isStray || (gap.ms >= 2 * this.longestPauseMs && this.areReplaced(true));
    if (areRequestsRejected) {
      const isStillRejecting = this.countRejected(step, isStray) > 0 && this.hasFewSuccesses(step);
      if (isStillRejecting) this.outage = { isStray, latest: createAnswerCounts(), isGoingOn: true };
    } else if (gap.failed > this.countSuccesses(gap)) {
      // If successes are missing because requests fail, the low rate of successes is not learned. Other rules report
      // the failures, and the usual successes are still expected.
      this.discardGap();
    } else if (gap.ms >= VANISHED.replacedWithinMs) {
      this.usual = gap;
      this.gap = createAnswerCounts();
    }
  }

  private discardGap(): void {
    this.gap = createAnswerCounts();
    this.quietMs = 0;
  }

  /**
   * Counts the successes. Redirects count as successes on a route that usually redirects, such as a form
   * or a short link.
   */
  private countSuccesses({ succeeded, redirected }: AnswerCounts): number {
    const usuallyRedirects = this.usual.redirected > this.usual.succeeded;
    return succeeded + (usuallyRedirects ? redirected : 0);
  }

  private countRejected(counts: AnswerCounts, isStray: boolean): number {
    if (isStray) return counts.stray;
    return counts.succeeded + counts.redirected + counts.refused - this.countSuccesses(counts);
  }

  /**
   * Counts the redirects and refusals beyond their usual number. Returns 0 unless there are clearly more than usual.
   */
  private countExcess(counts: AnswerCounts, isStray: boolean): number {
    const computeRate = (learned: AnswerCounts): number =>
      learned.ms === 0 ? Infinity : this.countRejected(learned, isStray) / learned.ms;
    const usualCount = Math.min(computeRate(this.usual), computeRate(this.lately)) * counts.ms;
    const rejected = this.countRejected(counts, isStray);
    return rejected >= GROWN_TIMES * usualCount ? rejected - usualCount : 0;
  }

  /**
   * True if the redirects and refusals beyond their usual number amount to at least half of the expected successes.
   * With `isStray`, those that belong to no working route are counted. They are ignored if they far outnumber the usual
   * requests of this route, because they must then come from some other traffic.
   */
  private areReplaced(isStray: boolean): boolean {
    const excess = this.countExcess(this.gap, isStray);
    const expected = this.countExpectedSuccesses(this.gap.ms);
    const isOtherTraffic = isStray && isFarBelow(expected, excess);
    return excess >= expected / 2 && !isOtherTraffic;
  }

  private notePause(step: AnswerCounts): void {
    this.quietMs += step.ms;
    if (this.countSuccesses(step) === 0) return;
    // The pause is capped, because a very long pause was an outage or a night, and must not delay the next detection.
    const pauseMs = Math.min(this.quietMs - step.ms, VANISHED.replacedWithinMs / 2);
    this.longestPauseMs = Math.max(pauseMs, this.longestPauseMs * 0.5 ** (step.ms / HALF_LIFE_MS.load));
    this.quietMs = 0;
  }

  /**
   * Ends the outage once successes have returned. While no requests arrive, as at night, the outage is remembered but
   * is not reported.
   */
  private followOutage(outage: Outage, step: AnswerCounts): void {
    const { latest, isStray } = outage;
    addCounts(latest, step);
    const successes = this.countSuccesses(latest);
    const excess = this.countExcess(latest, isStray);
    const hasFewRequests = successes + excess < MANY_FAILURES.from.count;
    if (latest.ms < (hasFewRequests ? LAST_FAILURE_MS.until : WINDOW_MS)) return;
    // An outage that was inferred from refusals or redirects outside this route is forgotten after a long quiet time,
    // because later answers of that kind may be unrelated to this route.
    const isAbandoned = isStray && excess < MANY_FAILURES.from.count && latest.ms >= LAST_FAILURE_MS.until;
    const hasRecovered =
      successes >= FAILURES_MIN && successes >= Math.min(excess, this.countExpectedSuccesses(latest.ms) / 2);
    outage.latest = createAnswerCounts();
    outage.isGoingOn = excess >= FAILURES_MIN;
    if (isAbandoned) this.usual = latest;
    if (hasRecovered || isAbandoned) {
      this.outage = undefined;
      this.discardGap();
    }
  }
}
