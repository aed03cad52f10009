/**
 * Measures how far this machine's clock is ahead of the brokers', from the timestamps that they give to records. Clock
 * skew is reported because its symptoms are hard to trace back.
 */
import type { Logger } from '@muster/contracts';

/** Clocks that are kept in step differ by less. Milliseconds. */
const STRANGE_MS = 30_000;

export class BrokerClock {
  /** Milliseconds, below zero when it is behind; null before a broker told its time. */
  aheadMs: number | null = null;
  #isStrange = false;

  constructor(private readonly logger: Logger) {}

  /** A record was sent and acknowledged at these times of ours, and got that time at the broker. Milliseconds since 1970. */
  told(sentUnixMs: number, acknowledgedUnixMs: number, brokerUnixMs: number): void {
    const [least, most] = [sentUnixMs - brokerUnixMs, acknowledgedUnixMs - brokerUnixMs];
    // Somewhere in between: nothing is wrong where that may be nothing.
    this.aheadMs = least > 0 ? least : Math.min(0, most);
    const isStrange = Math.abs(this.aheadMs) > STRANGE_MS;
    if (isStrange === this.#isStrange) return;
    this.#isStrange = isStrange;
    const seconds = Math.round(this.aheadMs / 1000);
    if (isStrange)
      this.logger.warn(
        { aheadSeconds: seconds },
        `the clock of this machine is ${Math.abs(seconds)} s ${seconds > 0 ? 'ahead of' : 'behind'} that of Kafka: set one of them`,
      );
    else this.logger.info({ aheadSeconds: seconds }, 'the clock of this machine and that of Kafka agree again');
  }
}
