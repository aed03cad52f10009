/**
 * Stores records from a backup or from another database. They pass through the same writer as records from the bus, so
 * validation and the detection of duplicates apply, whatever the layout of the tables.
 *
 * Each call poses as a partition of its own. The original offsets could collide with those of a new bus.
 */
import { randomInt } from 'node:crypto';
import { type BusRecord, EVENTS_TOPIC, type Imported, type Logger, LOGS_TOPIC } from '@muster/contracts';
import { Registry } from 'prom-client';
import { Raw } from 'typeorm';
import type { Database } from '../database/database.js';
import { BusPositionEntity } from '../database/entities/bus-position.entity.js';
import { restoreHistory } from '../history/history-backup.js';
import { BatchWriter } from './batch-writer.js';
import { EVENT_TABLE } from './event-table.js';
import { PositionStore } from './position-store.js';
import { SinkMetrics } from './sink-metrics.js';
import type { SinkTable } from './sink-table.js';

export interface ImporterParts {
  readonly database: Database;
  readonly logTable: SinkTable;
  readonly statementMsMax: number;
  readonly logger: Logger;
}

/** Storing makes several copies of a batch, so a large import is stored in parts. */
const BATCH_BYTES = 2 ** 20;
const GROUP = 'muster-import';
/** What interrupted imports left behind. */
const ABANDONED = Raw((updatedAt) => `${updatedAt} < now() - interval '1 day'`);

export class Importer {
  constructor(private readonly parts: ImporterParts) {}

  /** Call before importing events, because the saved history may lengthen their retention. */
  history(saved: object): Promise<void> {
    return restoreHistory(this.parts.database, saved);
  }

  /** Takes items of `GET /logs`. */
  logs(items: readonly { readonly time: string }[]): Promise<Imported> {
    const records = items.map(({ time, ...rest }) => ({ v: 1, ...rest, timeUnixMs: Date.parse(time) }));
    return this.store(LOGS_TOPIC.name, this.parts.logTable, records);
  }

  /** Takes items of `GET /events`. */
  events(items: readonly object[]): Promise<Imported> {
    return this.store(EVENTS_TOPIC.name, EVENT_TABLE, items);
  }

  private async store(topic: string, table: SinkTable, values: readonly object[]): Promise<Imported> {
    const { database, statementMsMax, logger } = this.parts;
    const positions = new PositionStore(database, GROUP, { prefix: 'import.' });
    const partition = randomInt(2 ** 31);
    const metrics = new SinkMetrics(new Registry(), logger);
    const rejected: string[] = [];
    const writer = new BatchWriter({
      database,
      positions,
      table,
      metrics,
      statementMsMax,
      operation: () => undefined,
    });
    await positions.assign([{ topic, partition }]);
    for (const records of batchesOf(values))
      await writer.write({
        topic,
        partition,
        records,
        highWatermark: BigInt(values.length),
        isStale: () => false,
        heartbeat: () => Promise.resolve(),
        deadLetter: async (_, reason) => void rejected.push(reason),
      });
    await database.use((manager) =>
      manager.getRepository(BusPositionEntity).delete([
        { consumerGroup: GROUP, topicPartition: partition },
        { consumerGroup: GROUP, updatedAt: ABANDONED },
      ]),
    );
    const { stored, duplicates } = metrics.totals();
    return { stored: stored[topic] ?? 0, duplicates, rejected };
  }
}

function* batchesOf(values: readonly object[]): Generator<BusRecord[]> {
  let [batch, bytes]: [BusRecord[], number] = [[], 0];
  for (const [at, item] of values.entries()) {
    const value = Buffer.from(JSON.stringify(item));
    batch.push({ key: null, value, headers: {}, offset: BigInt(at), timestampUnixMs: Date.now() });
    bytes += value.length;
    if (bytes < BATCH_BYTES && at < values.length - 1) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
}
