/** Frees the space of deleted rows where autovacuum comes too late, or does not run, as in the embedded database. */
import type { Database } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';

/** Shrinking a file can wait seconds for a lock, so only files above this size are shrunk. */
const SHRINK_FROM_BYTES = 128 * 2 ** 20;

/** VACUUM cannot run in a transaction. Behind a pooler it thus lacks our `search_path`, and needs the full name. */
const FACTS = `
  SELECT format('%s.%I', relnamespace::regnamespace, relname) AS name, pg_relation_size(oid) > ${SHRINK_FROM_BYTES} AS is_large
  FROM pg_class WHERE oid = $1::regclass`;

export async function vacuum(database: Database, table: string): Promise<void> {
  const found = await database.use((manager) =>
    queryRows<{ name: string; is_large: boolean }>(manager, FACTS, [table]),
  );
  for (const { name, is_large } of found)
    await database.use((manager) => manager.query(`VACUUM (SKIP_LOCKED, TRUNCATE ${is_large}) ${name}`), {
      transaction: 'none',
    });
}
