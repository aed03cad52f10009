/**
 * This file counts how the requests, runs or calls of one route, handler, job or target end: in success,
 * failure, a redirect or a refusal. It passes the counts on to the detection of rising failures, and to
 * the measure of lost good work.
 */
import { type Figures, sumBy, WINDOW_MS } from '../failing.js';
import { HANDFUL, LAST_FAILURE_MS, MANY_FAILURES, RETRIES } from '../policy.js';
import { isJob, isTarget } from '../routes.js';
import { measureAddedFailures, replacesGoodWork } from '../losses/failed-work.js';
import type { Loss } from '../losses/loss.js';
import { type Company, GoodWork } from '../losses/good-work.js';
import type { Steadiness } from '../losses/steadiness.js';
import { type AnswerCounts, type Answers, createAnswers } from '../losses/usual-answers.js';
import { fallsShort, isFarBelow } from '../learning/chance.js';
import { FailureShare, type FailureState } from './failure-share.js';

export interface StoredOutcomes {
  readonly failures: FailureState;
  readonly answers?: AnswerCounts | undefined;
  /** This field is optional, because releases up to 1.4 neither write nor read it. */
  readonly steadiness?: Steadiness | undefined;
}

/**
 * Counts requests, messages, jobs or calls that have ended. `count` is the total, which includes the failed,
 * redirected and refused ones.
 */
export type Ended = Readonly<Record<'count' | 'failed' | 'redirected' | 'refused', number>>;

/**
 * Copies a state when it is saved or restored. The copy is needed because a `FailureShare` changes its state in place,
 * while the saved state may also be part of a recording.
 */
export const copyFailureState = (state: FailureState): FailureState => ({
  ...state,
  usual: { ...state.usual },
  held: [...state.held],
});

export class Outcomes {
  readonly failures: FailureShare;
  /** The field is undefined for jobs and for outgoing calls, which are neither redirected nor refused. */
  readonly goodWork: GoodWork | undefined;
  /** This is the status code of the refusal that any member has reported most recently. */
  refusal: number | undefined;
  /** These counts are whole numbers in an object of their own shape, which V8 stores in less memory. */
  private readonly step = { succeeded: 0, failed: 0, redirected: 0, refused: 0 };

  constructor(name: string, stored?: StoredOutcomes) {
    this.failures = new FailureShare(stored && copyFailureState(stored.failures));
    const hasAnswers = !isJob(name) && !isTarget(name);
    const { answers, steadiness } = stored ?? {};
    this.goodWork = hasAnswers ? new GoodWork(answers && { ...answers }, steadiness && { ...steadiness }) : undefined;
  }

  get stored(): StoredOutcomes {
    const { usual, steadiness } = this.goodWork ?? {};
    return {
      failures: copyFailureState(this.failures.state),
      answers: usual && { ...usual.counts },
      steadiness: steadiness && { ...steadiness },
    };
  }

  /**
   * Describes the good work that a new error fails at present. A usual error is left to `failures.rise`, which takes
   * minutes, because the share of such an error drifts.
   */
  get failedWork(): Loss | undefined {
    const { failures, goodWork } = this;
    const { sinceChange } = failures;
    const hasUsualShare = failures.state.usual.count > 0;
    if (goodWork === undefined || sinceChange.failed === 0 || !hasUsualShare) return undefined;
    const loss = measureAddedFailures(sinceChange, failures.usualShare);
    if (loss === undefined || !replacesGoodWork(loss, goodWork.expectGood(loss.sinceMs))) return undefined;
    const error = failures.leading;
    return error && !failures.isKnown(error) && failures.isFailingWithin(LAST_FAILURE_MS.from) ? loss : undefined;
  }

  /**
   * True if a few failures come in addition to the usual number of successes, as the retries of one client do. Unless
   * the failures are brief (`isBrief`), the route must also be getting far more requests than it usually gets.
   * `serviceMs` is the time for which the service has had work.
   */
  isOnTop(reports: readonly Figures[], isBrief: boolean, serviceMs: number): boolean {
    const { goodWork } = this;
    if (goodWork === undefined || serviceMs < RETRIES.historyMs) return false;
    // A rare route is first seen late. The time before that counts too, as a time in which it had no work.
    const { usual } = goodWork;
    const goodPerMs = usual.countGood(usual.counts) / Math.max(usual.counts.ms, RETRIES.historyMs);
    const count = sumBy(reports, ({ n }) => n);
    const failed = sumBy(reports, ({ failures }) => failures?.failed);
    const expected = goodPerMs * WINDOW_MS;
    const isTooMuchForOneClient = Math.max(expected, failed) > RETRIES.countMax;
    if (expected === 0 || isTooMuchForOneClient || this.hasLastingFailures()) return false;

    const looksLikeRetries = isBrief || isFarBelow(expected, Math.max(HANDFUL, count));
    const hasUsualSuccesses = !fallsShort(count - failed, expected);
    const expectedDuringStreak = count > failed ? 0 : goodPerMs * findShortestStreakMs(reports, goodWork.quietMs);
    return looksLikeRetries && hasUsualSuccesses && !fallsShort(0, expectedDuringStreak);
  }

  take({ count, failed, redirected, refused }: Ended): void {
    const { step } = this;
    step.succeeded += Math.max(0, count - failed - redirected - refused);
    step.failed += failed;
    step.redirected += redirected;
    step.refused += refused;
  }

  /**
   * Counts the work that has ended well since the last step was judged. Rejections that seem to replace good work count
   * too, so that routes which lose work together do not take each other's loss for a dip in the traffic.
   */
  get demandInStep(): number {
    const { goodWork } = this;
    if (goodWork === undefined) return 0;
    const step = { ...createAnswers(), ...this.step };
    return goodWork.usual.countGood(step) + (goodWork.rejection ? goodWork.usual.countRejected(step) : 0);
  }

  /** Judges the work that was counted in the last step. Returns true if some trouble has just been accepted as usual. */
  advance(ofStep: Pick<Answers, 'ms' | 'stray' | 'onOwnPath' | 'ofService'>, company?: Company): boolean {
    const { ms, stray, onOwnPath, ofService } = ofStep;
    const { succeeded, redirected, refused, failed } = this.step;
    const step = { ms, succeeded, redirected, refused, failed, stray, ofService, onOwnPath };
    this.step.succeeded = this.step.redirected = this.step.refused = this.step.failed = 0;
    const isLossAccepted = this.goodWork?.advance(step, company) === true;
    // Refused requests are not counted here, because a scanner's many refused requests would lower
    // the share of failures.
    const isRiseAccepted = this.failures.advance(step.succeeded + step.redirected + step.failed, step.failed, step.ms);
    return isLossAccepted || isRiseAccepted;
  }

  /**
   * True if a large share of the requests has been failing for a while. Such failures are never taken for retries. They
   * have already lowered the expected number of successes, so the successes would wrongly look normal.
   */
  private hasLastingFailures(): boolean {
    // The current share must be high as well, because on a quiet route separate short bursts can give every period a
    // high share of failures.
    const lastingShare = Math.min(this.failures.rise?.latestShare ?? 0, this.failures.estimateShare() ?? 0);
    return lastingShare >= MANY_FAILURES.from.share;
  }
}

/** Returns the length of the shortest run of failures on any member, counting only the time since the last success. */
function findShortestStreakMs(reports: readonly Figures[], sinceSuccessMs: number): number {
  const streaksMs = reports.flatMap(({ failures }) =>
    failures ? Math.min(failures.streakMs, sinceSuccessMs) - failures.lastMs : [],
  );
  return Math.min(...streaksMs);
}
