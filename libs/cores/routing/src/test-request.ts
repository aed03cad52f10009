/** Lets one test request at a time go to a member that is taken out. */

/** A test request without a result blocks the next one this long. Milliseconds. */
const TEST_REQUEST_MS_MAX = 2000;

export class TestRequest {
  /** When the test request that has no result yet was sent. */
  sentAtMs = Number.NEGATIVE_INFINITY;

  /** True if no other is under way. The request then counts as sent. */
  take(nowMs: number): boolean {
    if (nowMs < this.sentAtMs + TEST_REQUEST_MS_MAX) return false;
    this.sentAtMs = nowMs;
    return true;
  }

  end(): void {
    this.sentAtMs = Number.NEGATIVE_INFINITY;
  }
}
