/** Tells from the marks of the main loop whether it has had next to nothing to do. */
import { markAt } from './main-watch.js';

/** An idle loop still runs the agent's own timer and heartbeats, which take less than this share of its time. */
const BUSY_SHARE_MAX = 0.02;

export class MainRest {
  private mark = 0;
  private idleMark = 0;

  /** True if the loop has moved since the last call, and was idle meanwhile. `idleMark` is its idle time in all. */
  poll(mark: number, idleMark: number): boolean {
    const elapsedMs = markAt(mark - this.mark);
    const busyMs = elapsedMs - markAt(idleMark - this.idleMark);
    this.mark = mark;
    this.idleMark = idleMark;
    return elapsedMs > 0 && busyMs <= BUSY_SHARE_MAX * elapsedMs;
  }
}
