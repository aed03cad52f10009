/** Stores, packs and reads log records in a database under test. */
import { randomUUID } from 'node:crypto';
import { encodeLog, type LogRecord, LOGS_TOPIC } from '@muster/contracts';
import { pack, RECENT } from '../src/blocks/pack.js';
import { RECORD_BYTES_MIN } from '../src/blocks/slices.js';
import type { Database } from '../src/database/database.js';
import { decodeCursor } from '../src/query/cursor.js';
import type { LogFilter } from '../src/query/filters.js';
import { LogReader } from '../src/query/log-reader.js';
import { LOG_TABLE } from '../src/sink/log-table.js';
import { batchOf, logRecord } from './batches.js';
import { replica, rowsOf } from './sink-fixture.js';

/** Without a partition, all records are stored as recent rows until `packRecent` is called. */
export async function emptyLogs(database: Database): Promise<void> {
  await rowsOf(database, 'TRUNCATE log_id, log_recent, log_block, log_block_data, log_unconverted, bus_position');
  const partitions = `SELECT inhrelid::regclass AS name FROM pg_inherits WHERE inhparent = 'log_block_data'::regclass`;
  for (const { name } of await rowsOf<{ name: string }>(database, partitions))
    await rowsOf(database, `DROP TABLE ${name}`);
}

export const recordsOf = (count: number, facts: (n: number) => Partial<LogRecord> = () => ({})): LogRecord[] =>
  Array.from({ length: count }, (_, n) => logRecord(facts(n)));

/** Returns how many of them were new. */
export async function store(database: Database, records: readonly LogRecord[], table = LOG_TABLE): Promise<number> {
  // Each call begins at offset 0, and the table of format 1 takes an offset of a topic only once.
  const prefix = database.layout.kind === 'table' ? randomUUID() : '';
  const { positions, writer, metrics } = replica(database, table, randomUUID(), prefix);
  await positions.assign([{ topic: LOGS_TOPIC.name, partition: 0 }]);
  await writer.write(batchOf({ values: records.map(encodeLog) }));
  return metrics.totals().stored[LOGS_TOPIC.name] ?? 0;
}

/** Packs the oldest of the recent records. */
export async function packRecent(database: Database, recordsMax = 100_000): Promise<void> {
  const round = { table: RECENT, bytesMin: 1, bytesMax: recordsMax * RECORD_BYTES_MIN };
  await database.use((manager) => pack(manager, round), { transaction: 'write' });
}

/** Turns the recent records into records that format 1 stored. */
export async function makeUnconverted(database: Database): Promise<void> {
  await rowsOf(
    database,
    `WITH gone AS (DELETE FROM log_recent RETURNING *), unlisted AS (DELETE FROM log_id WHERE id IN (SELECT id FROM gone))
     INSERT INTO log_unconverted SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic,
       topic_generation, topic_partition, topic_offset FROM gone`,
  );
}

/** Turns the blocks into blocks as commit 831d973a wrote them. The terms of attributes begin at 2^28. */
export async function makeUnindexed(database: Database): Promise<void> {
  await rowsOf(
    database,
    `UPDATE log_block SET id_terms = NULL, terms = ARRAY(SELECT term FROM unnest(terms) AS term WHERE term < 2 ^ 28)`,
  );
}

/** Follows the cursor to the last page. */
export async function pagedIds(database: Database, filter: LogFilter, limit: number): Promise<string[]> {
  const found: string[] = [];
  for (let next: string | null = ''; next !== null;) {
    const page = await new LogReader(database).logs({ ...filter, limit, cursor: decodeCursor(next) ?? undefined });
    found.push(...page.items.map(({ id }) => id));
    next = page.nextCursor;
  }
  return found;
}
