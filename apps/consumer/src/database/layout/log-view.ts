/**
 * The SQL that puts the view `log_record` in the place of the table of format 1. Pure.
 *
 * No row is copied. The table is renamed, and converted in the background. Consumers of format 1 and the SQL of users
 * go on reading and writing through the view.
 */

const columns = (attributes: string): string =>
  `id, time, level, service, source, producer_id, message, ${attributes}, topic, topic_generation, topic_partition, topic_offset`;
const UNPACKED = `unnest(ids) AS id, unnest(times) AS time, level, service, unnest(sources) AS source,
  unnest(producer_ids) AS producer_id, unnest(messages) AS message, unnest(attributes) AS attributes, topic,
  topic_generation, unnest(topic_partitions) AS topic_partition, unnest(topic_offsets) AS topic_offset`;

/** The role in a row of `aclexplode`, as SQL names it. */
export const GRANTEE_NAME = `CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END`;
const GRANTEE = `${GRANTEE_NAME}
  || CASE WHEN is_grantable THEN ' WITH GRANT OPTION' ELSE '' END`;

/** Selects the statements that give the view the column grants of a table, which `table` names in SQL. */
export const columnGrantsOf = (table: string): string => `
  SELECT format('GRANT %s (%I) ON log_record TO %s', privilege_type, attname, ${GRANTEE})
  FROM pg_attribute, aclexplode(attacl) WHERE attrelid = ${table}
    AND attname IN (SELECT attname FROM pg_attribute WHERE attrelid = 'log_record'::regclass AND attnum > 0 AND NOT attisdropped)`;

/** Comments (that of the table holds the retention), grants and dependent views would follow the renamed table. */
const VIEW = `DO $$
  DECLARE
    former oid := 'log_record'::regclass;
    moves text[] := ARRAY(
      SELECT format('COMMENT ON VIEW log_record IS %L', obj_description(former, 'pg_class'))
      UNION
      SELECT format('COMMENT ON COLUMN log_record.%I IS %L', attname, col_description(former, attnum))
      FROM pg_attribute WHERE attrelid = former AND col_description(former, attnum) IS NOT NULL
      UNION
      SELECT format('GRANT %s ON log_record TO %s', privilege_type, ${GRANTEE})
      FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner))) WHERE oid = former
      UNION ${columnGrantsOf('former')}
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
    FOREACH statement IN ARRAY moves LOOP EXECUTE statement; END LOOP;
  END $$`;

/** A sequence holds the time of the last write, because setting it blocks no other writer. */
const NOTE_WRITE = `setval('log_view_written_unix_seconds', extract(epoch FROM now())::bigint)`;

/**
 * The function runs with its owner's rights, so that a grant on the view is enough, as it was on the table. It therefore
 * serves no other relation, and temporary tables come last in its search path.
 */
const insteadOf = (verb: string, body: string): string => `
  CREATE OR REPLACE FUNCTION log_record_${verb}() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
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

export const VIEW_STATEMENTS: readonly string[] = [VIEW, INSERTS, DELETES, UPDATES, `SELECT ${NOTE_WRITE}`];
