/** Watches for the end of the grants that this process waits for, with one long poll for all of them. */
import type { Channel } from './channel.js';

/** A coordinator that falls silent delays a waiter by about this. */
const WAIT_MS = 10_000;
const ANSWER_MS = 2000;

export class GrantWatch {
  private readonly waiting = new Map<number, Set<() => void>>();
  private asking: AbortController | null = null;
  private isScheduled = false;

  constructor(private readonly channel: Channel) {}

  /** Resolves when the grant has ended or may have, and when the signal aborts. */
  ended(token: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted) return resolve();
      const wakes = this.waiting.get(token) ?? new Set();
      const wake = (): void => {
        signal.removeEventListener('abort', wake);
        wakes.delete(wake);
        if (wakes.size === 0) this.waiting.delete(token);
        if (this.waiting.size === 0) this.asking?.abort();
        resolve();
      };
      signal.addEventListener('abort', wake);
      this.waiting.set(token, wakes.add(wake));
      this.schedule();
    });
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.channel.options.timers.immediately(() => {
      this.isScheduled = false;
      void this.ask();
    });
  }

  private async ask(): Promise<void> {
    const { transport, holder, timers } = this.channel.options;
    this.asking?.abort();
    const { signal } = (this.asking = new AbortController());
    const tokens = [...this.waiting.keys()];
    if (tokens.length === 0) return;
    const { service, nodeId } = holder();
    // After a failure all waiters request their leases again, which also detects a new group of coordinators.
    const { ended } = await transport
      .wait({ service, nodeId, tokens, waitMs: WAIT_MS }, WAIT_MS + ANSWER_MS, signal)
      .catch(() => timers.sleep(this.channel.backOffMs(2), signal).then(() => ({ ended: tokens })));
    if (signal.aborted) return;
    for (const token of ended) for (const wake of this.waiting.get(token) ?? []) wake();
    this.schedule();
  }
}
