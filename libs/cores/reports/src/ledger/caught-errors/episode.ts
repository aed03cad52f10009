/**
 * This file is the account of one kind of error in one route or operation of one member, from its first occurrence
 * until it no longer hits most of the work. Each report has its own counts, so lost heartbeats change no share.
 */
import type { CountedError } from '@muster/contracts';
import { exceedsShare, fallsShort, isFarBelow, type Tally } from '../../learning/chance.js';
import type { Action, Finding } from '../../learning/life-cycle.js';
import { CAUGHT, CLEAR_SHARE, GROWN_TIMES, HANDFUL, HARM_ACCEPTED_AFTER_MS } from '../../policy/index.js';
import { Account, type Weighed } from '../account.js';
import type { Period } from '../failed-work.js';
import { findLeast } from '../table.js';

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
const LEAST = findLeast('caught', 'share');

/** In its periods, `failed` counts the work that has met the error. */
export class Episode extends Account<Period> {
  readonly isLearned = true;
  protected readonly leastShare = LEAST.share;
  private first: Period | undefined;
  private reportsWithError = 0;

  constructor(
    public error: CountedError,
    readonly before: Before,
  ) {
    super('caught', { count: 0, failed: 0, ms: 0 });
  }

  get usualShare(): number {
    return this.before.share;
  }

  /** The first report also counts work from before the onset, so only as much is kept as its errors stand for. */
  get sinceOnset(): Period | undefined {
    const { held, first } = this;
    if (held === undefined || first === undefined) return undefined;
    const implied = Math.round((first.failed * (held.count - first.count)) / (held.failed - first.failed));
    const before = Math.max(0, first.count - implied) || 0;
    return { ...held, count: held.count - before, ms: held.ms - (first.ms * before) / Math.max(1, first.count) };
  }

  tally(period: Period): Tally {
    return period;
  }

  /** `error` is undefined if none of this work has met the error. The episode is over unless the action is `hold`. */
  add(count: number, error: CountedError | undefined, ms: number): readonly [Action, Period] {
    if (error !== undefined) {
      // A report has no message while its samples differ, so the message of an earlier report stays.
      this.error = { ...this.error, ...error };
      this.reportsWithError += 1;
    }
    const report = { count, failed: Math.min(count, error?.n ?? 0), ms };
    this.first ??= report;
    return this.take(report, 0);
  }

  /** The onset lies in the first report, and does not move. */
  protected isBeyondChance(): boolean {
    return true;
  }

  /** The first report cannot end an episode, because the error may have begun late in its interval. */
  protected override judgeSmall({ count }: Period): Finding {
    return count === this.first?.count ? 'doubtful' : 'usual';
  }

  /** Lost writes are never accepted, however long they last. Any other error may be how the application now works. */
  protected override acceptedAfterMs(): number {
    return this.error.isWrite ? Infinity : HARM_ACCEPTED_AFTER_MS;
  }

  protected weigh({ ms }: Period): Weighed {
    const { latest, before } = this;
    // The share of a familiar error varies with the input, so such an error must hit nearly all work.
    const isTooRare = before.share >= CAUGHT.familiarShare && latest.failed < (1 - CLEAR_SHARE) * latest.count;
    // An error that was never seen is rare, but not impossible.
    if (isTooRare || !exceedsShare(latest, Math.max(before.share, 1 / (2 * before.count))))
      return ms < this.acceptedAfterMs() ? 'doubtful' : 'usual';
    if (this.isOnTop(latest)) return ms < CAUGHT.onTopMs ? 'doubtful' : 'usual';
    return [{ evidence: 'share', ms: REPORTED_EVERY_MS * this.reportsWithError }];
  }

  /**
   * True if the error hits only additional requests, as those of a bot, while the usual requests still go well. A
   * familiar error also counts as additional while too few requests are expected to tell.
   */
  private isOnTop({ count, failed, ms }: Period): boolean {
    const { share, wellRate } = this.before;
    if (wellRate === undefined) return false;
    const [well, expectedWell] = [count - failed, wellRate * ms];
    if (count < GROWN_TIMES * expectedWell) return false;
    if (expectedWell < HANDFUL) return share >= CAUGHT.familiarShare || well >= HANDFUL;
    return !(isFarBelow(well, expectedWell) && fallsShort(well, expectedWell));
  }
}
