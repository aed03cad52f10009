/** The commonest of some errors, by the majority vote of Boyer and Moore. */
import type { Failures } from '@muster/contracts';

export class LeadingError {
  error: Failures | undefined;
  private votes = 0;

  isLeading({ code, at, via }: Failures): boolean {
    const { error } = this;
    return error !== undefined && error.code === code && error.at === at && error.via === via;
  }

  vote(failures: Failures, weight: number): void {
    const isSame = this.isLeading(failures);
    const votes = this.votes + (isSame ? weight : -weight);
    if (isSame || votes < 0) this.error = failures;
    this.votes = Math.abs(votes);
  }

  /** Keeps this share of the votes so far. */
  decay(kept: number): void {
    this.votes *= kept;
  }
}
