/**
 * Lets work that can wait give way to a search. On few cores, each statement of a search would otherwise queue behind
 * writes and packing. A search has precedence only for a short time, so that a slow one holds nothing up.
 */
import { withinMs } from '@muster/base';

const PRECEDENCE_MS_MAX = 100;

export class Precedence {
  private readonly running = new Set<Promise<unknown>>();

  constructor(private readonly msMax = PRECEDENCE_MS_MAX) {}

  grant(search: Promise<unknown>): void {
    const over: Promise<unknown> = withinMs(Promise.allSettled([search]), this.msMax).then(() =>
      this.running.delete(over),
    );
    this.running.add(over);
  }

  /** Waits for the searches that run now, not for those that begin meanwhile. Never rejects. */
  async giveWay(): Promise<void> {
    await Promise.all(this.running);
  }
}
