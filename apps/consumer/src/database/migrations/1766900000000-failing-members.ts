/**
 * Keeps the mark `failing` with each change of a member. The format stays 2: the column is last and optional, so the
 * statements of earlier releases work unchanged.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

const deriveFrom = (events: string): string => `
  UPDATE member_change c SET failing = e.event #> '{data,member,failing}' FROM ${events} e
  WHERE e.event #> '{data,member,failing}' IS NOT NULL AND c.node_id = e.node_id AND c.source = e.event ->> 'source'
    AND c.incarnation = (e.event #>> '{data,member,incarnation}')::bigint AND c.log_index = e.log_index
    AND c.log_ordinal = COALESCE(NULLIF(split_part(e.event_id, '/', 4), ''), '0')::int;`;

const STATEMENTS = [
  'ALTER TABLE member_change ADD COLUMN IF NOT EXISTS failing jsonb',
  // Most batches have no such event, and must not pay for the join.
  `CREATE OR REPLACE FUNCTION derive_history_failing() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
      IF EXISTS (SELECT FROM added WHERE event #> '{data,member,failing}' IS NOT NULL) THEN ${deriveFrom('added')} END IF;
      RETURN NULL;
    END $$`,
  'DROP TRIGGER IF EXISTS derive_history_failing ON cluster_event',
  // Triggers fire in the order of their names, so this one finds the rows of `derive_history`.
  `CREATE TRIGGER derive_history_failing AFTER INSERT ON cluster_event REFERENCING NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION derive_history_failing()`,
  deriveFrom('cluster_event'),
];

export class FailingMembers1766900000000 implements MigrationInterface {
  readonly name = 'FailingMembers1766900000000';

  async up(runner: QueryRunner): Promise<void> {
    for (const statement of STATEMENTS) await runner.query(statement);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP FUNCTION derive_history_failing CASCADE; ALTER TABLE member_change DROP COLUMN failing');
  }
}
