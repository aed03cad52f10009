/**
 * The statements that delete log records. Each takes a bounded number, with their ids, in one transaction. Rows and ids
 * that a foreign key of a user protects stay.
 */
import type { EntityManager } from 'typeorm';
import { BY_INDEX } from '../blocks/planner.js';
import type { Database } from '../database/database.js';
import { unreferenced } from '../database/layout/references.js';
import { queryRows } from '../database/query-rows.js';

export interface Deleted {
  readonly records: number;
  /** Where the next batch begins. It skips the index entries of rows that are gone. */
  readonly until: string | null;
}

/** Returns the statement, which depends on the foreign keys of the moment. */
export type Deletion = (manager: EntityManager) => Promise<string>;

const BATCH_ROWS = 1000;
const BATCH_BLOCKS = 32;

/** In all of these, $1 is the cutoff and $2 is `until` of the batch before. Other consumers' batches are skipped. */
const rows =
  (table: string, age: string): Deletion =>
  async (manager) =>
    `
  WITH old AS (
    SELECT ctid FROM ${table} WHERE ${age} < $1::timestamptz AND time >= $2::timestamptz AND ${await unreferenced(manager, table)}
    ORDER BY time LIMIT ${BATCH_ROWS} FOR UPDATE SKIP LOCKED
  ),
  gone AS (DELETE FROM ${table} WHERE ctid = ANY (ARRAY(SELECT ctid FROM old)) RETURNING id, time),
  unlisted AS (DELETE FROM log_id WHERE id = ANY (ARRAY(SELECT id FROM gone)) AND ${await unreferenced(manager, 'log_id')})
  SELECT count(*)::int AS records, max(time)::text AS until FROM gone`;

export const OLD_KEPT = rows('log_record', 'time');
export const OLD_UNCONVERTED = rows('log_unconverted', 'time');
export const OLD_RECENT = rows('log_recent', 'stored_at');
export const OLD_BLOCKS: Deletion = async (manager) => `
  WITH old AS (
    SELECT ctid FROM log_block WHERE stored_at < $1::timestamptz AND stored_at >= $2::timestamptz
    ORDER BY stored_at LIMIT ${BATCH_BLOCKS} FOR UPDATE SKIP LOCKED
  ),
  gone AS (DELETE FROM log_block WHERE ctid = ANY (ARRAY(SELECT ctid FROM old)) RETURNING block, stored_at, records),
  emptied AS (DELETE FROM log_block_data WHERE block = ANY (ARRAY(SELECT block FROM gone)) RETURNING ids),
  unlisted AS (DELETE FROM log_id WHERE id = ANY (ARRAY(SELECT unnest(ids) FROM emptied)) AND ${await unreferenced(manager, 'log_id')})
  SELECT coalesce(sum(records), 0)::int AS records, max(stored_at)::text AS until FROM gone`;

/** The first block from the old end that can stay, because it and all later ones fit into $1 bytes. */
const SIZE_CUTOFF = `
  WITH excess AS MATERIALIZED (SELECT sum(bytes) - $1::numeric AS bytes FROM log_block)
  SELECT stored_at::text AS cutoff
  FROM (SELECT stored_at, sum(bytes) OVER (ORDER BY stored_at, block) - bytes AS before FROM log_block) AS summed
  WHERE (SELECT bytes FROM excess) > 0 AND before >= (SELECT bytes FROM excess) ORDER BY summed.stored_at LIMIT 1`;

/** The time before which blocks must go to meet the size limit; null if all fit. All consumers find the same time. */
export async function sizeCutoff(database: Database, bytesMax: number): Promise<string | null> {
  const [row] = await database.use((manager) => queryRows<{ cutoff: string }>(manager, SIZE_CUTOFF, [bytesMax]));
  return row?.cutoff ?? null;
}

export function deleteBatch(database: Database, deletion: Deletion, cutoff: string, from: string): Promise<Deleted> {
  return database.use(
    async (manager) => {
      await manager.query(BY_INDEX);
      const [deleted] = await queryRows<Deleted>(manager, await deletion(manager), [cutoff, from]);
      return deleted ?? { records: 0, until: null };
    },
    { transaction: 'write' },
  );
}
