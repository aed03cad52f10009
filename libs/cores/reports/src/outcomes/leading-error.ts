/**
 * This file finds the most common of a stream of errors in constant memory, with the majority vote of Boyer and Moore.
 * Votes for the leading error add to its lead, and votes for other errors subtract. An error that overturns the lead
 * becomes the leading error.
 */
import type { Failures } from '@muster/contracts';

export class LeadingError {
  error: Failures | undefined;
  private lead = 0;

  isLeading(failures: Failures): boolean {
    const { error } = this;
    return (
      error !== undefined && error.code === failures.code && error.at === failures.at && error.via === failures.via
    );
  }

  vote(failures: Failures, weight: number): void {
    const isLeading = this.isLeading(failures);
    const lead = this.lead + (isLeading ? weight : -weight);
    if (isLeading || lead < 0) this.error = failures;
    this.lead = Math.abs(lead);
  }

  /** Keeps only the given share of the votes so far, so that newer votes count more. A share of 0 starts a new vote. */
  decay(keptShare: number): void {
    this.lead *= keptShare;
  }
}
