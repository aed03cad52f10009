/**
 * This file follows one kind of error in one route or operation of one member, from its first occurrence until it no
 * longer hits most of the work. Each report is judged by its own counts, so lost heartbeats change no share.
 */
import type { CountedError } from '@muster/contracts';
import { exceedsShare, fallsShort, isFarBelow } from '../../learning/chance.js';
import { addFading } from '../../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../../learning/life-cycle.js';
import { isLoss } from '../table.js';
import { CAUGHT, CLEAR_SHARE, GROWN_TIMES, HANDFUL, HARM_ACCEPTED_AFTER_MS } from '../../policy/index.js';
import type { Tally } from '../../learning/chance.js';

/** Holds what was usual before an episode. */
export interface Before {
  /** This share of the work usually meets the error. */
  readonly share: number;
  /** That share was learned from this much work. */
  readonly count: number;
  /** This many requests per millisecond usually meet no error. It is undefined for other work, and if not known. */
  readonly wellRate: number | undefined;
}

/** Only the time of reports that have the error counts, and agents send those this often. */
const REPORTED_EVERY_MS = 5000;

export class Episode {
  /** In this tally, `failed` counts the work that has met the error. */
  readonly total = { count: 0, failed: 0 };
  readonly lifeCycle = new LifeCycle();
  /** Earlier counts fade in this tally, so that a long harmless start cannot hide a later fault. */
  private recent = { count: 0, failed: 0, ms: 0 };
  /** This tally covers the work since it was last checked whether the error has ended. */
  private latest = { count: 0, failed: 0 };
  /** This tally covers the reports up to the first in which most work met the error. The onset lies within them. */
  private readonly opening = { count: 0, failed: 0, ms: 0 };
  private isOnsetPast = false;
  private reportsWithError = 0;

  constructor(
    public error: CountedError,
    readonly before: Before,
    private readonly beganMs: number,
  ) {}

  /**
   * Returns the figures from the onset of the error. The opening reports also count work from before the onset, so only
   * as much of their work is kept as their errors stand for at the later share.
   */
  get sinceOnset(): { readonly tally: Tally; readonly sinceMs: number } {
    const { total, opening, beganMs } = this;
    const later = { count: total.count - opening.count, failed: total.failed - opening.failed };
    const impliedCount = later.failed > 0 ? Math.round((opening.failed * later.count) / later.failed) : Infinity;
    const countBefore = Math.max(0, opening.count - impliedCount);
    return {
      tally: { count: total.count - countBefore, failed: total.failed },
      sinceMs: beganMs + (opening.ms * countBefore) / Math.max(1, opening.count),
    };
  }

  /**
   * Takes one report. `error` is undefined if none of this work has met the error. The episode is over unless the
   * result is `hold`.
   */
  add(count: number, error: CountedError | undefined, ms: number): Action {
    const added = { count, failed: Math.min(count, error?.n ?? 0), ms };
    const isRecentFull = this.recent.count >= CAUGHT.recent.count && this.recent.ms >= CAUGHT.recent.ms;
    addFading(this.recent, added, isRecentFull ? 1 / 2 : 1);
    addFading(this.total, added);
    if (!this.isOnsetPast) addFading(this.opening, added);
    this.isOnsetPast ||= added.failed > added.count / 2;
    if (error !== undefined) {
      // A report has no message while its samples differ, so the message of an earlier report stays.
      this.error = { ...this.error, ...error };
      this.reportsWithError += 1;
    }
    // Lost writes are never accepted, however long they last.
    const acceptedAfterMs = this.error.isWrite ? Infinity : HARM_ACCEPTED_AFTER_MS;
    const finding = this.lifeCycle.isOpen ? this.judgeEnd(added) : this.judgeOnset(added, acceptedAfterMs);
    return this.lifeCycle.advance(finding, ms, acceptedAfterMs);
  }

  private judgeOnset(added: Tally & { readonly ms: number }, doubtfulMsMax: number): Finding {
    if (this.recent.failed <= this.recent.count / 2) {
      // The first report cannot end an episode, because the error may have begun late in its interval.
      this.recent = { count: 0, failed: 0, ms: 0 };
      return this.total.count === added.count ? 'doubtful' : 'usual';
    }
    const lastedMs = this.lifeCycle.lastedMs + added.ms;
    if (!this.isConvincing()) return lastedMs < doubtfulMsMax ? 'doubtful' : 'usual';
    if (!this.isOnTop()) return 'trouble';
    return lastedMs < CAUGHT.onTopMs ? 'doubtful' : 'usual';
  }

  private isConvincing(): boolean {
    const hasLasted = isLoss('caught', {
      evidence: 'share',
      count: this.total.failed,
      share: this.recent.failed / this.recent.count,
      ms: REPORTED_EVERY_MS * this.reportsWithError,
    });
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

  private judgeEnd(added: Tally): Finding {
    addFading(this.latest, added);
    const { count, failed } = this.latest;
    if (count < HANDFUL) return 'doubtful';
    this.latest = { count: 0, failed: 0 };
    return failed < CLEAR_SHARE * count ? 'usual' : 'trouble';
  }
}
