/** Lets retention pass over rows that a foreign key of a user protects. One such row would fail every batch. */
import type { EntityManager } from 'typeorm';

/** Keys that cascade, or set null or a default, allow the deletion. A table that we may not read cannot be consulted. */
const CONDITIONS = `
  SELECT format('NOT EXISTS (SELECT FROM %s AS referring WHERE %s)', conrelid::regclass,
    string_agg(format('referring.%I = %I.%I', theirs.attname, $2::text, ours.attname), ' AND ')) AS condition
  FROM pg_constraint c, unnest(conkey, confkey) AS keys(their_number, our_number), pg_attribute theirs, pg_attribute ours
  WHERE contype = 'f' AND confrelid = $1::regclass AND confdeltype IN ('a', 'r') AND conparentid = 0
    AND (theirs.attrelid, theirs.attnum) = (conrelid, their_number) AND (ours.attrelid, ours.attnum) = (confrelid, our_number)
    AND has_table_privilege(conrelid, 'SELECT')
  GROUP BY c.oid, conrelid`;

/** An SQL condition that holds for the rows of `table` that no foreign key protects. */
export async function unreferenced(manager: EntityManager, table: string, alias = table): Promise<string> {
  const rows: { condition: string }[] = await manager.query(CONDITIONS, [table, alias]);
  return rows.map(({ condition }) => condition).join(' AND ') || 'true';
}
