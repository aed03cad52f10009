/**
 * Format 2: log records are kept in compressed blocks (`docs/log-storage.md`).
 *
 * No row is copied here. The table of format 1 is renamed, and converted in the background. A view takes its name, so
 * that consumers of format 1 and the SQL of users go on reading and writing.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Without a replica identity, a server that publishes all its tables would refuse to delete from `log_recent`. */
const TABLES = `
  CREATE TABLE log_id (id uuid PRIMARY KEY) WITH (autovacuum_vacuum_scale_factor = 0.05);
  CREATE TABLE log_recent (
    id uuid NOT NULL,
    time timestamptz NOT NULL,
    stored_at timestamptz NOT NULL DEFAULT now(),
    topic_offset bigint NOT NULL,
    topic_generation int NOT NULL,
    topic_partition int NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    source text NOT NULL,
    producer_id text NOT NULL,
    topic text NOT NULL,
    message text NOT NULL,
    attributes text NOT NULL
  ) WITH (autovacuum_analyze_threshold = 2000000000);
  ALTER TABLE log_recent REPLICA IDENTITY FULL;
  CREATE INDEX log_recent_time ON log_recent (time);
  CREATE TABLE log_block (
    block bigserial NOT NULL,
    newest timestamptz NOT NULL,
    oldest timestamptz NOT NULL,
    stored_at timestamptz NOT NULL,
    week date NOT NULL,
    records int NOT NULL,
    bytes int NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    terms int[] NOT NULL,
    PRIMARY KEY (stored_at, block)
  ) WITH (toast_tuple_target = 128, autovacuum_vacuum_scale_factor = 0.05);
  ALTER TABLE log_block ALTER service SET STORAGE PLAIN, ALTER terms SET STATISTICS 0;
  CREATE INDEX log_block_time ON log_block (newest, block, oldest);
  CREATE INDEX log_block_terms ON log_block USING gin (terms) WITH (gin_pending_list_limit = 2048);
  CREATE TABLE log_block_data (
    block bigint NOT NULL,
    week date NOT NULL,
    topic_generation int NOT NULL,
    topic text NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    ids uuid[] NOT NULL,
    times timestamptz[] NOT NULL,
    sources text[] NOT NULL,
    producer_ids text[] NOT NULL,
    messages text[] NOT NULL,
    attributes text[] NOT NULL,
    topic_partitions int[] NOT NULL,
    topic_offsets bigint[] NOT NULL,
    PRIMARY KEY (block, week)
  ) PARTITION BY RANGE (week);
  CREATE SEQUENCE log_view_written_unix_seconds`;

const ARRAYS = 'ids times sources producer_ids messages attributes topic_partitions topic_offsets'.split(' ');
const eachArray = (change: string): string =>
  `ALTER TABLE log_block_data ${ARRAYS.map((name) => `ALTER ${name} SET ${change}`).join(', ')}`;

/** A block stays within one page if it fits. lz4 needs PostgreSQL 14 or later, built with it. */
const COMPRESSION = `${eachArray('STORAGE MAIN')};
  DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_settings WHERE name = 'default_toast_compression' AND 'lz4' = ANY (enumvals)) THEN
      EXECUTE '${eachArray('COMPRESSION lz4')}';
      EXECUTE 'ALTER TABLE log_block ALTER terms SET COMPRESSION lz4';
    END IF;
  END $$`;

const columns = (attributes: string): string =>
  `id, time, level, service, source, producer_id, message, ${attributes}, topic, topic_generation, topic_partition, topic_offset`;
const UNPACKED = `unnest(ids) AS id, unnest(times) AS time, level, service, unnest(sources) AS source,
  unnest(producer_ids) AS producer_id, unnest(messages) AS message, unnest(attributes) AS attributes, topic,
  topic_generation, unnest(topic_partitions) AS topic_partition, unnest(topic_offsets) AS topic_offset`;

/** The comment (it holds the retention), grants and dependent views would follow the renamed table: they are moved. */
const VIEW = `DO $$
  DECLARE
    former oid := 'log_record'::regclass;
    moves text[] := ARRAY(
      SELECT format('COMMENT ON VIEW log_record IS %L', obj_description(former, 'pg_class'))
      UNION
      SELECT format('GRANT %s ON log_record TO %s', privilege_type,
        CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
      FROM pg_class, aclexplode(relacl) WHERE oid = former
      UNION
      SELECT format('CREATE OR REPLACE VIEW %s %s AS %s', v.oid::regclass,
        'WITH (' || array_to_string(v.reloptions, ', ') || ')', pg_get_viewdef(v.oid))
      FROM pg_depend d JOIN pg_rewrite r ON r.oid = d.objid JOIN pg_class v ON v.oid = r.ev_class
      WHERE d.classid = 'pg_rewrite'::regclass AND d.refobjid = former AND v.relkind = 'v');
    statement text;
  BEGIN
    ALTER TABLE log_record RENAME TO log_unconverted;
    CREATE VIEW log_record AS
      SELECT ${columns('attributes')} FROM log_unconverted
      UNION ALL SELECT ${columns('attributes::jsonb')} FROM log_recent
      UNION ALL SELECT ${columns('attributes::jsonb')} FROM (SELECT ${UNPACKED} FROM log_block_data) AS unpacked;
    FOREACH statement IN ARRAY moves LOOP
      BEGIN
        EXECUTE statement;
      EXCEPTION WHEN syntax_error_or_access_rule_violation OR feature_not_supported THEN
        RAISE WARNING '%: %', statement, SQLERRM;
      END;
    END LOOP;
  END $$`;

/**
 * `log_id_add` returns the ids that were new. It inserts them in order, so that batches with the same ids cannot
 * deadlock, and tries without `ON CONFLICT` first, which is faster. `log_block_data_bytes` is volatile, so that it sees
 * the block that its own statement has written and compressed.
 */
const FUNCTIONS = `
  CREATE FUNCTION log_id_add(ids uuid[]) RETURNS uuid[] LANGUAGE plpgsql SET enable_seqscan = off AS $$
  BEGIN
    IF pg_relation_size('log_unconverted') > 0 THEN
      ids := ARRAY(SELECT unnest(ids) EXCEPT SELECT id FROM log_unconverted WHERE id = ANY (ids));
    END IF;
    BEGIN
      INSERT INTO log_id SELECT unnest(ids) ORDER BY 1;
    EXCEPTION WHEN unique_violation THEN
      WITH added AS (INSERT INTO log_id SELECT unnest(ids) ORDER BY 1 ON CONFLICT DO NOTHING RETURNING id)
      SELECT ARRAY(TABLE added) INTO ids;
    END;
    RETURN ids;
  END $$;
  CREATE FUNCTION log_block_data_bytes(bigint, date) RETURNS int LANGUAGE plpgsql VOLATILE SET enable_seqscan = off AS $$
  BEGIN
    RETURN ${ARRAYS.map((name) => `pg_column_size(${name})`).join(' + ')} FROM log_block_data WHERE block = $1 AND week = $2;
  END $$`;

/** A sequence holds the time of the last write, because setting it blocks no other writer. */
const NOTE_WRITE = `setval('log_view_written_unix_seconds', extract(epoch FROM now())::bigint)`;

/**
 * The function runs with its owner's rights, so that a grant on the view is enough, as it was on the table. It therefore
 * serves no other relation, and temporary tables come last in its search path.
 */
const insteadOf = (verb: string, body: string): string => `
  CREATE FUNCTION log_record_${verb}() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
  BEGIN
    IF TG_RELID <> 'log_record'::regclass THEN RAISE insufficient_privilege; END IF;
    ${body};
  END $$;
  DO $$ BEGIN
    EXECUTE format('ALTER FUNCTION log_record_${verb} SET search_path = %s, pg_temp',
      (SELECT string_agg(quote_ident(name), ', ') FROM unnest(current_schemas(false)) AS name));
  END $$;
  CREATE TRIGGER log_record_${verb} INSTEAD OF ${verb} ON log_record FOR EACH ROW EXECUTE FUNCTION log_record_${verb}()`;

const INSERTS = insteadOf(
  'insert',
  `PERFORM ${NOTE_WRITE};
    INSERT INTO log_id SELECT NEW.id WHERE NOT EXISTS (SELECT FROM log_unconverted WHERE id = NEW.id)
      ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN RETURN NULL; END IF;
    NEW.time := date_trunc('milliseconds', NEW.time);
    INSERT INTO log_recent (${columns('attributes')}) SELECT NEW.*;
    RETURN NEW`,
);

/**
 * Runs a statement on the row of `OLD` in `log_recent`. If the record is packed, its block is dissolved first, and packed
 * again later. A record that still exists is never skipped silently.
 */
const onRecentRow = (statement: string): string => `${statement};
    IF NOT FOUND THEN
      WITH holder AS (
        DELETE FROM log_block b
        WHERE newest >= OLD.time AND newest < OLD.time + interval '24 hours' AND oldest <= OLD.time
          AND service = OLD.service AND level = OLD.level
          AND (SELECT OLD.id = ANY (ids) FROM log_block_data d WHERE (d.block, d.week) = (b.block, b.week))
        RETURNING block, week, stored_at
      ), dissolved AS (
        DELETE FROM log_block_data d USING holder h WHERE (d.block, d.week) = (h.block, h.week)
        RETURNING d.*, h.stored_at
      )
      INSERT INTO log_recent (${columns('attributes')}, stored_at) SELECT ${UNPACKED}, stored_at FROM dissolved;
      ${statement};
    END IF;
    IF NOT FOUND THEN
      PERFORM FROM log_id WHERE id = OLD.id UNION ALL SELECT FROM log_unconverted WHERE id = OLD.id;
      IF NOT FOUND THEN RETURN NULL; END IF;
      RAISE serialization_failure USING MESSAGE = format('log record %s was changed or moved meanwhile', OLD.id),
        HINT = 'Run the statement again. A join must match each record only once.';
    END IF`;

const DELETES = insteadOf(
  'delete',
  `DELETE FROM log_unconverted WHERE id = OLD.id;
    IF FOUND THEN RETURN OLD; END IF;
    ${onRecentRow('DELETE FROM log_recent WHERE time = OLD.time AND id = OLD.id')};
    DELETE FROM log_id WHERE id = OLD.id;
    RETURN OLD`,
);

/** A view locks no rows. Without the comparison, an update could undo one that ran at the same time. */
const updateIn = (table: string): string => `UPDATE ${table} SET (${columns('attributes')}) = (SELECT NEW.*)
      WHERE time = OLD.time AND id = OLD.id AND ROW(${columns('attributes::jsonb')})::log_record = OLD`;

const UPDATES = insteadOf(
  'update',
  `IF NEW.id <> OLD.id THEN
      RAISE feature_not_supported USING MESSAGE = 'the id of a log record cannot be changed: insert a copy, and delete the record';
    END IF;
    IF NEW *= OLD THEN RETURN NEW; END IF;
    NEW.time := date_trunc('milliseconds', NEW.time);
    ${updateIn('log_unconverted')};
    IF FOUND THEN RETURN NEW; END IF;
    ${onRecentRow(updateIn('log_recent'))};
    RETURN NEW`,
);

/** Running consumers queue behind this lock. Behind a long reader the migration gives up, and is tried again. */
const LOCK = `DO $$ BEGIN
    SET LOCAL lock_timeout = '2s';
    LOCK TABLE log_record;
    SET LOCAL lock_timeout = DEFAULT;
  EXCEPTION WHEN lock_not_available THEN
    RAISE lock_not_available USING MESSAGE = 'the upgrade waits for a long transaction on log_record, such as pg_dump';
  END $$`;

export class LogBlocks1764000000000 implements MigrationInterface {
  readonly name = 'LogBlocks1764000000000';

  async up(runner: QueryRunner): Promise<void> {
    for (const statements of [
      TABLES,
      COMPRESSION,
      LOCK,
      VIEW,
      FUNCTIONS,
      INSERTS,
      DELETES,
      UPDATES,
      `SELECT ${NOTE_WRITE}`,
    ])
      await runner.query(statements);
  }

  down(): Promise<void> {
    return Promise.reject(new Error('format 2 cannot be undone: see docs/stored-data.md for the way back'));
  }
}
