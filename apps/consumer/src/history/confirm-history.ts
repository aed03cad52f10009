/** Compares the stored history with a coordinator's status. Without that, a time without events would stay unknown. */
import type { ClusterStatus } from '@muster/contracts';
import { WORDS_OF_2_0 } from '@muster/upgrade';
import { reasonFields } from '@muster/wording';
import type { Database } from '../database/database.js';
import { storableJson } from '../database/postgres-text.js';
import { queryRows } from '../database/query-rows.js';
import { CHANGE_COLUMNS } from './history-sql.js';

/** $1 source, $2 term, $3 time, $4 index of the newest change. Does nothing while that change is not stored. */
const CONFIRM = `WITH confirmed AS (
    INSERT INTO history_term AS seen
    SELECT $1::text, $2::bigint, $3::timestamptz, $3, max(last_index) FROM history_term WHERE source = $1
    HAVING max(last_index) >= $4
    ON CONFLICT (source, term) DO UPDATE SET last_seen = GREATEST(seen.last_seen, excluded.last_seen)
    RETURNING 1
  ) SELECT 1 FROM confirmed`;

/** Consumers of release 2.0 may share the database, and know such a row by its sentence. */
const UNLISTED = reasonFields({ kind: 'unlisted' }, WORDS_OF_2_0);

/** $1 source, $2 members, $3 index of the status, $4 time. */
const RECONCILE = `WITH listed AS (
    SELECT m.*, member_standing(member) AS standing FROM jsonb_array_elements($2::jsonb) AS member,
      jsonb_to_record(member) AS m("nodeId" text, incarnation bigint, index bigint,
      "changedAtUnixMs" float8, service text, zone text, status text, marks text[], reason text, failing jsonb,
      "reasonFacts" jsonb)
  ), latest AS (
    SELECT DISTINCT ON (node_id) * FROM member_change WHERE source = $1
    ORDER BY node_id DESC, incarnation DESC, log_index DESC, log_ordinal DESC
  )
  INSERT INTO member_change (${CHANGE_COLUMNS})
  SELECT "nodeId", $1, incarnation, index, 0, to_timestamp(GREATEST("changedAtUnixMs", (failing ->> 'sinceUnixMs')::float8) / 1000),
    service, zone, NULL, status, marks, reason, true, failing, standing, "reasonFacts", NULL
  FROM listed WHERE NOT EXISTS (SELECT FROM latest WHERE node_id = "nodeId" AND log_index >= index)
  UNION ALL
  SELECT node_id, $1, incarnation, $3, 0, $4, service, zone, NULL, 'LEFT', '{}', '${UNLISTED.reason}', true, NULL, NULL,
    '${JSON.stringify(UNLISTED.reasonFacts)}', true
  FROM latest WHERE to_status <> 'LEFT' AND log_index < $3::bigint AND node_id NOT IN (SELECT "nodeId" FROM listed)
  ON CONFLICT DO NOTHING`;

/** The `source` of the events that this group of coordinators publishes. */
export const sourceOf = ({ cluster, clusterId }: ClusterStatus): string =>
  `/muster/${cluster}${typeof clusterId === 'string' ? `/${clusterId}` : ''}`;

/** Records that the history is complete up to `now`. False if there is no quorum, or events are still on their way. */
export async function confirmHistory(database: Database, status: ClusterStatus, now: Date): Promise<boolean> {
  if (!status.hasQuorum) return false;
  const newest = Object.values(status.membership).reduce((max, { index }) => Math.max(max, index), 0);
  const rows = await database.use((manager) =>
    queryRows(manager, CONFIRM, [sourceOf(status), status.term, now, newest]),
  );
  return rows.length > 0;
}

/**
 * Stores a snapshot of each member whose latest event is missing, for example because the bus deleted it before this
 * database existed, and of each that was removed without an event. Call it only with a confirmed status.
 */
export async function reconcileHistory(database: Database, status: ClusterStatus, now: Date): Promise<void> {
  const members = storableJson(Object.values(status.membership));
  await database.use((manager) => manager.query(RECONCILE, [sourceOf(status), members, status.index, now]));
}
