/**
 * Format 2: log records are kept in compressed blocks (`docs/operating/log-storage.md`).
 *
 * The table of format 1 is not touched here: `settleLayout` decides whether a view takes its place.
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

export class LogBlocks1764000000000 implements MigrationInterface {
  readonly name = 'LogBlocks1764000000000';

  async up(runner: QueryRunner): Promise<void> {
    for (const statements of [TABLES, COMPRESSION, FUNCTIONS]) await runner.query(statements);
  }

  down(): Promise<void> {
    return Promise.reject(new Error('format 2 cannot be undone: see docs/reference/stored-data.md for the way back'));
  }
}
