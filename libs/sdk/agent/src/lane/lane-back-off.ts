/** How long a lane waits before it reconnects. Pure: the caller waits and supplies the random number. */
import { type BackOff, jitteredBackOffMs } from '@muster/base';

/** A lane that was open for less counts as a failure, so that one that is always closed at once is retried slowly. */
const STABLE_MS = 5000;
const BACK_OFF: BackOff = { pauseMsMin: 100, pauseMsMax: 5000 };

export class LaneBackOff {
  private failures = 0;

  /** 0 for the first attempt. 0 ≤ `random` < 1. */
  delayMs(random: number): number {
    if (this.failures === 0) return 0;
    return jitteredBackOffMs(BACK_OFF, this.failures - 1, random);
  }

  /** The lane ended after it was open for `openMs`; 0 when it never was. */
  ended(openMs: number): void {
    this.failures = openMs >= STABLE_MS ? 1 : this.failures + 1;
  }
}
