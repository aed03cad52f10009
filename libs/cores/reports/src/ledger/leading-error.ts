/**
 * This file finds the error that best represents the current failures of a series, with the majority vote of Boyer and
 * Moore. Each step that has failures votes once, so that neither a single other error nor a short burst wins.
 */
import type { Failures } from '@muster/contracts';
import { STOPPED } from '../policy/index.js';

export interface ReportedError {
  readonly failures: Failures;
  /** This member has reported the error last. */
  readonly nodeId: string;
}

class Vote {
  leading: ReportedError | undefined;
  lead = 0;

  add(error: ReportedError, weight: number): void {
    const [{ code, at, via }, other] = [error.failures, this.leading?.failures];
    const isLeading = other?.code === code && other.at === at && other.via === via;
    const lead = this.lead + (isLeading ? weight : -weight);
    if (isLeading || lead < 0) this.leading = error;
    this.lead = Math.abs(lead);
  }
}

export class LeadingError {
  private readonly inStep = new Vote();
  private readonly ofSteps = new Vote();

  /** `latest` is the error that any member has reported most recently. */
  constructor(public latest: ReportedError) {}

  get leading(): ReportedError {
    return this.ofSteps.leading ?? this.latest;
  }

  note(error: ReportedError): void {
    this.inStep.add(error, error.failures.failed);
    this.latest = error;
  }

  /** `isOnset` is true if these are the first failures since their share has changed. */
  endStep(failed: number, isOnset: boolean): void {
    const { ofSteps, inStep } = this;
    if (failed > 0 && inStep.leading !== undefined) {
      ofSteps.lead *= isOnset ? 0 : 1 - 1 / STOPPED.missing;
      ofSteps.add(inStep.leading, 1);
    }
    inStep.lead = 0;
  }
}
