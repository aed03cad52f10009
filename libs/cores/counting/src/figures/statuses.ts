/** Counts redirects and refusals, which are neither successes nor failures. Coordinators learn how many are usual. */
const NOT_MODIFIED = 304;
/** At most this many answers with another status are needed to replace the leading status. */
const VOTES_MAX = 8;

/** Returns undefined for a status that is neither a redirect nor a refusal. */
export function classifyAnswer(status: number): 'redirected' | 'refused' | undefined {
  if (!(status >= 300 && status < 500) || status === NOT_MODIFIED) return undefined;
  return status < 400 ? 'redirected' : 'refused';
}

export class Statuses {
  /** The status that most recent redirects and refusals have, found by the majority vote of Boyer and Moore. */
  leading: number | undefined;
  private redirected = 0;
  private refused = 0;
  private votes = 0;

  get count(): number {
    return this.redirected + this.refused;
  }

  add(status: number): void {
    const outcome = classifyAnswer(status);
    if (outcome === undefined) return;
    this[outcome] += 1;
    // The status is converted to a whole number, because Node also accepts a string as a status.
    const code = Math.trunc(status);
    if (this.votes === 0) this.leading = code;
    this.votes = Math.min(VOTES_MAX, this.votes + (code === this.leading ? 1 : -1));
  }

  totals(): { redirected?: number; refused?: number } {
    const { redirected, refused } = this;
    return { ...(redirected > 0 && { redirected }), ...(refused > 0 && { refused }) };
  }
}
