/**
 * This file follows one kind of error in one route or operation of one member, from its first occurrence until it no
 * longer hits most of the work. Each report is judged by its own counts, so lost heartbeats change no share.
 */
import type { CountedError } from '@muster/contracts';
import { exceedsShare, fallsShort, isFarBelow } from '../learning/chance.js';
import { CAUGHT, CLEAR_SHARE, GROWN_TIMES, HALF_LIFE_MS, HANDFUL, MANY_FAILURES, PERIOD } from '../policy.js';

/** Holds what was usual before an episode. */
export interface Before {
  /** This share of the work usually meets the error. */
  readonly share: number;
  /** That share was learned from this much work. */
  readonly count: number;
  /** This many requests per millisecond usually meet no error. It is undefined for other work, and if not known. */
  readonly wellRate: number | undefined;
}

export class Episode {
  /** In this tally, `failed` counts the work that has met the error. */
  readonly total = { count: 0, failed: 0 };
  /** True once the error is a problem. It stays true until the episode ends. */
  isEstablished = false;
  /** Earlier counts fade in this tally, so that a long harmless start cannot hide a later fault. */
  private recent = { count: 0, failed: 0, ms: 0 };
  /** This tally covers the work since it was last checked whether the error has ended. */
  private latest = { count: 0, failed: 0 };
  private reportsWithError = 0;
  private lastedMs = 0;

  constructor(
    public error: CountedError,
    readonly before: Before,
    readonly sinceMs: number,
  ) {}

  /** Returns false if the episode is over. `error` is undefined if none of this work has met the error. */
  add(count: number, error: CountedError | undefined, ms: number): boolean {
    const failed = Math.min(count, error?.n ?? 0);
    this.fade();
    for (const tally of [this.total, this.recent, this.latest]) {
      tally.count += count;
      tally.failed += failed;
    }
    this.recent.ms += ms;
    this.lastedMs += ms;
    if (error !== undefined) {
      // A report has no message while its samples differ, so the message of an earlier report stays.
      this.error = { ...this.error, ...error };
      this.reportsWithError += 1;
    }
    if (this.isEstablished) return !this.hasEnded();
    this.latest = { count: 0, failed: 0 };
    if (this.recent.failed <= this.recent.count / 2) {
      // The first report cannot end an episode, because the error may have begun late in its interval.
      this.recent = { count: 0, failed: 0, ms: 0 };
      return this.total.count === count;
    }
    if (!this.isConvincing()) return true;
    this.isEstablished = !this.isOnTop();
    // An episode of additional requests ends after a while, because the usual rate that it compares with grows stale.
    return this.isEstablished || this.lastedMs < HALF_LIFE_MS.load;
  }

  private fade(): void {
    const { count, failed, ms } = this.recent;
    if (count >= PERIOD.count && ms >= PERIOD.ms) this.recent = { count: count / 2, failed: failed / 2, ms: ms / 2 };
  }

  private isConvincing(): boolean {
    const hasLasted = this.reportsWithError >= CAUGHT.reports && this.total.failed >= MANY_FAILURES.from.count;
    // The share of a familiar error varies with the input, so such an error must hit nearly all work.
    const isFamiliar = this.before.share >= CAUGHT.familiarShare;
    if (isFamiliar && this.recent.count - this.recent.failed > CLEAR_SHARE * this.recent.count) return false;
    // An error that was never seen is rare, but not impossible.
    const usualShare = Math.max(this.before.share, 1 / (2 * this.before.count));
    return hasLasted && exceedsShare(this.recent, usualShare);
  }

  /**
   * True if the error hits only additional requests, as those of a bot, while the usual requests still go well. A
   * familiar error also counts as additional while too few requests are expected to tell.
   */
  private isOnTop(): boolean {
    const { share, wellRate } = this.before;
    if (wellRate === undefined) return false;
    const { count, failed, ms } = this.recent;
    const [well, expectedWell] = [count - failed, wellRate * ms];
    if (count < GROWN_TIMES * expectedWell) return false;
    if (expectedWell < HANDFUL) return share >= CAUGHT.familiarShare || well >= HANDFUL;
    return !(isFarBelow(well, expectedWell) && fallsShort(well, expectedWell));
  }

  private hasEnded(): boolean {
    const { count, failed } = this.latest;
    if (count < HANDFUL) return false;
    this.latest = { count: 0, failed: 0 };
    return failed < CLEAR_SHARE * count;
  }
}
