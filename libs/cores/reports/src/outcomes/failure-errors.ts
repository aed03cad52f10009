/** This file finds the error that best represents the current failures of one route, handler, job or target. */
import type { Failures } from '@muster/contracts';
import { RISE, STOPPED } from '../policy.js';
import { LeadingError } from './leading-error.js';

export class FailureErrors {
  private readonly ofStep = new LeadingError();
  private readonly ofPeriod = new LeadingError();
  /**
   * This vote finds the main error of the periods that are not learned yet (held). Each period votes once for its own
   * main error, so that a short outage with many failures cannot win the vote.
   */
  private readonly ofHeldPeriods = new LeadingError();
  /**
   * This vote finds the main error of the last seconds. Each step of about 2 s that has failures votes once for its own
   * main error, so that a single different error cannot win the vote.
   */
  private readonly ofLastSeconds = new LeadingError();
  /** Counts the failures since any member last reported the main error of the held periods. */
  private failedWithOtherErrors = 0;

  /** `latest` is the error that any member has reported most recently. */
  constructor(public latest: Failures) {}

  /** During a rise, the main error of most periods leads. `failed` counts the failures since their share last changed. */
  findLeading(isRising: boolean, failed: number): Failures | undefined {
    const heldError = isRising ? this.ofHeldPeriods.error : undefined;
    if (heldError === undefined) return this.ofLastSeconds.error ?? this.latest;
    // The error of the rise counts as replaced once many of the current failures have had a different error.
    const isReplaced = Math.min(this.failedWithOtherErrors, failed) >= STOPPED.missing;
    return isReplaced ? this.ofLastSeconds.error : heldError;
  }

  note(failures: Failures): void {
    this.ofPeriod.vote(failures, failures.failed);
    this.ofStep.vote(failures, failures.failed);
    this.latest = failures;
    if (this.ofHeldPeriods.isLeading(failures)) this.failedWithOtherErrors = 0;
  }

  /** `isOnset` is true if these are the first failures since the share of failures has changed. */
  endStep(failed: number, isOnset: boolean): void {
    const { ofLastSeconds, ofStep } = this;
    this.failedWithOtherErrors += failed;
    if (failed > 0 && ofStep.error !== undefined) {
      ofLastSeconds.decay(isOnset ? 0 : 1 - 1 / STOPPED.missing);
      ofLastSeconds.vote(ofStep.error, 1);
    }
    ofStep.decay(0);
  }

  endPeriod(failed: number, isFirstHeld: boolean): void {
    const { ofHeldPeriods, ofPeriod } = this;
    ofHeldPeriods.decay(isFirstHeld ? 0 : 1 - 1 / RISE.of);
    if (failed > 0 && ofPeriod.error) ofHeldPeriods.vote(ofPeriod.error, 1);
    ofPeriod.decay(0);
  }
}
