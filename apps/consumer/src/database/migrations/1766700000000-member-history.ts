/**
 * The tables of the history. A trigger derives them from `cluster_event`, so they stay complete when events are stored
 * by a consumer of an earlier release or by a restore, in any order.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

/** An event that arrives late replaces the snapshot that stood in for it. */
const deriveFrom = (events: string): string => `
  DELETE FROM member_change c USING ${events} e
  WHERE c.is_snapshot AND c.node_id = e.node_id AND c.log_index = e.log_index AND c.source = e.event ->> 'source';
  INSERT INTO member_change
  SELECT node_id, event ->> 'source', m.incarnation, log_index,
    COALESCE(NULLIF(split_part(event_id, '/', 4), ''), '0')::int, time, m.service, m.zone,
    event #>> '{data,from}', m.status, COALESCE(m.marks, '{}'), COALESCE(event #>> '{data,update}', m.reason), false
  FROM ${events}, jsonb_to_record(event #> '{data,member}')
    AS m(incarnation bigint, service text, zone text, status text, marks text[], reason text)
  WHERE m.incarnation IS NOT NULL
  ON CONFLICT DO NOTHING;
  INSERT INTO history_term AS seen
  SELECT event ->> 'source', term, min(time), max(time), max(log_index) FROM ${events}
  WHERE event ->> 'source' IS NOT NULL GROUP BY 1, 2 ORDER BY 1, 2
  ON CONFLICT (source, term) DO UPDATE SET first_seen = LEAST(seen.first_seen, excluded.first_seen),
    last_seen = GREATEST(seen.last_seen, excluded.last_seen), last_index = GREATEST(seen.last_index, excluded.last_index);`;

const STATEMENTS = [
  `CREATE TABLE IF NOT EXISTS member_change (
    node_id text COLLATE "C" NOT NULL,
    source text COLLATE "C" NOT NULL,
    incarnation bigint NOT NULL,
    log_index bigint NOT NULL,
    log_ordinal int NOT NULL,
    time timestamptz NOT NULL,
    service text COLLATE "C" NOT NULL,
    zone text NOT NULL,
    from_status text,
    to_status text NOT NULL,
    marks text[] NOT NULL,
    reason text NOT NULL,
    is_snapshot boolean NOT NULL,
    PRIMARY KEY (node_id, source, incarnation, log_index, log_ordinal)
  )`,
  'CREATE INDEX IF NOT EXISTS member_change_snapshot ON member_change (node_id) WHERE is_snapshot',
  'CREATE INDEX IF NOT EXISTS member_change_service ON member_change (service, node_id)',
  `CREATE TABLE IF NOT EXISTS history_term (
    source text NOT NULL,
    term bigint NOT NULL,
    first_seen timestamptz NOT NULL,
    last_seen timestamptz NOT NULL,
    last_index bigint NOT NULL,
    PRIMARY KEY (source, term)
  ) WITH (fillfactor = 50)`,
  `CREATE TABLE IF NOT EXISTS history_retention (
    is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
    keep_days int NOT NULL,
    kept_from timestamptz NOT NULL DEFAULT 'epoch'
  )`,
  // Only a database that has never been used gets a limit.
  `INSERT INTO history_retention (keep_days)
    SELECT CASE WHEN EXISTS (SELECT FROM bus_position) OR EXISTS (SELECT FROM cluster_event) THEN 0 ELSE 90 END
    ON CONFLICT DO NOTHING`,
  `CREATE OR REPLACE FUNCTION derive_history() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN ${deriveFrom('added')} RETURN NULL; END $$`,
  'DROP TRIGGER IF EXISTS derive_history ON cluster_event',
  `CREATE TRIGGER derive_history AFTER INSERT ON cluster_event REFERENCING NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION derive_history()`,
  deriveFrom('cluster_event'),
];

export class MemberHistory1766700000000 implements MigrationInterface {
  readonly name = 'MemberHistory1766700000000';

  async up(runner: QueryRunner): Promise<void> {
    for (const statement of STATEMENTS) await runner.query(statement);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP FUNCTION derive_history CASCADE');
    await runner.query('DROP TABLE member_change, history_term, history_retention');
  }
}
