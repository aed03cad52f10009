/**
 * Deletes history that is older than its retention, by the database's clock. The last change of each member stays with
 * its event, however old it is, unless the member has left. So do rows that a foreign key of a user protects.
 */
import type { Database } from '../database/database.js';
import { unreferenced } from '../database/layout/references.js';
import { queryRows } from '../database/query-rows.js';

const BATCH_ROWS = 5000;

/** $1 days; null for those of the database. Recorded first, so that no query trusts a half-deleted period. */
const ADVANCE = `WITH advanced AS (
    UPDATE history_retention SET kept_from = GREATEST(kept_from, cutoff)
    FROM (SELECT now() - NULLIF(COALESCE($1::int, keep_days), 0) * interval '24 hours' AS cutoff FROM history_retention) r
    WHERE EXISTS (SELECT FROM cluster_event WHERE time < cutoff) RETURNING cutoff
  ) SELECT cutoff FROM advanced`;

/**
 * A change is obsolete if a newer one replaced it before $1, or if the member had left by then. The latest change of a
 * service stays, because it shows that the service existed.
 */
const oldChanges = (isFree: string): string => `
  SELECT node_id, source, incarnation, log_index, log_ordinal, ctid AS row_id, ${isFree} AS is_free,
    lead(time) OVER life IS NOT NULL OR to_status = 'LEFT' AND (source, log_index) NOT IN (
      SELECT source, max(log_index) FROM member_change WHERE time < $1 GROUP BY source, service
    ) AS is_obsolete
  FROM member_change e WHERE time < $1
  WINDOW life AS (PARTITION BY node_id, source ORDER BY incarnation, log_index, log_ordinal)`;

/** The rows `e` of each table that expire before $1. Changes go in log order, so an older one never becomes the last. */
const EXPIRED: Readonly<Record<string, (isFree: string) => string>> = {
  member_change: (isFree) => `SELECT row_id FROM (${oldChanges(isFree)}) AS changes WHERE is_obsolete AND is_free
    ORDER BY node_id, source, incarnation, log_index, log_ordinal`,
  cluster_event: (isFree) => `SELECT ctid FROM cluster_event e WHERE ${isFree} AND time < $1 AND NOT EXISTS (
    SELECT FROM member_change c WHERE c.node_id = e.node_id AND c.log_index = e.log_index AND c.time = e.time)`,
  member_state: (isFree) => `SELECT ctid FROM member_state e WHERE ${isFree} AND updated_at < $1 AND NOT EXISTS (
    SELECT FROM member_change c WHERE c.node_id = e.node_id)`,
  member_life: (isFree) => `SELECT ctid FROM member_life e WHERE ${isFree} AND left_at < $1 AND NOT EXISTS (
    SELECT FROM member_change c WHERE c.node_id = e.node_id AND c.source = e.source)`,
  // The newest term has the index up to which events are stored.
  history_term: (isFree) => `SELECT ctid FROM history_term e WHERE ${isFree} AND last_seen < $1 AND EXISTS (
    SELECT FROM history_term later WHERE later.source = e.source AND later.term > e.term AND later.first_seen < $1)`,
};

/** `keepDays`: 0 keeps everything, null leaves it to the database. Returns the number of deleted rows. */
export async function expireHistory(database: Database, keepDays: number | null): Promise<number> {
  const [retention] = await database.use((manager) => queryRows<{ cutoff: Date }>(manager, ADVANCE, [keepDays]));
  if (retention === undefined) return 0;
  let total = 0;
  for (const [table, rowsIf] of Object.entries(EXPIRED)) {
    const rows = rowsIf(await database.use((manager) => unreferenced(manager, table, 'e')));
    const sql = `WITH gone AS (DELETE FROM ${table} WHERE ctid = ANY (ARRAY(${rows} LIMIT ${BATCH_ROWS})) RETURNING 1)
      SELECT count(*)::int AS count FROM gone`;
    for (let count = BATCH_ROWS; count === BATCH_ROWS; total += count) {
      const [gone] = await database.use((manager) => queryRows<{ count: number }>(manager, sql, [retention.cutoff]));
      count = gone?.count ?? 0;
    }
  }
  // The embedded database has no autovacuum.
  if (total > 0 && database.state().kind === 'pglite')
    await database.use((manager) => manager.query(`VACUUM ${Object.keys(EXPIRED).join(', ')}`));
  return total;
}
