/**
 * This file measures the good work that one Kafka handler loses to dead letters. They count as failures of the handler,
 * and meet the same rules, although the application goes on as if nothing had happened.
 */
import type { CountedError } from '@muster/contracts';
import { rankError } from '../caught-errors/service-errors.js';
import { sumBy } from '../failing.js';
import { addFading, computeKeptShare } from '../learning/fading-sum.js';
import { measureAddedFailures } from '../losses/failed-work.js';
import type { Loss } from '../losses/loss.js';
import { FailureShare, type FailureState } from '../outcomes/failure-share.js';
import { copyFailureState } from '../outcomes/outcomes.js';
import { CAUGHT, CLEAR_SHARE, DRY, HANDFUL, LATELY, REPLACED } from '../policy.js';
import type { PassedOn } from './passed-on.js';
import { nameTopicInput, type Period } from './period.js';

export interface DeadLetterLoss extends Loss {
  readonly handler: string;
  /** The handler reads this topic. */
  readonly from: string;
  /** Most dead letters have lately gone to this topic. */
  readonly to: string;
  /** This is the error behind them. It is undefined if the handler or a call has failed, whose report has the error. */
  readonly counted: CountedError | undefined;
  /** The counts cover this time. It leaves out the first period of the loss, which may have begun in its middle. */
  readonly countedMs: number;
  readonly count: number;
  readonly passedOn: number;
  /** It is undefined if there have been so many dead letters since the handler was first seen. */
  readonly usualShare: number | undefined;
}

export interface StoredDeadLetters {
  readonly from: string;
  readonly failures: FailureState;
}

export class DeadLetters {
  private readonly share: FailureShare;
  private readonly lately = { count: 0, withError: 0 };
  private latest: Pick<DeadLetterLoss, 'handler' | 'to' | 'counted'> | undefined;

  constructor(
    private readonly from: string,
    stored?: FailureState,
  ) {
    this.share = new FailureShare(stored && copyFailureState(stored));
  }

  get stored(): StoredDeadLetters {
    return { from: this.from, failures: copyFailureState(this.share.state) };
  }

  /** True if most of the handler's latest records have met an error. */
  get isFailing(): boolean {
    return this.lately.withError > this.lately.count / 2;
  }

  get loss(): DeadLetterLoss | undefined {
    const { latest, from, share } = this;
    const { rise, usualShare } = share;
    const isRisen = rise?.isLasting === true;
    const ofOnset = measureAddedFailures(share.sinceChange, usualShare);
    const figures = ofOnset === undefined ? rise : share.sumAfterOnset(2 * DRY.periodMs);
    if (latest === undefined || figures === undefined || (ofOnset === undefined && !isRisen)) return undefined;
    const [count, passedOn] = [Math.round(figures.count), Math.round(figures.failed)];
    const isLearned = share.state.usual.count > 0;
    return {
      ...latest,
      from,
      count,
      passedOn,
      usualShare: isLearned ? usualShare : undefined,
      sinceMs: ofOnset?.sinceMs ?? figures.ms,
      countedMs: figures.ms,
      good: count - passedOn,
      expected: count * (1 - usualShare),
      share: Math.max(0, (figures.failed / figures.count - usualShare) / (1 - usualShare)),
      isLasting: isRisen || (isLearned && ofOnset !== undefined && this.hasLasted(ofOnset)),
    };
  }

  /** Takes a period that has just ended. Returns true if the dead letters have just been accepted as usual. */
  advance({ handled: byInput, errors, ms }: Period, passedOn: readonly PassedOn[]): boolean {
    const handled = byInput.get(nameTopicInput(this.from));
    const { count = 0, withError = 0 } = handled ?? {};
    if (count > 0) addFading(this.lately, { count, withError }, computeKeptShare(ms, LATELY.halfLifeMs));
    const deadCount = Math.min(
      withError,
      sumBy(passedOn, (sends) => sends.count),
    );
    const [most] = passedOn.toSorted((a, b) => b.count - a.count);
    if (handled !== undefined && most !== undefined) {
      // The errors of a few records may be reported in another period, so the last error then stays.
      const kept = deadCount < HANDFUL ? this.latest?.counted : undefined;
      const counted = findErrorBehind([...(errors.get(handled.name)?.values() ?? [])], deadCount) ?? kept;
      this.latest = { handler: handled.name, to: most.topic, counted };
    }
    return this.share.advance(count, deadCount, ms);
  }

  /** A share that is usual for the handler drifts, so a small rise of it must last for minutes. */
  private hasLasted({ expected, good, share, sinceMs }: Loss): boolean {
    if (expected - good < REPLACED.count) return false;
    if (share >= REPLACED.familiarShare) return sinceMs >= REPLACED.partMs;
    return this.share.usualShare < CAUGHT.familiarShare && sinceMs >= REPLACED.doubtfulMs;
  }
}

/**
 * An error must have hit enough records for a clear share of the dead letters. Of those, the one whose count fits best is
 * taken, because a handler may also log an error for every record.
 */
function findErrorBehind(errors: readonly CountedError[], deadCount: number): CountedError | undefined {
  const measureMisfit = ({ n }: CountedError): number => Math.round(Math.abs(Math.log2(n / deadCount)));
  return errors
    .filter(({ n }) => n >= CLEAR_SHARE * deadCount)
    .sort((a, b) => measureMisfit(a) - measureMisfit(b) || rankError(a) - rankError(b))[0];
}
