/** A clock that moves when told, for tests of whole minutes in milliseconds. */
import type { Clock } from '../src/time/clock.js';

interface Wake {
  readonly atMs: number;
  readonly wake: () => void;
}

/** Lets what was set off go through: promises, and proposals that wait for the next turn of the loop. */
export async function turns(count = 4): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise((resolve) => setImmediate(resolve));
}

export class SimClock implements Clock {
  private timeMs = 1_000_000;
  private readonly wakes = new Set<Wake>();
  /** Simulates pending input: runs right after the next timer, before any work that the timer deferred. */
  afterNextWake: (() => void) | null = null;

  nowMs(): number {
    return this.timeMs;
  }

  nowUnixMs(): number {
    return 1_700_000_000_000 + this.timeMs;
  }

  wakeAfter(delayMs: number, wake: () => void): { cancel(): void } {
    const entry = { atMs: this.timeMs + delayMs, wake };
    this.wakes.add(entry);
    return { cancel: () => this.wakes.delete(entry) };
  }

  every(periodMs: number, wake: () => void): { cancel(): void } {
    const tick = (): void => {
      timer = this.wakeAfter(periodMs, tick);
      wake();
    };
    let timer = this.wakeAfter(periodMs, tick);
    return { cancel: () => timer.cancel() };
  }

  /** Pending timers. A stopped component must leave none. */
  get wakesLeft(): number {
    return this.wakes.size;
  }

  /** Advances the clock, firing each timer at its time. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.timeMs + ms;
    for (let next = this.nextBy(untilMs); next !== null; next = this.nextBy(untilMs)) {
      this.timeMs = Math.max(this.timeMs, next.atMs);
      this.wakes.delete(next);
      next.wake();
      this.afterNextWake?.();
      this.afterNextWake = null;
      await turns(1);
    }
    this.timeMs = untilMs;
    await turns();
  }

  /** Simulates a stopped process: time passes, then all due timers fire at once. */
  async freeze(ms: number): Promise<void> {
    this.timeMs += ms;
    await this.advance(0);
  }

  private nextBy(untilMs: number): Wake | null {
    let next: Wake | null = null;
    for (const wake of this.wakes) if (wake.atMs <= untilMs && (next === null || wake.atMs < next.atMs)) next = wake;
    return next;
  }
}
