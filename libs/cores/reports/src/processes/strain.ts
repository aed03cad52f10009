/** This file remembers what a process has measured about its own thread pool and event loop while its work suffered. */
import type { Beat, HotFunction, ThreadPool } from '@muster/contracts';
import { WINDOW_MS } from '../ledger/window.js';
import { readIfRecent, type Recent } from './recent-work.js';

export class Strain {
  /** Each reading has a shorter wait than the one before it, so the first is the longest wait in the window. */
  private poolReadings: Recent<ThreadPool>[] = [];
  private hotFunction: Recent<HotFunction> | undefined;
  private blockedAtMs: number | undefined;

  take({ threadPool, hotFunction, mainLagMs }: Beat, nowMs: number): void {
    if (mainLagMs > 0) this.blockedAtMs = nowMs;
    if (hotFunction !== undefined) this.hotFunction = { value: hotFunction, atMs: nowMs };
    if (threadPool === undefined) return;
    const longer = this.poolReadings.filter(
      ({ value, atMs }) => value.waitMs > threadPool.waitMs && nowMs - atMs <= WINDOW_MS,
    );
    this.poolReadings = [...longer, { value: threadPool, atMs: nowMs }];
  }

  /**
   * Returns the reading with the longest wait in the time that the figures of a heartbeat cover. The latest reading
   * would not do, because the calls that timed out at a full pool stay in the figures after the pool is free again.
   */
  readThreadPool(nowMs: number): ThreadPool | undefined {
    return this.poolReadings.find(({ atMs }) => nowMs - atMs <= WINDOW_MS)?.value;
  }

  hasStoppedStalling(nowMs: number): boolean {
    return this.blockedAtMs !== undefined && nowMs - this.blockedAtMs > WINDOW_MS;
  }

  readHotFunction(nowMs: number): HotFunction | undefined {
    return readIfRecent(this.hotFunction, nowMs);
  }
}
