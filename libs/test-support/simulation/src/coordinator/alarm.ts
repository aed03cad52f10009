/** The observer's timer. Each heartbeat postpones it, so it is rescheduled only when the earlier time is reached. */
import { ScheduledEvent, type SimulatedProcess, type VirtualClock } from '@muster/testing';

class Ring extends ScheduledEvent {
  constructor(private readonly ring: (ring: Ring) => void) {
    super();
  }

  happen(): void {
    this.ring(this);
  }
}

export class Alarm {
  private armedAtMs = Infinity;
  private waitsUntilMs = Infinity;
  private current: Ring | null = null;

  constructor(
    private readonly clock: VirtualClock,
    private readonly process: SimulatedProcess,
    private readonly act: () => void,
  ) {}

  /** Replaces what was armed; null disarms. */
  arm(atMs: number | null): void {
    this.armedAtMs = atMs ?? Infinity;
    if (this.armedAtMs < this.waitsUntilMs) this.wait();
  }

  private wait(): void {
    const nowMs = this.clock.nowMs();
    this.current = new Ring((ring) => this.reached(ring));
    this.waitsUntilMs = this.armedAtMs;
    this.clock.plan(Math.max(nowMs + 1, this.armedAtMs), this.current);
  }

  private reached(ring: Ring): void {
    // This event was superseded by an earlier deadline.
    if (ring !== this.current) return;
    this.current = null;
    this.waitsUntilMs = Infinity;
    if (this.armedAtMs === Infinity) return;
    if (this.clock.nowMs() < this.armedAtMs) return this.wait();
    this.armedAtMs = Infinity;
    // Pending input is handled first.
    this.process.due(() => this.process.immediately(this.act));
  }
}
