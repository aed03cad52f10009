/**
 * Whether a server that used to accept calls now refuses nearly all (401, 403, 429). It is a CUSUM test against the
 * share that it has always refused, so no share is wrong by itself.
 */
const NEARLY_ALL = 0.9;
const ACCEPTED_MIN = 10;
/** Logarithms of the likelihood ratio. From the highest, five accepted calls end the alarm. */
const SCORE = { alarm: 10, max: 20 };
/** Older answers weigh less. It also limits what one refusal can prove. */
const ANSWERS_MAX = 200;
/** A limit on calls per second refuses the rest of each burst. */
const BURST_MS = 3000;

export class Refusals {
  private accepted = 0;
  private refused = 0;
  private score = 0;
  private calmAtMs = 0;

  isRefusing(nowMs: number): boolean {
    return this.score >= SCORE.alarm && nowMs - this.calmAtMs >= BURST_MS;
  }

  add(isRefused: boolean, nowMs: number): void {
    const usual = (this.refused + 1) / (this.accepted + this.refused + 2);
    if (this.score < SCORE.alarm) this.learn(isRefused, nowMs);
    if (!isRefused && this.score === 0) return;
    const ratio = isRefused ? NEARLY_ALL / usual : (1 - NEARLY_ALL) / (1 - usual);
    const gain = isRefused && this.accepted >= ACCEPTED_MIN ? Math.log(ratio) : Math.min(0, Math.log(ratio));
    this.score = Math.max(0, Math.min(SCORE.max, this.score + gain));
  }

  /** Work has failed on a refusal, so the program does not expect it. */
  confirm(): void {
    this.score = Math.max(this.score, SCORE.alarm);
    this.calmAtMs = -Infinity;
  }

  /** The program has passed a refusal on to its own caller, whose credentials it was about. */
  excuse(): void {
    this.score = 0;
  }

  private learn(isRefused: boolean, nowMs: number): void {
    this.calmAtMs = nowMs;
    if (isRefused) this.refused += 1;
    else this.accepted += 1;
    if (this.accepted + this.refused < ANSWERS_MAX) return;
    this.accepted /= 2;
    this.refused /= 2;
  }
}
