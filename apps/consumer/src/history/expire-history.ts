/**
 * Deletes history that is older than its retention, by the database's clock. The last change of each member stays with
 * its event, however old it is, unless the member has left.
 */
import type { Database } from '../database/database.js';
import { queryRows } from '../sink/position-store.js';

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
const OLD_CHANGES = `
  SELECT *, ctid AS row_id, lead(time) OVER life IS NOT NULL OR to_status = 'LEFT' AND (source, log_index) NOT IN (
      SELECT source, max(log_index) FROM member_change WHERE time < $1 GROUP BY source, service
    ) AS is_obsolete
  FROM member_change WHERE time < $1
  WINDOW life AS (PARTITION BY node_id, source ORDER BY incarnation, log_index, log_ordinal)`;

/** The rows of each table that expire before $1. Changes go in log order, so an older one never becomes the last. */
const EXPIRED = {
  member_change: `SELECT row_id FROM (${OLD_CHANGES}) AS changes WHERE is_obsolete
    ORDER BY node_id, source, incarnation, log_index, log_ordinal`,
  cluster_event: `SELECT ctid FROM cluster_event e WHERE time < $1 AND NOT EXISTS (
    SELECT FROM member_change c WHERE c.node_id = e.node_id AND c.log_index = e.log_index AND c.time = e.time)`,
  member_state: `SELECT ctid FROM member_state s WHERE updated_at < $1 AND NOT EXISTS (
    SELECT FROM member_change c WHERE c.node_id = s.node_id)`,
  member_life: `SELECT ctid FROM member_life l WHERE left_at < $1 AND NOT EXISTS (
    SELECT FROM member_change c WHERE c.node_id = l.node_id AND c.source = l.source)`,
  // The newest term has the index up to which events are stored.
  history_term: `SELECT ctid FROM history_term t WHERE last_seen < $1 AND EXISTS (
    SELECT FROM history_term later WHERE later.source = t.source AND later.term > t.term AND later.first_seen < $1)`,
};

/** `keepDays`: 0 keeps everything, null leaves it to the database. Returns the number of deleted rows. */
export async function expireHistory(database: Database, keepDays: number | null): Promise<number> {
  const [retention] = await database.use((manager) => queryRows<{ cutoff: Date }>(manager, ADVANCE, [keepDays]));
  if (retention === undefined) return 0;
  let total = 0;
  for (const [table, rows] of Object.entries(EXPIRED)) {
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
