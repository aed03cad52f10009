/**
 * How a route or service has answered lately, and whether redirects or refusals have taken the place of its successes.
 * It compares rates and not shares, so a scanner changes nothing.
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

/** `stray`: the redirects and refusals of the whole service on no route that works, as those of a middleware are. */
export type Counts = Record<'ms' | 'succeeded' | 'redirected' | 'refused' | 'failed' | 'stray', number>;

export interface Rejection {
  readonly sinceMs: number;
  /** The successes since then, and how many would have been usual. */
  readonly succeeded: number;
  readonly expected: number;
  /** The redirects and refusals since then. */
  readonly rejected: number;
  /** They are counted under no route, or under another. */
  readonly isStray: boolean;
  readonly isRedirect: boolean;
  readonly isLasting: boolean;
}

export const noCounts = (): Counts => ({ ms: 0, succeeded: 0, redirected: 0, refused: 0, failed: 0, stray: 0 });

function add(sum: Counts, one: Counts, kept = 1): void {
  sum.ms = kept * sum.ms + one.ms;
  sum.succeeded = kept * sum.succeeded + one.succeeded;
  sum.redirected = kept * sum.redirected + one.redirected;
  sum.refused = kept * sum.refused + one.refused;
  sum.failed = kept * sum.failed + one.failed;
  sum.stray = kept * sum.stray + one.stray;
}

export class Answers {
  /** Since a success was last reported. */
  quietMs = 0;
  /** Since the successes last kept their pace. Nothing is learned meanwhile. */
  private gap = noCounts();
  /** As `usual`, of a shorter time, so that a scanner that has left hides nothing. */
  private readonly lately = noCounts();
  private outage: { readonly isStray: boolean; latest: Counts; isGoingOn: boolean } | undefined;
  /** The longest recent time without a reported success. */
  private pauseMs = 0;

  constructor(public usual = noCounts()) {}

  get rejection(): Rejection | undefined {
    const { gap, outage } = this;
    if (outage === undefined ? !this.isMissing || !this.isReplaced(false) : !outage.isGoingOn) return undefined;
    const isStray = outage?.isStray === true;
    const excessOf = (field: keyof Counts): number => gap[field] / gap.ms - this.usual[field] / this.usual.ms;
    return {
      sinceMs: gap.ms,
      succeeded: this.goodOf(gap),
      expected: this.expectedIn(gap.ms),
      rejected: this.rejectedOf(gap, isStray),
      isStray,
      isRedirect: excessOf('redirected') > Math.max(0, excessOf('refused')),
      isLasting: outage !== undefined,
    };
  }

  /** The successes that are usual in that time. */
  expectedIn(ms: number): number {
    return this.usual.ms < PERIOD.ms ? 0 : (this.goodOf(this.usual) * ms) / this.usual.ms;
  }

  advance(step: Counts): void {
    const { gap, usual } = this;
    add(gap, step);
    if (this.outage !== undefined) return this.follow(this.outage, step);
    this.notePause(step);
    if (!isFarBelow(this.goodOf(gap), this.expectedIn(gap.ms))) {
      add(this.lately, gap, 0.5 ** (gap.ms / VANISHED.replacedWithinMs));
      add(usual, gap, 0.5 ** (gap.ms / HALF_LIFE_MS.load));
      this.gap = noCounts();
    }
    if (!this.isMissing || gap.ms < VANISHED.successesMs) return;
    const isStray = !this.isReplaced(false);
    // Histograms are sent in turn, so that of a route may just be late.
    if (!isStray || (gap.ms >= 2 * this.pauseMs && this.isReplaced(true))) {
      if (this.rejectedOf(step, isStray) > 0 && isFarBelow(this.goodOf(step), this.expectedIn(step.ms)))
        this.outage = { isStray, latest: noCounts(), isGoingOn: true };
    }
    // Failures have rules of their own, and are no reason to expect fewer successes.
    else if (gap.failed > this.goodOf(gap)) [this.gap, this.quietMs] = [noCounts(), 0];
    else if (gap.ms >= VANISHED.replacedWithinMs) [this.usual, this.gap] = [gap, noCounts()];
  }

  private get isMissing(): boolean {
    return hasVanished(this.goodOf(this.gap), this.expectedIn(this.gap.ms));
  }

  /** A form or a short link succeeds by a redirect. */
  private goodOf({ succeeded, redirected }: Counts): number {
    return succeeded + (this.usual.redirected > this.usual.succeeded ? redirected : 0);
  }

  private rejectedOf(counts: Counts, isStray: boolean): number {
    return isStray ? counts.stray : counts.succeeded + counts.redirected + counts.refused - this.goodOf(counts);
  }

  /** The redirects and refusals beyond the usual; 0 unless there are clearly more. */
  private excessOf(counts: Counts, isStray: boolean): number {
    const rateOf = (before: Counts): number =>
      before.ms === 0 ? Infinity : this.rejectedOf(before, isStray) / before.ms;
    const usual = Math.min(rateOf(this.usual), rateOf(this.lately)) * counts.ms;
    const rejected = this.rejectedOf(counts, isStray);
    return rejected >= GROWN_TIMES * usual ? rejected - usual : 0;
  }

  /** Far more stray answers than the route had requests are those of somebody else. */
  private isReplaced(isStray: boolean): boolean {
    const [excess, expected] = [this.excessOf(this.gap, isStray), this.expectedIn(this.gap.ms)];
    return excess >= expected / 2 && !(isStray && isFarBelow(expected, excess));
  }

  private notePause(step: Counts): void {
    this.quietMs += step.ms;
    if (this.goodOf(step) === 0) return;
    // A longer pause was an outage or a night, and must not hide what follows it.
    const pauseMs = Math.min(this.quietMs - step.ms, VANISHED.replacedWithinMs / 2);
    this.pauseMs = Math.max(pauseMs, this.pauseMs * 0.5 ** (step.ms / HALF_LIFE_MS.load));
    this.quietMs = 0;
  }

  /** Only successes end an outage. While nobody asks, as at night, it is not reported. */
  private follow(outage: NonNullable<Answers['outage']>, step: Counts): void {
    const { latest, isStray } = outage;
    add(latest, step);
    const [good, excess] = [this.goodOf(latest), this.excessOf(latest, isStray)];
    if (latest.ms < (good + excess < MANY_FAILURES.from.count ? LAST_FAILURE_MS.until : WINDOW_MS)) return;
    // Nothing ties later stray answers to this route, so such an outage does not return.
    const isAbandoned = isStray && excess < MANY_FAILURES.from.count && latest.ms >= LAST_FAILURE_MS.until;
    const isBack = good >= FAILURES_MIN && good >= Math.min(excess, this.expectedIn(latest.ms) / 2);
    [outage.latest, outage.isGoingOn] = [noCounts(), excess >= FAILURES_MIN];
    if (isAbandoned) this.usual = latest;
    if (isBack || isAbandoned) [this.outage, this.gap, this.quietMs] = [undefined, noCounts(), 0];
  }
}
