/**
 * Indexes and functions that find log records by service and time, or by id, without reading all blocks.
 *
 * The format stays 2. `id_terms` is null in the blocks of earlier releases, which also lack the terms of attributes and
 * sources. Such blocks are read by every search until they are indexed again, so those releases may go on writing.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { SHARED_TERMS } from '../../terms/field-terms.js';
import { lockBriefly } from '../layout/lock.js';

/** `fastupdate` is off, because every lookup of an id would have to read GIN's list of pending entries. */
const INDEXES = `
  ALTER TABLE log_block ADD COLUMN id_terms int[], ALTER id_terms SET STATISTICS 0;
  CREATE INDEX log_block_ids ON log_block USING gin (id_terms) WITH (fastupdate = off) WHERE id_terms IS NOT NULL;
  CREATE INDEX log_block_unindexed ON log_block (newest) WHERE id_terms IS NULL;
  CREATE INDEX log_block_service ON log_block (service, newest, oldest);
  CREATE INDEX log_recent_service ON log_recent (service, time);
  CREATE INDEX log_recent_id ON log_recent (id)`;

const ROW = `CREATE TYPE log_row AS (id uuid, time timestamptz, level text, service text, source text, producer_id text,
  message text, attributes jsonb, topic text, topic_generation int, topic_partition int, topic_offset bigint)`;
const COLUMNS = `id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset`;

/** Reads the block that the variable `listed` names into `packed`. */
const READ_BLOCK = 'SELECT * INTO packed FROM log_block_data WHERE block = listed.block AND week = listed.week';
const UNPACKED = `SELECT ${COLUMNS} FROM (
    SELECT *, packed.level, packed.service, packed.topic, packed.topic_generation
    FROM unnest(packed.ids, packed.times, packed.sources, packed.producer_ids, packed.messages, packed.attributes,
      packed.topic_partitions, packed.topic_offsets) AS records(id, time, source, producer_id, message, attributes, topic_partition, topic_offset)
  ) AS unpacked`;

/**
 * A function that reads the tables with its owner's rights, for callers who may read the view. Being stable, it reads
 * them all in one snapshot, while packing moves records between them. `log_recent` has no statistics, so the planner
 * would rather sort all its rows than follow an index.
 */
const reader = (signature: string, variables: string, body: string): string => `
  CREATE FUNCTION ${signature} RETURNS SETOF log_row LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET enable_seqscan = off SET enable_sort = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
  DECLARE listed record; packed record; ${variables}
  BEGIN
    IF NOT has_table_privilege(coalesce(nullif(current_setting('role'), 'none'), session_user), 'log_record', 'SELECT') THEN
      RAISE insufficient_privilege USING MESSAGE = 'permission denied for view log_record';
    END IF;
    ${body};
  END $$`;

/** While the table of format 1 is kept, the caller reads it, under its policies. */
const entry = (signature: string, fromTable: string, fromBlocks: string): string => `
  CREATE FUNCTION ${signature} RETURNS SETOF log_row LANGUAGE plpgsql STABLE AS $$
  #variable_conflict use_column
  BEGIN
    IF to_regclass('log_unconverted') IS NULL THEN RETURN QUERY ${fromTable};
    ELSE RETURN QUERY ${fromBlocks};
    END IF;
  END $$`;

const NEWEST = 'ORDER BY time DESC, id DESC LIMIT $4';

/** A block does not cross midnight, which bounds the scan of the index. */
const openSources = (ofService: string): string => `
  OPEN unpacked_rows FOR
    SELECT * FROM (
      (SELECT ${COLUMNS} FROM log_recent WHERE ${ofService} AND time >= $2 AND time < $3 ${NEWEST}) UNION ALL
      (SELECT ${COLUMNS} FROM log_unconverted WHERE ${ofService} AND time >= $2 AND time < $3 ${NEWEST})) AS unpacked;
  OPEN blocks FOR SELECT block, week, newest FROM log_block
    WHERE ${ofService} AND newest >= $2 AND oldest < $3 AND newest <= date_trunc('day', $3, 'UTC') + interval '24 hours'
    ORDER BY newest DESC`;

/** Returns at least the newest $4 records, unordered. `latest` holds their times, and tells when older blocks are needless. */
const CANDIDATES = reader(
  'log_record_candidates(text, timestamptz, timestamptz, int)',
  `unpacked_rows refcursor; blocks refcursor; one log_row; latest timestamptz[] := '{}'; cutoff timestamptz := $2;`,
  `IF $1 IS NULL THEN ${openSources('true')}; ELSE ${openSources('service = $1')}; END IF;
    LOOP
      FETCH unpacked_rows INTO one;
      EXIT WHEN NOT FOUND;
      RETURN NEXT one;
      latest := array_append(latest, one.time);
    END LOOP;
    LOOP
      IF cardinality(latest) >= $4 THEN
        latest := ARRAY(SELECT unnest(latest) ORDER BY 1 DESC LIMIT $4);
        cutoff := coalesce(latest[$4], 'infinity');
      END IF;
      FETCH blocks INTO listed;
      EXIT WHEN NOT FOUND OR listed.newest < cutoff;
      ${READ_BLOCK};
      RETURN QUERY ${UNPACKED} WHERE time >= cutoff AND time < $3;
      IF $4 IS NOT NULL THEN
        latest := latest || ARRAY(SELECT time FROM unnest(packed.times) AS time WHERE time >= cutoff AND time < $3);
      END IF;
    END LOOP;
    CLOSE unpacked_rows;
    CLOSE blocks`,
);

const [SINCE, UNTIL] = [`coalesce($2, '-infinity')`, `coalesce($3, 'infinity')`];
const RECORDS = entry(
  'log_records(service text DEFAULT NULL, since timestamptz DEFAULT NULL, until timestamptz DEFAULT NULL, max_rows int DEFAULT NULL)',
  `SELECT ${COLUMNS} FROM log_record WHERE ($1 IS NULL OR service = $1) AND time >= ${SINCE} AND time < ${UNTIL} ${NEWEST}`,
  `SELECT * FROM log_record_candidates($1, ${SINCE}, ${UNTIL}, $4) ${NEWEST}`,
);

/** As `idTerm`. */
const ID_TERM = `((${[1, 9, 17, 25].map((at) => `('x' || substr(replace($1::text, '-', ''), ${at}, 8))::bit(32)`).join(' # ')})::bigint % ${SHARED_TERMS})::int`;

const findIn = (blocks: string): string => `
    FOR listed IN SELECT block, week FROM log_block WHERE ${blocks} LOOP
      ${READ_BLOCK};
      CONTINUE WHEN $1 <> ALL (packed.ids);
      RETURN QUERY ${UNPACKED} WHERE id = $1;
      RETURN;
    END LOOP`;

const FIND = reader(
  'log_record_find(uuid)',
  '',
  `RETURN QUERY SELECT ${COLUMNS} FROM log_recent WHERE id = $1 UNION ALL SELECT ${COLUMNS} FROM log_unconverted WHERE id = $1;
    IF FOUND OR $1 IS NULL THEN RETURN; END IF;
    ${findIn(`id_terms OPERATOR(pg_catalog.@>) ARRAY[${ID_TERM}]`)};
    ${findIn('id_terms IS NULL AND EXISTS (SELECT FROM log_id WHERE id = $1)')}`,
);

const BY_ID = entry(
  'log_record_by_id(id uuid)',
  `SELECT ${COLUMNS} FROM log_record WHERE id = $1`,
  'SELECT * FROM log_record_find($1)',
);

/** Temporary tables come last, so that a caller cannot put its own in the place of ours. */
const SEARCH_PATHS = `DO $$
  DECLARE name text;
  BEGIN
    FOREACH name IN ARRAY ARRAY['log_record_candidates(text, timestamptz, timestamptz, int)', 'log_record_find(uuid)',
      'log_records(text, timestamptz, timestamptz, int)', 'log_record_by_id(uuid)'] LOOP
      EXECUTE format('ALTER FUNCTION %s SET search_path = %I, pg_temp', name, current_schema());
    END LOOP;
  END $$`;

export class LogLookups1767100000000 implements MigrationInterface {
  readonly name = 'LogLookups1767100000000';

  async up(runner: QueryRunner): Promise<void> {
    const lock = lockBriefly('log_recent, log_block');
    for (const statements of [lock, INDEXES, ROW, CANDIDATES, RECORDS, FIND, BY_ID, SEARCH_PATHS])
      await runner.query(statements);
  }

  down(): Promise<void> {
    return Promise.reject(new Error('earlier releases work with these additions: see docs/reference/stored-data.md'));
  }
}
