/**
 * Holds back refusals for overload once there are many. A refused client often asks again at once, and answering it
 * again and again would take the time that the admitted requests need.
 */
import { systemTimers, type Timers } from '@muster/base';

/** So many refusals of each period are sent at once, and the others at its end. */
const PERIOD = { ms: 500, atOnce: 100 };
/** Further refusals are sent at once too, because each one that waits keeps a connection. */
const HELD_MAX = 10_000;

export class RefusalPace {
  private count = 0;
  private held: (() => void)[] = [];

  constructor(private readonly timers: Pick<Timers, 'wakeAfter'> = systemTimers) {}

  send(refusal: () => void): void {
    if (this.count++ === 0) this.timers.wakeAfter(PERIOD.ms, () => this.endPeriod());
    if (this.count <= PERIOD.atOnce || this.held.length >= HELD_MAX) refusal();
    else this.held.push(refusal);
  }

  private endPeriod(): void {
    const { held } = this;
    [this.count, this.held] = [0, []];
    for (const refusal of held) refusal();
  }
}
