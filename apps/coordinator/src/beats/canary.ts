/** Time since our own beat came back through each heartbeat partition. For metrics; the observer keeps its own. */
import type { Timers } from '@muster/base';
import type { HeartbeatPartitions } from '../detection/heartbeat-partitions.js';

export class Canary {
  private readonly startedAtMs: number;
  private readonly backAtMs = new Map<number, number>();

  constructor(
    private readonly timers: Timers,
    private readonly partitions: Pick<HeartbeatPartitions, 'count'>,
  ) {
    this.startedAtMs = timers.nowMs();
  }

  back(partition: number): void {
    this.backAtMs.set(partition, this.timers.nowMs());
  }

  /** Age per partition, counted from startup if no beat has come back yet. Milliseconds. */
  agesMs(): readonly number[] {
    const nowMs = this.timers.nowMs();
    return Array.from(
      { length: this.partitions.count },
      (_, partition) => nowMs - (this.backAtMs.get(partition) ?? this.startedAtMs),
    );
  }
}
