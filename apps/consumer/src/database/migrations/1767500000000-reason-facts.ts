/**
 * Keeps with each change the facts of its reason, and whether it removed its member. The format stays 2: the columns are
 * last and optional, so the statements of earlier releases work unchanged. Older rows have only their sentence.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

const FACTS = `CASE WHEN event #> '{data,update}' IS NULL THEN m."reasonFacts" ELSE event #> '{data,updateFacts}' END`;

/** The trigger's function is replaced, because a second trigger would write nearly every row twice. */
const deriveHistory = (columns: string, values: string): string => `
  CREATE OR REPLACE FUNCTION derive_history() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM member_change c USING added e
    WHERE c.is_snapshot AND c.node_id = e.node_id AND c.log_index = e.log_index AND c.source = e.event ->> 'source';
    INSERT INTO member_change (node_id, source, incarnation, log_index, log_ordinal, time, service, zone, from_status,
      to_status, marks, reason, is_snapshot${columns})
    SELECT node_id, event ->> 'source', m.incarnation, log_index,
      COALESCE(NULLIF(split_part(event_id, '/', 4), ''), '0')::int, time, m.service, m.zone, event #>> '{data,from}',
      m.status, COALESCE(m.marks, '{}'), COALESCE(event #>> '{data,update}', m.reason), false${values}
    FROM added, jsonb_to_record(event #> '{data,member}')
      AS m(incarnation bigint, service text, zone text, status text, marks text[], reason text, "reasonFacts" jsonb)
    WHERE m.incarnation IS NOT NULL
    ON CONFLICT DO NOTHING;
    INSERT INTO history_term AS seen
    SELECT event ->> 'source', term, min(time), max(time), max(log_index) FROM added
    WHERE event ->> 'source' IS NOT NULL GROUP BY 1, 2 ORDER BY 1, 2
    ON CONFLICT (source, term) DO UPDATE SET first_seen = LEAST(seen.first_seen, excluded.first_seen),
      last_seen = GREATEST(seen.last_seen, excluded.last_seen), last_index = GREATEST(seen.last_index, excluded.last_index);
    RETURN NULL;
  END $$`;

export class ReasonFacts1767500000000 implements MigrationInterface {
  readonly name = 'ReasonFacts1767500000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      'ALTER TABLE member_change ADD COLUMN IF NOT EXISTS reason_facts jsonb, ADD COLUMN IF NOT EXISTS is_removed boolean',
    );
    await runner.query(
      deriveHistory(', reason_facts, is_removed', `, ${FACTS}, (event #>> '{data,isRemoved}')::boolean`),
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(deriveHistory('', ''));
    await runner.query('ALTER TABLE member_change DROP COLUMN reason_facts, DROP COLUMN is_removed');
  }
}
