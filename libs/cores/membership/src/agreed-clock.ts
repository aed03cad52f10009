/**
 * The clock for what decays or expires in the agreed state: the wall times in the commands, made monotonic.
 *
 * A new leader's clock may differ by minutes, so only a little of the time between two terms counts.
 *
 * Within a term, a small step back means that commands were made out of order: the clock waits until they catch up. A
 * large step back means that the clock was set: counting continues from there, or a clock that had been an hour ahead
 * would stop all decay for an hour. A step forward looks like a time without commands, so it counts.
 */
export interface AgreedTime {
  /** Term of the latest command; 0 before the first. */
  readonly term: number;
  /** Latest accepted wall time. Milliseconds since 1970. */
  readonly unixMs: number;
  /** Agreed time minus `unixMs`. Milliseconds. */
  readonly offsetMs: number;
}

/** A larger step back means that the clock was set. Milliseconds. */
export const STEP_BACK_MS = 60_000;
/** Maximum time counted between the commands of two terms. Milliseconds. */
export const TERM_GAP_MS_MAX = 10_000;

export class AgreedClock {
  constructor(private time: AgreedTime = { term: 0, unixMs: 0, offsetMs: 0 }) {}

  /** Takes in the wall time of a command. */
  advance(atUnixMs: number, term: number): void {
    const { unixMs, offsetMs } = this.time;
    const aheadMs = atUnixMs - unixMs;
    if (this.time.term === 0) this.time = { term, unixMs: atUnixMs, offsetMs };
    else if (term > this.time.term)
      this.time = {
        term,
        unixMs: atUnixMs,
        offsetMs: offsetMs - aheadMs + Math.min(Math.max(0, aheadMs), TERM_GAP_MS_MAX),
      };
    else if (aheadMs >= 0) this.time = { term, unixMs: atUnixMs, offsetMs };
    else if (aheadMs < -STEP_BACK_MS) this.time = { term, unixMs: atUnixMs, offsetMs: offsetMs - aheadMs };
  }

  /** Converts a wall time of this term to agreed time, without advancing the clock. */
  at(unixMs: number): number {
    return Math.max(unixMs, this.time.unixMs) + this.time.offsetMs;
  }

  /** Agreed time of the latest command. */
  get nowMs(): number {
    return this.time.unixMs + this.time.offsetMs;
  }

  /** Converts agreed time to the current leader's wall time. Whole milliseconds since 1970. */
  unixMs(agreedMs: number): number {
    return Math.ceil(agreedMs - this.time.offsetMs);
  }

  snapshot(): AgreedTime {
    return this.time;
  }
}
