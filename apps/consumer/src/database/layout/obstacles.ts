/** Finds what users have built on the log tables, and would lose or see misbehave when records move into blocks. */
import type { Query } from '../format.js';
import { GRANTEE_NAME } from './log-view.js';

const OWN_COLUMNS = `'{id,time,level,service,source,producer_id,message,attributes,topic,topic_generation,topic_partition,topic_offset}'`;
const OWN_INDEXES = `'{log_record_time,log_record_service_time,log_record_trouble_time,log_record_message_trigrams}'`;
const OWN_CONSTRAINTS = `'{log_record_pkey,log_record_topic_topic_generation_topic_partition_topic_off_key}'`;

/**
 * Everything that depends on table `t` or its row type counts, unless it is known to be harmless. So kinds of objects
 * that later versions of PostgreSQL add are respected too. `isHarmlessView` is a condition on the view `v`.
 */
const builtOn = (isHarmlessView: string): string => `
  SELECT CASE WHEN r.rulename = '_RETURN' THEN pg_describe_object('pg_class'::regclass, v.oid, 0)
    ELSE pg_describe_object(d.classid, d.objid, d.objsubid) END AS name
  FROM t JOIN pg_depend d ON d.refclassid = 'pg_class'::regclass AND d.refobjid = t.oid
    OR d.refclassid = 'pg_type'::regclass AND d.refobjid IN (t.reltype, (SELECT typarray FROM pg_type WHERE oid = t.reltype))
  LEFT JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid
  LEFT JOIN pg_class v ON v.oid = r.ev_class
  LEFT JOIN pg_class i ON d.classid = 'pg_class'::regclass AND i.oid = d.objid
  LEFT JOIN pg_constraint c ON d.classid = 'pg_constraint'::regclass AND c.oid = d.objid AND c.conrelid = t.oid
  WHERE d.deptype IN ('n', 'a') AND d.classid <> 'pg_statistic_ext'::regclass AND (
    r.rulename = '_RETURN' AND ${isHarmlessView} OR i.relname = ANY (${OWN_INDEXES})
      OR c.contype = 'n' OR c.conname = ANY (${OWN_CONSTRAINTS})) IS NOT TRUE
  UNION SELECT format('column %I', attname) FROM t JOIN pg_attribute ON attrelid = t.oid
  WHERE attnum > 0 AND NOT attisdropped AND attname <> ALL (${OWN_COLUMNS})
  UNION SELECT format('parent table %s', inhparent::regclass) FROM t JOIN pg_inherits ON inhrelid = t.oid
  UNION SELECT 'row-level security' FROM t WHERE relrowsecurity`;

/** Views are moved if the consumer's user may replace them. The new tables would get the default privileges. */
const ON_TABLE = `${builtOn(`v.relkind = 'v' AND pg_has_role(v.relowner, 'USAGE')`)}
  UNION SELECT format('owner %s', relowner::regrole) FROM t WHERE NOT pg_has_role(relowner, 'USAGE')
  UNION SELECT format('publication %I', pubname) FROM t, pg_publication p
    JOIN pg_publication_tables USING (pubname)
  WHERE tablename = t.relname AND to_regnamespace(quote_ident(schemaname)) = t.relnamespace
    AND NOT EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = t.oid)
  UNION SELECT format('default privileges of %s', ${GRANTEE_NAME})
  FROM t, pg_default_acl, aclexplode(defaclacl)
  WHERE defaclobjtype = 'r' AND pg_get_userbyid(defaclrole) = current_user AND defaclnamespace IN (0, t.relnamespace)
    AND NOT has_table_privilege(grantee, t.oid, privilege_type)`;

const SELECTS = { log_record: ON_TABLE, log_unconverted: builtOn(`v.oid = 'log_record'::regclass`) };

/**
 * Names the obstacles on the table of format 1. `table` is its current name, which changes when the view replaces it.
 */
export const obstaclesOn = (query: Query, table: keyof typeof SELECTS): Promise<string[]> =>
  namesOf(query, `WITH t AS (SELECT * FROM pg_class WHERE oid = '${table}'::regclass) ${SELECTS[table]}`);

const INNER = `('log_recent'::regclass, 'log_block'::regclass, 'log_block_data'::regclass)`;
const ON_INNER = `
  SELECT pg_describe_object(tableoid, oid, 0) AS name FROM pg_trigger WHERE tgrelid IN ${INNER} AND NOT tgisinternal
  UNION SELECT pg_describe_object(tableoid, oid, 0) FROM pg_rewrite WHERE ev_class IN ${INNER}
  UNION SELECT pg_describe_object(tableoid, oid, 0) FROM pg_policy WHERE polrelid IN ${INNER}`;

/** Names triggers, rules and policies on the tables between which packing moves records. */
export const obstaclesToPacking = (query: Query): Promise<string[]> => namesOf(query, ON_INNER);

/** Roles other than the owner that may read the view. */
export const readersOfView = (query: Query): Promise<string[]> =>
  namesOf(
    query,
    `SELECT DISTINCT ${GRANTEE_NAME} AS name
    FROM pg_class, aclexplode(relacl) WHERE oid = 'log_record'::regclass AND privilege_type = 'SELECT' AND grantee <> relowner`,
  );

const namesOf = async (query: Query, sql: string): Promise<string[]> =>
  (await query(sql)).map((row) => String(row['name'])).toSorted();
