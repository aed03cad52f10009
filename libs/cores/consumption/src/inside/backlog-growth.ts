/** Tells for how long a backlog has grown, from its size at the moments when the client has learnt end offsets. */
import type { Backlog } from '@muster/contracts';

/** A new peak counts if it adds this share to the growth so far. Smaller steps also occur while a backlog is worked off. */
const STEP_SHARE = 0.1;
/** Growth is over once a look comes this long after the last peak, or a quarter of the time of growth if that is more. */
const OVER_MS = 30_000;

interface Point {
  readonly atMs: number;
  readonly records: number;
  /** The total of records that the consumer had handled. */
  readonly handled: number;
}

export class BacklogGrowth {
  private low: Point | undefined;
  private peak: Point | undefined;
  private lookedAtMs = 0;

  reset(): void {
    this.low = this.peak = undefined;
  }

  /** `filledUntilMs` is when the newest of the records came, which may be long before the look. */
  note(look: Point, filledUntilMs: number): void {
    const { low } = this;
    this.lookedAtMs = look.atMs;
    if (low === undefined || look.records <= low.records) {
      this.low = look;
      this.peak = undefined;
      return;
    }
    const neededRise = this.peak ? (1 + STEP_SHARE) * (this.peak.records - low.records) : STEP_SHARE * low.records;
    if (look.records - low.records < neededRise) return;
    this.peak = { ...look, atMs: Math.max(filledUntilMs, (this.peak ?? low).atMs) };
  }

  read(): Backlog['growth'] {
    const { low, peak } = this;
    if (low === undefined || peak === undefined) return undefined;
    const forMs = Math.round(peak.atMs - low.atMs);
    if (this.lookedAtMs - peak.atMs > Math.max(OVER_MS, forMs / 4)) return undefined;
    return { forMs, records: peak.records - low.records, handled: peak.handled - low.handled };
  }
}
