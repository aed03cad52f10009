/**
 * Keeps with each change what else decides whether the member takes requests: that it is excluded or replaced, or has
 * no HTTP server. The format stays 2: the column is last and optional, so the statements of earlier releases work
 * unchanged.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

const STANDING = "member_standing(e.event #> '{data,member}')";

const deriveFrom = (events: string): string => `
  UPDATE member_change c SET standing = ${STANDING} FROM ${events} e
  WHERE ${STANDING} IS NOT NULL AND c.node_id = e.node_id AND c.source = e.event ->> 'source'
    AND c.incarnation = (e.event #>> '{data,member,incarnation}')::bigint AND c.log_index = e.log_index
    AND c.log_ordinal = COALESCE(NULLIF(split_part(e.event_id, '/', 4), ''), '0')::int;`;

const STATEMENTS = [
  'ALTER TABLE member_change ADD COLUMN IF NOT EXISTS standing jsonb',
  // Null for the usual member, so that most rows need no second write.
  `CREATE OR REPLACE FUNCTION member_standing(member jsonb) RETURNS jsonb LANGUAGE sql IMMUTABLE AS $$
    SELECT NULLIF(
      jsonb_strip_nulls(jsonb_build_object(
        'excluded', member -> 'excluded', 'isReplaced', member -> 'isReplaced', 'addressTakenBy', member -> 'addressTakenBy'
      )) || CASE WHEN member -> 'httpUrl' = 'null' THEN jsonb_build_object(
        'httpUrl', NULL, 'tags', jsonb_strip_nulls(jsonb_build_object('rpc-url', member #> '{tags,rpc-url}'))
      ) ELSE '{}' END, '{}')
  $$`,
  `CREATE OR REPLACE FUNCTION derive_history_standing() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
      IF EXISTS (SELECT FROM added e WHERE ${STANDING} IS NOT NULL) THEN ${deriveFrom('added')} END IF;
      RETURN NULL;
    END $$`,
  'DROP TRIGGER IF EXISTS derive_history_standing ON cluster_event',
  // Triggers fire in the order of their names, so this one finds the rows of `derive_history`.
  `CREATE TRIGGER derive_history_standing AFTER INSERT ON cluster_event REFERENCING NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION derive_history_standing()`,
  deriveFrom('cluster_event'),
];

export class MemberStanding1767400000000 implements MigrationInterface {
  readonly name = 'MemberStanding1767400000000';

  async up(runner: QueryRunner): Promise<void> {
    for (const statement of STATEMENTS) await runner.query(statement);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP FUNCTION derive_history_standing, member_standing CASCADE');
    await runner.query('ALTER TABLE member_change DROP COLUMN standing');
  }
}
