/**
 * Virtual timers for a test of a shell. Node's event loop turns after the timers of each millisecond, so that sockets
 * of this process keep up with them. A timer is never late, however busy the machine is.
 */
import { eventually, until } from '../until.js';
import { SimulatedProcess } from './simulated-process.js';
import { type Planned, VirtualClock } from './virtual-clock.js';
import { VirtualTimers } from './virtual-timers.js';

/** A step of `play`, and the real time between two of them. Milliseconds. */
const PLAY_STEP_MS = 10;
/** Virtual time between two polls of a wait. Milliseconds. */
const WAIT_STEP_MS = 100;

/** Lets promises and immediates run that were set off. */
export async function turns(count = 4): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise((resolve) => setImmediate(resolve));
}

export class TestTimers extends VirtualTimers {
  private readonly pending = new Set<object>();
  private readonly holds = new Set<Promise<unknown>>();
  private immediateCount = 0;
  private playing: NodeJS.Timeout | null = null;

  constructor(clock = new VirtualClock()) {
    super(clock, new SimulatedProcess(clock));
  }

  /** Timers that have neither fired nor been cancelled. A stopped component must leave none. */
  get pendingCount(): number {
    return this.pending.size;
  }

  override wakeAfter(delayMs: number, wake: () => void): Planned {
    const timer = super.wakeAfter(delayMs, () => {
      this.pending.delete(timer);
      wake();
    });
    this.pending.add(timer);
    return {
      cancel: () => {
        this.pending.delete(timer);
        timer.cancel();
      },
    };
  }

  /** Runs also while time stands still. */
  override immediately(run: () => void): void {
    this.immediateCount += 1;
    setImmediate(() => {
      this.immediateCount -= 1;
      run();
    });
  }

  /** Moves time on, and fires each timer at its time. */
  async advance(ms: number): Promise<void> {
    await this.settle();
    await this.clock.settleUntil(this.clock.nowMs() + ms, () => this.settle());
    await turns();
  }

  /** As if the process were stopped from now on: timers that fall due in this time fire at its end. */
  pause(ms: number): void {
    this.process.pause(ms);
  }

  /**
   * Lets time go on by itself, never faster than real time. This is for code that waits for a timer while the test
   * waits for that code. It ends with `stop`, and does not keep the process alive.
   */
  play(): void {
    const step = async (): Promise<void> => {
      await this.advance(PLAY_STEP_MS);
      if (this.playing === playing) this.play();
    };
    const playing = setTimeout(() => void step(), PLAY_STEP_MS).unref();
    this.playing = playing;
  }

  stop(): void {
    clearTimeout(this.playing ?? undefined);
    this.playing = null;
  }

  /** Waits do not move time while this work is under way. It is for work on real time: a disk, or another thread. */
  hold<T>(work: Promise<T>): Promise<T> {
    const settled: Promise<unknown> = Promise.allSettled([work]).then(() => this.holds.delete(settled));
    this.holds.add(settled);
    return work;
  }

  /** Like the function `until`, but moves time on between two polls. */
  readonly until: typeof until = (claim, poll, limitMs) => until(claim, poll, limitMs, () => this.step());

  /** Like the function `eventually`, but moves time on between two polls. */
  readonly eventually: typeof eventually = (claim, poll, holds, limitMs) =>
    eventually(claim, poll, holds, limitMs, () => this.step());

  /** Advances time by at least `ms`, but not while work passed to `hold` is running. */
  async pass(ms: number): Promise<void> {
    for (const endMs = this.nowMs() + ms; this.nowMs() < endMs;) await this.step();
  }

  /** Moves time on until the work has ended. */
  async result<T>(work: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => (isSettled = true));
    await this.until('the work has ended', () => isSettled);
    return work;
  }

  private async settle(): Promise<void> {
    do await turns(1);
    while (this.immediateCount > 0);
  }

  private async step(): Promise<void> {
    await Promise.all(this.holds);
    await this.advance(WAIT_STEP_MS);
  }
}
