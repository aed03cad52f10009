/** Finds where the main thread is blocked, from one stack. */
import { formatFrames, type Frame } from '../runtime/frames.js';

/** Shorter stalls are left alone, and samples are rare. */
const STALLED_MS = 2000;
const PAUSE_MS = 60_000;

export class StallSampler {
  private stall: { blockedAt?: string } | null = null;
  private sampledAtMs = -Infinity;

  /** The field of a heartbeat, once it is known for the present stall. */
  get finding(): { readonly blockedAt?: string } | null {
    return this.stall;
  }

  /** Returns whether it wants a stack. */
  tick(lagMs: number, nowMs: number): boolean {
    if (lagMs < STALLED_MS) this.stall = null;
    if (lagMs < STALLED_MS || nowMs - this.sampledAtMs < PAUSE_MS) return false;
    this.sampledAtMs = nowMs;
    this.stall ??= {};
    return true;
  }

  sampled(frames: readonly Frame[]): void {
    if (this.stall === null || this.stall.blockedAt !== undefined) return;
    const text = formatFrames(frames);
    if (text !== '') this.stall.blockedAt = text;
  }
}
