/** Virtual time that jumps from one scheduled task to the next. Milliseconds. */
import { Agenda } from '@muster/gossip';

export class VirtualTime {
  nowMs = 0;
  private readonly agenda = new Agenda<() => void>();

  at(atMs: number, happen: () => void): void {
    this.agenda.add(Math.max(this.nowMs, atMs), happen);
  }

  after(delayMs: number, happen: () => void): void {
    this.agenda.add(this.nowMs + delayMs, happen);
  }

  /** Runs all tasks due by `untilMs`. */
  runUntil(untilMs: number): void {
    for (let atMs = this.agenda.nextMs(); atMs !== null && atMs <= untilMs; atMs = this.agenda.nextMs()) {
      this.nowMs = atMs;
      this.agenda.takeDue(atMs)?.();
    }
    this.nowMs = untilMs;
  }
}
