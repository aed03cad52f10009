/**
 * `member_life` has one row for each member under each group of coordinators. It tells a query whose changes matter
 * for a period. A trigger derives it from `member_change`, with the same result for any order of the changes.
 *
 * A place is the position of a change in the log. `has_arrived` is false if changes before the first are missing.
 * `left_at` is infinite unless the last change is to LEFT, and `service` is that of the last change.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

const takenIf = (condition: string, ...columns: readonly string[]): string =>
  columns.map((name) => `${name} = CASE WHEN ${condition} THEN excluded.${name} ELSE known.${name} END`).join(', ');

const deriveFrom = (changes: string): string => `
  INSERT INTO member_life AS known
  SELECT node_id, source, min(place), min(time),
    (array_agg(NOT is_snapshot AND COALESCE(from_status, 'LEFT') = 'LEFT' ORDER BY place))[1], max(place),
    (array_agg(CASE to_status WHEN 'LEFT' THEN time ELSE 'infinity' END ORDER BY place DESC))[1],
    (array_agg(service ORDER BY place DESC))[1]
  FROM (SELECT *, ARRAY[incarnation, log_index, log_ordinal] AS place FROM ${changes}) AS placed GROUP BY 1, 2 ORDER BY 1, 2
  ON CONFLICT (node_id, source) DO UPDATE SET first_time = LEAST(known.first_time, excluded.first_time),
    ${takenIf('excluded.first_place <= known.first_place', 'first_place', 'has_arrived')},
    ${takenIf('excluded.last_place >= known.last_place', 'last_place', 'left_at', 'service')};`;

/** Default privileges must not open the derived tables to a role that may not read all events. */
const AS_CLOSED_AS_EVENTS = `DO $$
  DECLARE statement text;
  BEGIN
    FOR statement IN
      SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', c.oid::regclass, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
      FROM pg_class c, aclexplode(c.relacl), pg_class events
      WHERE c.oid IN ('member_change'::regclass, 'member_life'::regclass)
        AND events.oid = 'cluster_event'::regclass AND grantee <> c.relowner
        AND (events.relrowsecurity OR NOT has_table_privilege(grantee, events.oid, 'SELECT'))
    LOOP EXECUTE statement; END LOOP;
  END $$`;

const STATEMENTS = [
  `CREATE TABLE member_life (
    node_id text COLLATE "C" NOT NULL,
    source text COLLATE "C" NOT NULL,
    first_place bigint[] NOT NULL,
    first_time timestamptz NOT NULL,
    has_arrived boolean NOT NULL,
    last_place bigint[] NOT NULL,
    left_at timestamptz NOT NULL,
    service text COLLATE "C" NOT NULL,
    PRIMARY KEY (node_id, source)
  )`,
  `CREATE FUNCTION derive_lives() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN ${deriveFrom('added')} RETURN NULL; END $$`,
  `CREATE TRIGGER derive_lives AFTER INSERT ON member_change REFERENCING NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION derive_lives()`,
  deriveFrom('member_change'),
  'CREATE INDEX member_life_left ON member_life (left_at)',
  'CREATE INDEX member_life_service ON member_life (service, source, left_at)',
  // With the time in the index, a search for the last change before a moment reads none of the later rows.
  'CREATE INDEX member_change_order ON member_change (node_id, source, incarnation, log_index, log_ordinal, time)',
  AS_CLOSED_AS_EVENTS,
];

export class MemberLives1766800000000 implements MigrationInterface {
  readonly name = 'MemberLives1766800000000';

  async up(runner: QueryRunner): Promise<void> {
    for (const statement of STATEMENTS) await runner.query(statement);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP FUNCTION derive_lives CASCADE; DROP TABLE member_life; DROP INDEX member_change_order');
  }
}
