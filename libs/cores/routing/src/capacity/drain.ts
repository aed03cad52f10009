/**
 * Lets members work off the requests of callers who have left. Only trials pass until one is answered in good time.
 * That loses next to nothing whatever the cause is, because no answer came in time before either.
 */

/** Trials take this share of what the members can do. */
const TRIAL_SHARE = 0.25;
const TRIAL_EVERY_MS_MAX = 1000;

export class Drain {
  private nextTrialMs = 0;
  private firstAnswerMs: number | null = null;

  /** `rate`: answers per millisecond before the callers gave up. `patienceMs`: how long they wait. */
  constructor(
    readonly rate: number,
    readonly patienceMs: number,
    private readonly beganMs: number,
  ) {}

  admits(_open: number, nowMs: number): boolean {
    if (nowMs < this.nextTrialMs) return false;
    this.nextTrialMs = nowMs + Math.min(TRIAL_EVERY_MS_MAX, 1 / (TRIAL_SHARE * this.rate));
    return true;
  }

  /** Whether this answer shows that the backlog is gone. If answers stay slow, that is the members' own time. */
  endsWith(tookMs: number, nowMs: number): boolean {
    if (nowMs - tookMs < this.beganMs) return false;
    this.firstAnswerMs ??= nowMs;
    return tookMs < this.patienceMs / 2 || nowMs - this.firstAnswerMs > this.patienceMs / 2;
  }
}
