/**
 * Estimates the queueing delay of a beat without a common clock. Arrival time minus send time is clock offset plus
 * delay; the recent minimum of that is the offset plus the delay of an idle path. The minimum covers two generations of
 * 32 beats. So a drift of 200 ppm causes an error below 1.3 % of the interval, and the estimate recovers within 64
 * beats after a clock is set back or a host sleeps.
 */
import { grown } from './grown.js';

const GENERATION_BEATS = 32;

const LEAST = 0;
const LEAST_BEFORE = 1;
const BEATS = 2;
const STRIDE = 3;

export class LeastDelays {
  private columns = new Float64Array(0);

  reserve(count: number): void {
    this.columns = grown(this.columns, count * STRIDE);
  }

  clear(slot: number): void {
    const at = slot * STRIDE;
    this.columns[at + LEAST] = Infinity;
    this.columns[at + LEAST_BEFORE] = Infinity;
    this.columns[at + BEATS] = 0;
  }

  /** Records arrival time minus send time, and returns its excess over the recent minimum. Milliseconds, >= 0. */
  note(slot: number, apparentMs: number): number {
    const at = slot * STRIDE;
    const { columns } = this;
    if (columns[at + BEATS]! >= GENERATION_BEATS) {
      columns[at + LEAST_BEFORE] = columns[at + LEAST]!;
      columns[at + LEAST] = apparentMs;
      columns[at + BEATS] = 0;
    }
    columns[at + BEATS] = columns[at + BEATS]! + 1;
    if (apparentMs < columns[at + LEAST]!) columns[at + LEAST] = apparentMs;
    return apparentMs - Math.min(columns[at + LEAST]!, columns[at + LEAST_BEFORE]!);
  }
}
