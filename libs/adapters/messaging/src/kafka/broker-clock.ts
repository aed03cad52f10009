/**
 * Measures how far this machine's clock is ahead of the brokers', from the timestamps that they give to records. Clock
 * skew is reported because its symptoms are hard to trace back.
 */
import type { Logger } from '@muster/contracts';

/** Synchronized clocks differ by less. Milliseconds. */
const STRANGE_MS = 30_000;

export class BrokerClock {
  /** Milliseconds; negative if our clock is behind. Null before the first broker timestamp. */
  aheadMs: number | null = null;
  #isStrange = false;

  constructor(private readonly logger: Logger) {}

  /** Takes a record's local send and acknowledgement times, and its broker timestamp. Milliseconds since 1970. */
  sample(sentUnixMs: number, acknowledgedUnixMs: number, brokerUnixMs: number): void {
    const [least, most] = [sentUnixMs - brokerUnixMs, acknowledgedUnixMs - brokerUnixMs];
    // The skew lies between these bounds; take the value closest to zero.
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
