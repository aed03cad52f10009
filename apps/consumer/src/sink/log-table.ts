/** How log records are decoded, and the one statement that stores a batch of them. */
import { type BusRecord, decodeLog } from '@muster/contracts';
import { textArray } from '../blocks/binary-arrays.js';
import { columnsOf, selectSlices, sliceParameters, writeBlocks } from '../blocks/block-writing.js';
import { HAS_THIS_WEEK, THIS_WEEK } from '../blocks/partitions.js';
import { DENSE_SLICE_BYTES, type LogEntry, RECORD_BYTES_MIN, type Slice, slicesOf } from '../blocks/slices.js';
import type { Layout } from '../database/layout/layout.js';
import { storableJson } from '../database/postgres-text.js';
import type { LogIntake } from '../retention/log-upkeep.js';
import type { DecodedRow, Insert, SinkTable } from './sink-table.js';

const TIME_UNIX_MS_MAX = Date.UTC(9999, 11, 31, 23, 59, 59, 999);
const DAY_MS = 86_400_000;
const BLOCK_BYTES_MIN = 48 * RECORD_BYTES_MIN;
/** A smaller slice waits in `log_recent` for others of its kind. */
const isBlock = ({ bytes, isDense }: Slice): boolean => bytes >= (isDense ? DENSE_SLICE_BYTES / 2 : BLOCK_BYTES_MIN);

/**
 * Large slices become blocks at once, and the other records become rows of `log_recent`. All new records go there if
 * the batch has a duplicate, or if the week has no partition yet; the next round of packing creates it.
 */
const INSERT = `fresh AS MATERIALIZED (SELECT topic_generation, log_id_add($8::uuid[]) AS ids FROM moved),
  stored AS (SELECT unnest(ids) AS id FROM fresh),
  facts AS MATERIALIZED (
    SELECT topic_generation, cardinality(ids) = cardinality($8::uuid[]) AS are_all_new, ${HAS_THIS_WEEK} AS has_week FROM fresh
  ),
  slices AS (SELECT *, are_all_new AND has_week AND cardinality(terms) > 0 AS is_block FROM facts, (${selectSlices(8)}) AS cut),
  ${writeBlocks(`
    SELECT *, ${THIS_WEEK} AS week, now() AS stored_at, $2::text AS topic,
      array_fill($3::int, ARRAY[cardinality(ids)]) AS topic_partitions
    FROM slices WHERE is_block`)},
  recent AS (
    INSERT INTO log_recent (id, time, topic_offset, source, producer_id, message, attributes, level, service, topic_generation, topic, topic_partition)
    SELECT DISTINCT ON (id) *, $2::text, $3::int FROM (
      SELECT unnest(ids) AS id, unnest(times), unnest(topic_offsets) AS topic_offset, unnest(sources), unnest(producer_ids),
        unnest(messages), unnest(attributes), level, service, topic_generation
      FROM slices WHERE NOT is_block
    ) AS records
    WHERE (SELECT are_all_new FROM facts) OR id IN (SELECT id FROM stored) ORDER BY id, topic_offset
  )`;

/** For a batch that makes no block. It is much quicker to plan, which is most of the cost of a small batch. */
const INSERT_RECENT = `fresh AS MATERIALIZED (SELECT topic_generation, log_id_add($8::uuid[]) AS ids FROM moved),
  stored AS (
    INSERT INTO log_recent (id, time, topic_offset, source, producer_id, message, attributes, level, service, topic_generation, topic, topic_partition)
    SELECT DISTINCT ON (id) records.*, topic_generation, $2::text, $3::int FROM fresh,
      unnest($8::uuid[], $9::timestamptz[], $10::bigint[], $11::text[], $12::text[], $13::text[], $14::text[], $15::text[], $16::text[])
        AS records(id, time, topic_offset)
    WHERE id = ANY (ids) ORDER BY id, topic_offset RETURNING 1
  )`;
/** `INSERT_RECENT` compares each id with all others. */
const RECENT_ROWS_MAX = 100;

/** For a table of format 1 that is kept. It also works on the view, should another consumer replace the table. */
const INSERT_ROWS = `stored AS (
    INSERT INTO log_record (id, time, topic_offset, source, producer_id, message, attributes, level, service, topic_generation, topic, topic_partition)
    SELECT records.*, topic_generation, $2::text, $3::int FROM moved,
      unnest($8::uuid[], $9::timestamptz[], $10::bigint[], $11::text[], $12::text[], $13::text[], $14::text[]::jsonb[], $15::text[], $16::text[])
        AS records
    ON CONFLICT DO NOTHING RETURNING 1
  )`;

function insertOf(rows: readonly LogEntry[], layout: Layout): Insert {
  if (layout.kind === 'table') return { sql: INSERT_ROWS, parameters: rowParameters(rows) };
  const slices = slicesOf(rows);
  if (rows.length > RECENT_ROWS_MAX || slices.some(isBlock))
    return { sql: INSERT, parameters: sliceParameters(slices, isBlock) };
  return { sql: INSERT_RECENT, parameters: rowParameters(rows), isFrequent: true };
}

const rowParameters = (rows: readonly LogEntry[]): unknown[] => [
  ...columnsOf(rows),
  textArray(rows.map(({ level }) => level)),
  textArray(rows.map(({ service }) => service)),
];

export const logTable = (intake: LogIntake): SinkTable => ({
  decode: (record) => decodeLogRow(record, intake),
  admit: (records) =>
    intake.admit(records.reduce((sum, { value }) => sum + Math.max(RECORD_BYTES_MIN, value?.length ?? 0), 0)),
  insertOf,
});

/** Stores records, and leaves packing to others. */
export const LOG_TABLE = logTable({ admit: () => Promise.resolve(), onFuture: () => undefined });

function decodeLogRow(record: BusRecord, intake: LogIntake): DecodedRow {
  if (record.value === null)
    return { kind: 'poison', reason: 'log record has no value: a tombstone means nothing in this topic' };
  const decoded = decodeLog(record.value);
  if (decoded.kind !== 'ok') return { kind: 'poison', reason: decoded.reason };
  const { id, timeUnixMs, level, service, source, producerId, message } = decoded.value;
  if (timeUnixMs > TIME_UNIX_MS_MAX)
    return { kind: 'poison', reason: `log record: timeUnixMs: is ${timeUnixMs}: must lie before the year 10000` };
  if (timeUnixMs > Date.now() + DAY_MS) intake.onFuture(decoded.value);
  const attributes = storableJson(decoded.value.attributes);
  const row: LogEntry = {
    id,
    timeUnixMs,
    level,
    service,
    source,
    producerId,
    message,
    attributes,
    offset: record.offset,
  };
  return { kind: 'row', row };
}
