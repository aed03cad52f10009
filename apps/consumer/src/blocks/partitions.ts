/** Creates and drops the partitions of `log_block_data`: one for each week in which records were stored. */
import type { EntityManager } from 'typeorm';
import type { Database } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';

const PARTITIONS = `
  SELECT inhrelid::regclass::text AS name FROM pg_inherits WHERE inhparent = 'log_block_data'::regclass ORDER BY 1`;

/** One consumer removes tables at a time. Two would deadlock when both ask for the exclusive lock. */
const TURN = 'SELECT WHERE pg_try_advisory_xact_lock(731650832, $1::regclass::int)';

/** The server does not show when another role's transaction began, so any snapshot of such a session counts. */
export const EARLIER_TRANSACTIONS = `
  SELECT FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL
    AND pid <> pg_backend_pid() AND coalesce(xact_start < statement_timestamp(), backend_xmin IS NOT NULL)`;

/** SQL for the current week, and for whether it has a partition yet. */
export const THIS_WEEK = `date_trunc('week', now() AT TIME ZONE 'UTC')::date`;
export const HAS_THIS_WEEK = `EXISTS (SELECT FROM pg_inherits WHERE inhparent = 'log_block_data'::regclass
  AND inhrelid = to_regclass('log_block_data_' || to_char(${THIS_WEEK}, 'YYYY_MM_DD')))`;

/** A week is named by its Monday in UTC, as YYYY-MM-DD. */
export const weekOf = (time: Date): string =>
  new Date(time.getTime() - ((time.getUTCDay() + 6) % 7) * 86_400_000).toISOString().slice(0, 10);

/** Attaching a table blocks no reader, which `PARTITION OF` would. */
export async function ensurePartition(manager: EntityManager, week: string): Promise<void> {
  const name = `log_block_data_${week.replaceAll('-', '_')}`;
  const exists = async (): Promise<boolean> => (await partitionsIn(manager)).includes(name);
  if (await exists()) return;
  // Writers must wait: one that is already planned would see the new partition, yet be unable to route rows to it.
  await manager.query(`SET LOCAL lock_timeout = '3s'; LOCK TABLE ONLY log_block_data IN SHARE ROW EXCLUSIVE MODE`);
  if (await exists()) return;
  await manager.query(`
    CREATE TABLE ${name} (LIKE log_block_data INCLUDING ALL)
      WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_analyze_threshold = 2000000000);
    ALTER TABLE log_block_data ATTACH PARTITION ${name} FOR VALUES FROM ('${week}') TO (date '${week}' + 7)`);
}

/**
 * A search that began before the partition was emptied still expects its blocks there, and may hold no lock on it yet.
 * Only consumers count, so that other users of a busy database cannot keep the space from being freed.
 */
const EARLIER_SEARCHES = `${EARLIER_TRANSACTIONS} AND application_name = current_setting('application_name')`;

/** Drops partitions, oldest first, up to the first that still holds a block. */
export async function dropEmptyPartitions(database: Database): Promise<void> {
  for (const name of await database.use(partitionsIn)) {
    // A block may arrive before the lock is granted.
    const run = `IF NOT EXISTS (SELECT FROM ${name}) AND NOT EXISTS (${EARLIER_SEARCHES}) THEN DROP TABLE ${name}; END IF`;
    if (!(await ifEmpty(database, { table: name, lock: 'log_block_data', run }))) return;
  }
}

/**
 * Runs a statement under an exclusive lock if `table` exists and is empty. Queries queue behind the lock, so it is
 * given up quickly while another transaction uses the table. A table that others depend on stays. Returns true if the table was found empty or gone.
 */
export async function ifEmpty(
  database: Database,
  { table, lock, run }: { readonly table: string; readonly lock: string; readonly run: string },
): Promise<boolean> {
  const work = async (manager: EntityManager): Promise<boolean> => {
    if ((await queryRows(manager, TURN, [lock])).length === 0) return false;
    if ((await queryRows(manager, 'SELECT WHERE to_regclass($1) IS NULL', [table])).length > 0) return true;
    if ((await queryRows(manager, `SELECT FROM ${table} LIMIT 1`, [])).length > 0) return false;
    await manager.query(`DO $$ BEGIN
        SET LOCAL lock_timeout = '100ms';
        LOCK TABLE ONLY ${lock};
        ${run};
      EXCEPTION WHEN lock_not_available OR dependent_objects_still_exist THEN NULL;
      END $$`);
    return true;
  };
  return database.use(work, { transaction: 'write' });
}

const partitionsIn = async (manager: EntityManager): Promise<string[]> =>
  (await queryRows<{ name: string }>(manager, PARTITIONS, [])).map(({ name }) => name);
