/** Counts the distinct clients that one route has lately served, in constant memory. */
import { ClientSketch } from './sketch.js';

/** A client is counted for at least this long, and at most twice as long. Even a quiet route has several visits by then. */
const KEPT_MS = 900_000;

export class RecentClients {
  private newer = new ClientSketch();
  private older: ClientSketch | undefined;

  constructor(private turnedAtMs: number) {}

  get count(): number {
    return new ClientSketch().merge(this.newer).merge(this.older).count;
  }

  add(key: number, nowMs: number): void {
    if (nowMs - this.turnedAtMs >= KEPT_MS) {
      this.older = this.newer;
      this.newer = new ClientSketch();
      this.turnedAtMs = nowMs;
    }
    this.newer.add(key);
  }
}
