/** Reads and advances the positions of a whole topic, whichever consumers hold its partitions. */
import type { TopicPartition } from '@muster/contracts';
import type { Offsets } from '@muster/log-query';
import type { Database } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';
import type { PositionStore } from './position-store.js';

const READ = `SELECT coalesce(jsonb_object_agg(topic_partition, next_offset), '{}') AS offsets
  FROM bus_position WHERE consumer_group = $1 AND topic = $2 AND next_offset IS NOT NULL`;

const ADVANCE = `
  INSERT INTO bus_position (consumer_group, topic, topic_partition, next_offset, epoch)
  SELECT $1, $2, key::int, value::bigint, 0 FROM jsonb_each_text($3::jsonb) ORDER BY 3
  ON CONFLICT (consumer_group, topic, topic_partition)
  DO UPDATE SET next_offset = greatest(bus_position.next_offset, excluded.next_offset), updated_at = now()`;

const EPOCHS = 'SELECT topic, topic_partition AS partition, epoch FROM bus_position WHERE consumer_group = $1';

export class StoredOffsets {
  constructor(
    private readonly database: Database,
    private readonly positions: PositionStore,
  ) {}

  async read(topic: string): Promise<Offsets> {
    const [row] = await this.database.use((manager) =>
      queryRows<{ offsets: Offsets }>(manager, READ, this.keyOf(topic)),
    );
    return row?.offsets ?? {};
  }

  /** Never moves a position back. A running writer notices the new position, and skips the records before it. */
  async advance(topic: string, offsets: Offsets): Promise<void> {
    await this.database.use((manager) => manager.query(ADVANCE, [...this.keyOf(topic), JSON.stringify(offsets)]));
  }

  /** Whether one of these partitions has a newer epoch than this consumer was given. */
  async isFenced(assigned: readonly TopicPartition[]): Promise<boolean> {
    const { database, positions } = this;
    const rows = await database.use((manager) =>
      queryRows<TopicPartition & { epoch: string }>(manager, EPOCHS, [positions.group]),
    );
    return assigned.some((at) => {
      const known = positions.knownOf(at);
      const row = rows.find(({ topic, partition }) => topic === positions.topicOf(at) && partition === at.partition);
      return known !== null && row !== undefined && BigInt(row.epoch) > known.epoch;
    });
  }

  private keyOf(topic: string): string[] {
    return [this.positions.group, this.positions.topicOf({ topic })];
  }
}
