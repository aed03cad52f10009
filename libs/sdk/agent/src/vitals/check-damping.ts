/** Decides what a critical check reports, so that neither one blip nor flapping moves a member in and out. Pure. */

/** A failure counts when another one came this shortly before it. Milliseconds. */
const CONFIRM_WINDOW_MS = 10_000;
/** A failure this soon after a recovery is a relapse. Milliseconds. */
const RELAPSE_MS = 30_000;
/** Time without a failure that ends the first relapse. It doubles with each further one. Milliseconds. */
const HOLD_MS_MIN = 1500;
const HOLD_MS_MAX = 30_000;

export class CheckDamping {
  /** Null before the first result. */
  private isOk: boolean | null = null;
  private failedAtMs = Number.NEGATIVE_INFINITY;
  private recoveredAtMs = Number.NEGATIVE_INFINITY;
  private holdMs = 0;

  /** Whether a pass is reported. */
  passed(nowMs: number): boolean {
    if (nowMs - this.failedAtMs < this.holdMs && this.isOk === false) return false;
    if (this.isOk === false) this.recoveredAtMs = nowMs;
    this.isOk = true;
    return true;
  }

  /** Whether a failure is reported. With `isSure` it needs no second failure to confirm it. */
  failed(nowMs: number, isSure: boolean): boolean {
    const isConfirmed = isSure || nowMs - this.failedAtMs <= CONFIRM_WINDOW_MS;
    this.failedAtMs = nowMs;
    if (this.isOk === true && !isConfirmed) return false;
    if (this.isOk === true) {
      const isRelapse = nowMs - this.recoveredAtMs <= RELAPSE_MS;
      this.holdMs = isRelapse ? Math.min(HOLD_MS_MAX, Math.max(HOLD_MS_MIN, 2 * this.holdMs)) : 0;
    }
    this.isOk = false;
    return true;
  }
}
