/** Saves and restores the parts of the history that do not follow from events: confirmations, snapshots, retention. */
import type { Database } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';
import { CHANGE_COLUMNS } from './history-sql.js';

const SAVE = `SELECT
  (SELECT COALESCE(jsonb_agg(t), '[]') FROM history_term t) AS terms,
  (SELECT COALESCE(jsonb_agg(c), '[]') FROM (SELECT ${CHANGE_COLUMNS} FROM member_change WHERE is_snapshot) c) AS snapshots,
  (SELECT to_jsonb(r) FROM history_retention r) AS retention`;

/** `last_index` is left to the restored events. Of two retentions the longer one holds; 0 is unlimited. */
const RESTORE = `WITH terms AS (
    INSERT INTO history_term AS seen
    SELECT source, term, min(first_seen), max(last_seen), 0 FROM jsonb_populate_recordset(NULL::history_term, $1::jsonb -> 'terms')
    GROUP BY 1, 2 ORDER BY 1, 2
    ON CONFLICT (source, term) DO UPDATE
    SET first_seen = LEAST(seen.first_seen, excluded.first_seen), last_seen = GREATEST(seen.last_seen, excluded.last_seen)
  )
  UPDATE history_retention own SET kept_from = GREATEST(own.kept_from, saved.kept_from),
    keep_days = CASE WHEN 0 IN (own.keep_days, saved.keep_days) THEN 0 ELSE GREATEST(own.keep_days, saved.keep_days) END
  FROM jsonb_populate_record(NULL::history_retention, $1::jsonb -> 'retention') AS saved`;

/** A statement of its own, because a batch of events locks members before terms. */
const RESTORE_SNAPSHOTS = `INSERT INTO member_change (${CHANGE_COLUMNS})
  SELECT ${CHANGE_COLUMNS} FROM jsonb_populate_recordset(NULL::member_change, $1::jsonb -> 'snapshots') ON CONFLICT DO NOTHING`;

/** The result is plain JSON. */
export async function saveHistory(database: Database): Promise<object> {
  const [saved = {}] = await database.use((manager) => queryRows<object>(manager, SAVE, []));
  return saved;
}

/** Merges what `saveHistory` returned into a database. Repeating it changes nothing. */
export async function restoreHistory(database: Database, saved: object): Promise<void> {
  for (const sql of [RESTORE_SNAPSHOTS, RESTORE])
    await database.use((manager) => manager.query(sql, [JSON.stringify(saved)]));
}
