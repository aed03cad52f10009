/**
 * Counts and logs records that the bus deleted before a group had read them. Only groups that want all records (`from:
 * 'earliest'`) lose any; gaps between retained offsets are normal.
 */
import { type Logger, partitionKey, type SubscribeOptions, type TopicPartition } from '@muster/contracts';
import type { BusMetrics } from './bus-metrics.js';

export class LostRecords {
  /** The offset up to which losses were reported, by partition, so that a reassignment does not repeat them. */
  private readonly reported = new Map<string, bigint>();

  constructor(
    private readonly options: Pick<SubscribeOptions, 'group' | 'from'>,
    private readonly metrics: Pick<BusMetrics, 'lost'>,
    private readonly logger: Logger,
  ) {}

  get areCounted(): boolean {
    return this.options.from === 'earliest';
  }

  /** The group was at `position` and continues at `next`, because everything before `low` was deleted. */
  note(at: TopicPartition, { position, low, next }: { position: bigint; low: bigint; next: bigint }): void {
    const key = partitionKey(at);
    const from = this.reported.get(key) ?? position;
    if (!this.areCounted || low <= position || next <= from) return;
    this.reported.set(key, next);
    const lost = Number(next - (from > position ? from : position));
    const { group } = this.options;
    this.metrics.lost(at.topic, group, lost);
    this.logger.warn(
      { topic: at.topic, partition: at.partition, group, lost, position: String(position), next: String(next) },
      'records were deleted from the bus before they were read: they are lost to this group',
    );
  }
}
