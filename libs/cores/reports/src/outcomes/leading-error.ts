/** The commonest of some errors, by the majority vote of Boyer and Moore. */
import type { Failures } from '@muster/contracts';

export class LeadingError {
  error: Failures | undefined;
  private votes = 0;

  vote(failures: Failures, weight: number): void {
    const { error } = this;
    const isSame = error?.code === failures.code && error.at === failures.at && error.via === failures.via;
    const votes = this.votes + (isSame ? weight : -weight);
    if (isSame || votes < 0) this.error = failures;
    this.votes = Math.abs(votes);
  }

  /** Keeps this share of the votes so far. */
  decay(kept: number): void {
    this.votes *= kept;
  }
}
