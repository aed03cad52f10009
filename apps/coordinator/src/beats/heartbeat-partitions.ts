/** Tracks the partition count of the heartbeats topic, which others may have created or may extend. */
import { HEARTBEATS_TOPIC, type MessageBus } from '@muster/contracts';

export class HeartbeatPartitions {
  /** The default count until the bus reports the real one. */
  private known = HEARTBEATS_TOPIC.partitionCount;
  private isAsking = false;

  constructor(private readonly bus: Pick<MessageBus, 'partitionCount'>) {}

  get count(): number {
    return this.known;
  }

  /** Refreshes the count. The bus caches its answer for a while. */
  look(): void {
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
