/**
 * One direction of a reliable connection. Messages arrive once and in order, so a loss delays later messages until it
 * is retransmitted. On a cut link they wait until the link heals or the stream is closed.
 */
import { ScheduledEvent, type VirtualClock } from '@muster/testing';
import { type Link, LOST } from './simulated-network.js';

/** Initial retransmission delay. It doubles with each attempt. */
const RETRANSMIT_MS = 200;
const RETRANSMIT_MS_MAX = 10_000;
/** Maximum messages queued behind a loss. The oldest are dropped, as in the sender's real queue. */
const WAITING_MAX = 1000;

/** One message that will arrive. */
class Delivery extends ScheduledEvent {
  constructor(
    private readonly stream: SimulatedStream,
    private readonly deliver: () => void,
  ) {
    super();
  }

  happen(): void {
    if (this.stream.isOpen) this.deliver();
  }
}

export class SimulatedStream {
  isOpen = true;
  private waiting: (() => void)[] = [];
  private lastArrivalMs = 0;

  constructor(
    private readonly clock: VirtualClock,
    private readonly link: Link,
  ) {}

  send(deliver: () => void): void {
    if (!this.isOpen) return;
    if (this.waiting.length === 0) {
      const atMs = this.link.arrivalMs(this.clock.nowMs());
      if (atMs !== LOST) return this.arrive(atMs, deliver);
      this.clock.after(RETRANSMIT_MS, () => this.attempt(2 * RETRANSMIT_MS));
    }
    // The pending retransmission carries this message too.
    this.waiting.push(deliver);
    if (this.waiting.length > WAITING_MAX) this.waiting.shift();
  }

  /** Also discards the messages in flight. */
  close(): void {
    this.isOpen = false;
    this.waiting = [];
  }

  private attempt(againAfterMs: number): void {
    if (!this.isOpen) return;
    const atMs = this.link.arrivalMs(this.clock.nowMs());
    if (atMs === LOST) {
      this.clock.after(againAfterMs, () => this.attempt(Math.min(2 * againAfterMs, RETRANSMIT_MS_MAX)));
      return;
    }
    const { waiting } = this;
    this.waiting = [];
    for (const deliver of waiting) this.arrive(atMs, deliver);
  }

  /** Schedules delivery after all earlier messages. */
  private arrive(atMs: number, deliver: () => void): void {
    this.lastArrivalMs = Math.max(atMs, this.lastArrivalMs);
    this.clock.plan(this.lastArrivalMs, new Delivery(this, deliver));
  }
}
