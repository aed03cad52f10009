/** Chooses the events that are timed in full: all of them at an ordinary rate, and an even share above that rate. */

const ALL_PER_SECOND = 1000;
/** The step is a prime, so that a program which repeats the same few calls has each of them chosen in turn. */
const STEP = 17;

export class Sampler {
  private untilMs = -Infinity;
  private count = 0;

  /** Counts one event, and returns true if it belongs to the sample. */
  takes(nowMs: number): boolean {
    if (nowMs >= this.untilMs) {
      this.untilMs = nowMs + 1000;
      this.count = 0;
    }
    this.count += 1;
    return this.count <= ALL_PER_SECOND || this.count % STEP === 0;
  }
}
