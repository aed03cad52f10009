/** For `commits: 'periodic'`: collects the partitions that have advanced, and commits them together within a second. */
import { systemTimers, untilTickMs } from '@muster/base';

const PERIOD_MS = 1000;

export class PeriodicCommits<Partition> {
  readonly #advanced = new Set<Partition>();
  #isScheduled = false;

  /** `commit` must skip partitions that are no longer held. If it rejects, it is called for the same ones again. */
  constructor(private readonly commit: (partitions: readonly Partition[]) => void | Promise<void>) {}

  advanced(partition: Partition): void {
    this.#advanced.add(partition);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#advanced.size === 0) return;
    this.#isScheduled = true;
    setTimeout(() => void this.#flush(), untilTickMs(PERIOD_MS, systemTimers.nowMs())).unref();
  }

  async #flush(): Promise<void> {
    const partitions = [...this.#advanced];
    this.#advanced.clear();
    try {
      await this.commit(partitions);
    } catch {
      for (const partition of partitions) this.#advanced.add(partition);
    }
    this.#isScheduled = false;
    this.#schedule();
  }
}
