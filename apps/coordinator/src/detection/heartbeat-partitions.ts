/** Tracks the partition count of the heartbeats topic, which others may have created or may extend. */
import { HEARTBEATS_TOPIC, type MessageBus } from '@muster/contracts';
import { partitionOf } from '@muster/messaging';

export class HeartbeatPartitions {
  private known: number | null = null;
  private isAsking = false;

  constructor(
    private readonly bus: Pick<MessageBus, 'partitionCount'>,
    /** Holds until the bus reports the real count. */
    private readonly assumed = HEARTBEATS_TOPIC.partitionCount,
  ) {
    if (bus.partitionCount === undefined) this.known = assumed;
  }

  get count(): number {
    return this.known ?? this.assumed;
  }

  /** Null while the count is unknown: a member placed in a partition that does not exist would never be judged. */
  of(nodeId: string): number | null {
    return this.known === null ? null : partitionOf(nodeId, this.known);
  }

  /** Refreshes the count. The bus caches its answer for a while. */
  refresh(): void {
    if (this.isAsking || this.bus.partitionCount === undefined) return;
    this.isAsking = true;
    this.bus
      .partitionCount(HEARTBEATS_TOPIC.name)
      .then((count) => (this.known = count))
      // The bus or the topic is unavailable: the next beat retries.
      .catch(() => undefined)
      .finally(() => (this.isAsking = false));
  }
}
