/**
 * Detects an agent that was given only some of the coordinators. Those accept its heartbeats, so nothing else reveals
 * that an unlisted leader cannot see it. A list that was once complete may shrink, as in DNS during a restart.
 */
import { LANES_MAX } from '../lane/lane-choice.js';

/** Time for a list from DNS to fill. Milliseconds. */
const GRACE_MS = 10_000;

export class PartialListCheck {
  private sinceMs: number | null = null;
  private isSettled = false;

  /**
   * Call while lanes carry the heartbeats. Returns the warning once. `running` is null if no coordinator reports it.
   */
  poll(listed: number, running: number | null, nowMs: number): string | null {
    if (this.isSettled || running === null) return null;
    const isShort = listed < Math.min(running, LANES_MAX);
    this.sinceMs ??= nowMs;
    this.isSettled = !isShort || nowMs - this.sinceMs >= GRACE_MS;
    return isShort && this.isSettled
      ? `this node knows ${listed} of ${running} coordinators, and is no member while another one leads: list them all`
      : null;
  }
}
