/** A consumer that works as kafkajs does: it fetches for all partitions, then handles one batch after the other. */
import { ConsumerJudge } from '@muster/consumption';
import type { SeededRandom } from '../seeded-random.js';
import type { Habit } from './habits.js';
import type { SimulatedPartition } from './simulated-partition.js';

export type ConsumerFault = 'hanging' | 'failing' | 'not-fetching';
const IDLE_FETCH_MS = 5000;

export class SimulatedConsumer {
  readonly judge = new ConsumerJudge('reported');
  fault: ConsumerFault | null = null;
  isPaused = false;
  private batches: { readonly log: SimulatedPartition; left: number }[] = [];
  /** Remaining time for the current record; null between records. */
  private needsMs: number | null = null;
  private fetchedAtMs = 0;

  constructor(
    private readonly logs: readonly SimulatedPartition[],
    private readonly habit: Habit,
    private readonly random: SeededRandom,
  ) {
    this.judge.assigned(logs);
  }

  get isBetweenFetches(): boolean {
    return this.batches.length === 0;
  }

  fetch(nowMs: number): void {
    if (!this.isBetweenFetches || this.fault === 'not-fetching') return;
    for (const log of this.isPaused ? [] : this.logs)
      if (log.waiting > 0) this.batches.push({ log, left: Math.min(log.waiting, this.habit.batchMax) });
    if (this.isBetweenFetches && nowMs - this.fetchedAtMs < IDLE_FETCH_MS) return;
    this.fetchedAtMs = nowMs;
    this.judge.fetched();
  }

  work(forMs: number): void {
    const { isOpaque = false, recordMs, commitEveryMs } = this.habit;
    for (let leftMs = forMs; this.batches[0] !== undefined;) {
      const batch = this.batches[0];
      const { log } = batch;
      const work = this.judge.partition(log.topic, log.partition);
      if (work.inHand === 0) work.started(log.next, isOpaque ? batch.left : 1);
      if (this.fault === 'failing') work.failed('bad record');
      if (this.fault === 'failing' || this.fault === 'hanging') return;
      this.needsMs = (this.needsMs ?? recordMs * this.random.between(0.2, 1.8)) - leftMs;
      if (this.needsMs > 0) return;
      leftMs = -this.needsMs;
      this.needsMs = null;
      const offset = log.handle();
      if (--batch.left === 0 || !isOpaque) work.finished(offset);
      if (batch.left > 0) continue;
      this.batches.shift();
      if (commitEveryMs === undefined) log.commit();
    }
  }
}
