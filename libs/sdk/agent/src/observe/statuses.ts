/** Counts the answers that are neither a success nor a failure. Coordinators know how many of them are usual. */
const NOT_MODIFIED = 304;
/** So many answers with another status replace the leading one. */
const VOTES_MAX = 8;

export class Statuses {
  /** That of most recent redirects and refusals, by the majority vote of Boyer and Moore. */
  leading: number | undefined;
  private redirected = 0;
  private refused = 0;
  private votes = 0;

  get count(): number {
    return this.redirected + this.refused;
  }

  add(status: number): void {
    if (!(status >= 300 && status < 500) || status === NOT_MODIFIED) return;
    if (status < 400) this.redirected += 1;
    else this.refused += 1;
    // Node takes a string for a status too.
    const code = Math.trunc(status);
    if (this.votes === 0) this.leading = code;
    this.votes = Math.min(VOTES_MAX, this.votes + (code === this.leading ? 1 : -1));
  }

  totals(): { redirected?: number; refused?: number } {
    const { redirected, refused } = this;
    return { ...(redirected > 0 && { redirected }), ...(refused > 0 && { refused }) };
  }
}
