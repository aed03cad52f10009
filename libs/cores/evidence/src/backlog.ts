/** Whether this coordinator has been behind for so long that it must be reported. */
import { BACKLOG } from './policy.js';

export interface Backlog {
  /** `stalls`: its event loop stands still. `bus`: it is connected, and heartbeats come late or not at all. */
  readonly cause: 'stalls' | 'bus';
  readonly forMs: number;
}

export class BacklogWatch {
  private sinceMs = -Infinity;
  private lastMs = -Infinity;
  private lostMs = { stalls: 0, bus: 0 };

  /** The last `lostMs` were not observed. */
  note(cause: Backlog['cause'], lostMs: number, nowMs: number): void {
    const isNew = nowMs - lostMs - this.lastMs > BACKLOG.overAfterMs;
    // A period that was too mild to report begins anew, so that it does not dilute a worse one.
    if (isNew || (this.isLong && !this.isSevere)) [this.sinceMs, this.lostMs] = [nowMs, { stalls: 0, bus: 0 }];
    else this.lostMs[cause] += lostMs;
    this.lastMs = nowMs;
  }

  at(nowMs: number): Backlog | null {
    if (nowMs - this.lastMs > BACKLOG.overAfterMs || !this.isLong || !this.isSevere) return null;
    return { cause: this.lostMs.stalls >= this.lostMs.bus ? 'stalls' : 'bus', forMs: nowMs - this.sinceMs };
  }

  private get isLong(): boolean {
    return this.lastMs - this.sinceMs >= BACKLOG.afterMs;
  }

  private get isSevere(): boolean {
    return this.lostMs.stalls + this.lostMs.bus >= BACKLOG.shareMin * (this.lastMs - this.sinceMs);
  }
}
