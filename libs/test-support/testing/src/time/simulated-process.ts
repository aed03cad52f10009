/**
 * A process that is running, paused (SIGSTOP, a long garbage collection, a frozen VM) or gone.
 *
 * Timers and messages queue up during a pause. They then run in Node's order: late timers, input, immediates. A thread
 * that can stall separately is modelled as its own process.
 */
import { ScheduledEvent, type Planned, type VirtualClock } from './virtual-clock.js';

export type Presence = 'running' | 'paused' | 'gone';

/** A timer that ends with its process. */
class Timer extends ScheduledEvent implements Planned {
  constructor(
    private readonly process: SimulatedProcess,
    private readonly life: number,
    private wake: (() => void) | null,
  ) {
    super();
  }

  happen(): void {
    if (this.wake !== null) this.process.rings(this, this.life);
  }

  run(): void {
    this.wake?.();
  }

  cancel(): void {
    this.wake = null;
  }
}

/** A callback that runs after all events that are due now. */
class Immediate extends ScheduledEvent {
  constructor(
    private readonly process: SimulatedProcess,
    private readonly life: number,
    private readonly run: () => void,
  ) {
    super();
  }

  happen(): void {
    this.process.goesOn(this.run, this.life);
  }
}

export class SimulatedProcess {
  private current: Presence = 'running';
  private pausedUntil = 0;
  private pausedAt = 0;
  /** Generation counter. Events of earlier generations are ignored. */
  private life = 0;
  private lateTimers: (() => void)[] = [];
  private arrived: (() => void)[] = [];
  private immediates: (() => void)[] = [];

  constructor(private readonly clock: VirtualClock) {}

  get presence(): Presence {
    return this.current;
  }

  /** Duration of the current pause so far; 0 if not paused. */
  get stillMs(): number {
    return this.current === 'paused' ? this.clock.nowMs() - this.pausedAt : 0;
  }

  /** Ends the process and discards its pending work. */
  end(): void {
    this.current = 'gone';
    this.pausedUntil = 0;
    this.life += 1;
    this.lateTimers = [];
    this.arrived = [];
    this.immediates = [];
  }

  begin(): void {
    this.end();
    this.current = 'running';
  }

  /** Pauses for this long from now; a pause under way becomes no shorter. */
  pause(durationMs: number): void {
    if (this.current === 'gone') return;
    if (this.current === 'running') this.pausedAt = this.clock.nowMs();
    this.current = 'paused';
    this.pausedUntil = Math.max(this.pausedUntil, this.clock.nowMs() + durationMs);
    if (this.pausedUntil === Infinity) return;
    const { life } = this;
    this.clock.at(this.pausedUntil, () => {
      if (this.life === life && this.current === 'paused' && this.clock.nowMs() >= this.pausedUntil) this.resume();
    });
  }

  wakeAfter(delayMs: number, wake: () => void): Planned {
    const timer = new Timer(this, this.life, wake);
    this.clock.plan(this.clock.nowMs() + delayMs, timer);
    return timer;
  }

  /** Runs a due timer now, or after the pause. */
  due(wake: () => void): void {
    if (this.current === 'paused') this.lateTimers.push(wake);
    else if (this.current === 'running') wake();
  }

  /** Called by `Timer`. */
  rings(timer: Timer, life: number): void {
    if (this.life !== life) return;
    if (this.current === 'running') timer.run();
    else this.lateTimers.push(() => timer.run());
  }

  /** Runs after all timers and input that are due now. */
  immediately(run: () => void): void {
    this.clock.plan(this.clock.nowMs(), new Immediate(this, this.life, run));
  }

  /** Called by `Immediate`. */
  goesOn(run: () => void, life: number): void {
    if (this.life !== life) return;
    if (this.current === 'paused') this.immediates.push(run);
    else run();
  }

  /** Handles input now, or after the pause. Drops it if the process is gone. */
  receive(take: () => void): void {
    switch (this.current) {
      case 'running':
        return take();
      case 'paused':
        this.arrived.push(take);
        return;
      case 'gone':
        return;
    }
  }

  private resume(): void {
    this.current = 'running';
    const { life } = this;
    for (const queue of [this.lateTimers, this.arrived, this.immediates]) {
      // A callback may pause the process again; the rest then stays queued.
      for (let at = 0; at < queue.length; at++) {
        if (this.presence !== 'running' || this.life !== life) {
          queue.splice(0, at);
          return;
        }
        queue[at]?.();
      }
      queue.length = 0;
    }
  }
}
