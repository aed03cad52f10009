/** One incarnation of a process, with a monotonic clock that has its own origin and rate. */
import { type Planned, SimulatedProcess, type VirtualClock, VirtualTimers } from '@muster/testing';
import type { SeededRandom } from '../seeded-random.js';
import { DRIFT_MAX, oneOf } from './lease-settings.js';

export class OwnLife extends VirtualTimers {
  private readonly originMs: number;
  private readonly rate: number;

  constructor(
    private readonly trueClock: VirtualClock,
    random: SeededRandom,
    readonly host = new SimulatedProcess(trueClock),
  ) {
    super(trueClock, host);
    this.originMs = random.nextInt(1e7);
    this.rate = 1 + oneOf(random, [-0.5, 0, 0.5]) * DRIFT_MAX;
  }

  override nowMs(): number {
    return this.originMs + super.nowMs() * this.rate;
  }

  override wakeAfter(delayMs: number, wake: () => void): Planned {
    return super.wakeAfter(delayMs / this.rate, wake);
  }

  /** Handles input now, or after a pause. */
  receive(take: () => void): void {
    this.host.receive(() => {
      this.trueClock.expectPromises();
      take();
    });
  }
}
