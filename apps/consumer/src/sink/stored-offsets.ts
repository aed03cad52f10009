/** Reads and advances the positions of a whole topic, whichever consumers hold its partitions. */
import type { TopicPartition } from '@muster/contracts';
import type { Offsets } from '@muster/log-query';
import { Injectable } from '@nestjs/common';
import { type FindOptionsWhere, IsNull, Not } from 'typeorm';
import { Database } from '../database/database.js';
import { BusPositionEntity } from '../database/entities/bus-position.entity.js';
import { PositionStore } from './position-store.js';

const ADVANCE = `
  INSERT INTO bus_position (consumer_group, topic, topic_partition, next_offset, epoch)
  SELECT $1, $2, key::int, value::bigint, 0 FROM jsonb_each_text($3::jsonb) ORDER BY 3
  ON CONFLICT (consumer_group, topic, topic_partition)
  DO UPDATE SET next_offset = greatest(bus_position.next_offset, excluded.next_offset), updated_at = now()`;

@Injectable()
export class StoredOffsets {
  constructor(
    private readonly database: Database,
    private readonly positions: PositionStore,
  ) {}

  async read(topic: string): Promise<Offsets> {
    const rows = await this.find({ topic: this.positions.topicOf({ topic }), nextOffset: Not(IsNull()) });
    return Object.fromEntries(rows.map(({ topicPartition, nextOffset }) => [topicPartition, Number(nextOffset)]));
  }

  /** Never moves a position back. A running writer notices the new position, and skips the records before it. */
  async advance(topic: string, offsets: Offsets): Promise<void> {
    await this.database.use((manager) => manager.query(ADVANCE, [...this.keyOf(topic), JSON.stringify(offsets)]));
  }

  /** Whether one of these partitions has a newer epoch than this consumer was given. */
  async isFenced(assigned: readonly TopicPartition[]): Promise<boolean> {
    const { positions } = this;
    const rows = await this.find({});
    return assigned.some((at) => {
      const known = positions.knownOf(at);
      const row = rows.find(
        ({ topic, topicPartition }) => topic === positions.topicOf(at) && topicPartition === at.partition,
      );
      return known !== null && row !== undefined && BigInt(row.epoch) > known.epoch;
    });
  }

  private find(where: FindOptionsWhere<BusPositionEntity>): Promise<BusPositionEntity[]> {
    return this.database.use((manager) =>
      manager.getRepository(BusPositionEntity).findBy({ consumerGroup: this.positions.group, ...where }),
    );
  }

  private keyOf(topic: string): string[] {
    return [this.positions.group, this.positions.topicOf({ topic })];
  }
}
