/** One round of packing: moves the oldest rows of a table into blocks, in one transaction. */
import type { EntityManager } from 'typeorm';
import { queryRows } from '../database/query-rows.js';
import { intArray, timeArray } from './binary-arrays.js';
import { selectSlices, sliceParameters, writeBlocks } from './block-writing.js';
import { ensurePartition, weekOf } from './partitions.js';
import { BY_INDEX } from './planner.js';
import { groupsOf, type LogEntry, RECORD_BYTES_MIN, type Slice, slicesOf } from './slices.js';

/** A table with one row for each record. */
export interface RowTable {
  readonly name: string;
  /** SQL for the time from which the retention counts. */
  readonly storedAt: string;
  /** Whether its ids are in `log_id`. */
  readonly hasIdsListed: boolean;
}
export const RECENT: RowTable = { name: 'log_recent', storedAt: 'stored_at', hasIdsListed: true };
export const UNCONVERTED: RowTable = { name: 'log_unconverted', storedAt: 'least(time, now())', hasIdsListed: false };

export interface Round {
  readonly table: RowTable;
  /** Nothing is packed while fewer bytes than this wait. */
  readonly bytesMin: number;
  readonly bytesMax: number;
  /** `until` of the round before. It skips the index entries of rows that are gone. */
  readonly from?: Date | undefined;
  /** Awaited before each costly step. */
  readonly giveWay?: () => Promise<void>;
}

type TakenRow = LogEntry & {
  readonly storedUnixMs: number;
  readonly topic: string;
  readonly generation: number;
  readonly partition: number;
};

/** Slices that one statement writes. Encoding a whole round at once would hold up the answers to queries. */
const WRITE_SLICES = 24;

/** One consumer packs a table at a time. The first number is arbitrary. */
const TURN = 'SELECT WHERE pg_try_advisory_xact_lock(731650831, $1::regclass::int)';

/** $1 from, $2 bytes at most, $3 bytes at least. */
const take = ({ name, storedAt, hasIdsListed }: RowTable): string => `
  WITH oldest AS (
    SELECT ctid, greatest(${RECORD_BYTES_MIN}, octet_length(message) + octet_length(attributes::text)) AS bytes
    FROM ${name} WHERE time >= $1::timestamptz ORDER BY time LIMIT $2::int / ${RECORD_BYTES_MIN}
  ), chosen AS (
    SELECT ctid FROM (SELECT ctid, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) - bytes AS before FROM oldest) AS summed
    WHERE before < $2 AND (SELECT sum(bytes) FROM oldest) >= $3
  ), taken AS (DELETE FROM ${name} WHERE ctid = ANY (ARRAY(SELECT ctid FROM chosen)) RETURNING *)
  ${hasIdsListed ? '' : ', listed AS (INSERT INTO log_id SELECT id FROM taken ORDER BY id)'}
  SELECT id, round(date_part('epoch', time) * 1000) AS "timeUnixMs", level, service, source, producer_id AS "producerId",
    message, attributes::text, topic_offset AS "offset", ceil(date_part('epoch', ${storedAt}) * 1000) AS "storedUnixMs",
    topic, topic_generation AS generation, topic_partition AS partition
  FROM taken`;

/** $1 week, $2 topic, $3 its generation; for each record $4 its partition, $5 when it was stored. */
const WRITE = `WITH ${writeBlocks(`
    SELECT *, $1::date AS week, $2::text AS topic, $3::int AS topic_generation, ($4::int[])[first:last] AS topic_partitions,
      (SELECT max(at) FROM unnest(($5::timestamptz[])[first:last]) AS at) AS stored_at
    FROM (${selectSlices(6)}) AS slices`)}
  SELECT`;

/** Needs a transaction. Returns the time of the last record packed; null if too few wait, or another consumer packs. */
export async function pack(manager: EntityManager, round: Round): Promise<{ readonly until: Date } | null> {
  const { table, bytesMin, bytesMax, from = '-infinity' } = round;
  if ((await queryRows(manager, TURN, [table.name])).length === 0) return null;
  // A round that a crash undoes is simply done again, so its commit need not wait for the disk.
  await manager.query(`${BY_INDEX}; SET LOCAL synchronous_commit = off`);
  await round.giveWay?.();
  const rows = await queryRows<TakenRow>(manager, take(table), [from, bytesMax, bytesMin]);
  if (rows.length === 0) return null;
  await round.giveWay?.();
  const latest = (time: 'timeUnixMs' | 'storedUnixMs'): Date =>
    new Date(rows.reduce((max, row) => Math.max(max, row[time]), 0));
  // One week for the whole round: old records with wrong clocks would otherwise make a partition each.
  const week = weekOf(latest('storedUnixMs'));
  await ensurePartition(manager, week);
  for (const ofTopic of groupsOf(rows, ({ topic }) => topic))
    for (const group of groupsOf(ofTopic, ({ generation }) => generation)) {
      const slices = slicesOf(group);
      while (slices.length > 0) {
        await round.giveWay?.();
        await write(manager, week, slices.splice(0, WRITE_SLICES));
      }
    }
  return { until: latest('timeUnixMs') };
}

async function write(manager: EntityManager, week: string, slices: readonly Slice<TakenRow>[]): Promise<void> {
  const inOrder = slices.flatMap(({ entries }) => entries);
  await manager.query(WRITE, [
    week,
    inOrder[0]?.topic,
    inOrder[0]?.generation,
    intArray([new Int32Array(inOrder.map(({ partition }) => partition))]),
    timeArray(inOrder.map(({ storedUnixMs }) => storedUnixMs)),
    ...sliceParameters(slices),
  ]);
}
