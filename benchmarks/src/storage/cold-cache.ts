/**
 * Removes the log tables from the buffers of a running PostgreSQL, and from the page cache. Caches below the operating
 * system stay as they are. Needs Linux, GNU coreutils and the extension pg_prewarm.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { OwnPostgres } from '@muster/test-servers';

/**
 * A page survives at most five turns of the server's clock sweep, and filling the buffers once takes two turns. So the
 * ballast has more than three times as many pages as the buffers, with one row in each.
 */
const BALLAST = `CREATE EXTENSION IF NOT EXISTS pg_prewarm;
  CREATE UNLOGGED TABLE IF NOT EXISTS bench_ballast (filler text) WITH (fillfactor = 10, autovacuum_enabled = false);
  INSERT INTO bench_ballast SELECT repeat('x', 500)
  FROM generate_series(1, 3.5 * pg_size_bytes(current_setting('shared_buffers')) / 8192) WHERE NOT EXISTS (TABLE bench_ballast)`;

/** Objects of users have numbers from 16384. Beyond a gigabyte, a table continues in NAME.1 and so on. */
const DISPLACE = `
  SELECT current_setting('data_directory') || '/' || pg_relation_filepath(oid) || coalesce('.' || nullif(part, 0), '') AS path
  FROM pg_class, generate_series(0, (pg_relation_size(oid) - 1) >> 30) AS part
  WHERE oid >= 16384 AND relpersistence = 'p' AND pg_relation_size(oid) > 8192 AND (SELECT pg_prewarm('bench_ballast')) > 0`;

/** Only pages that are on disk can be evicted. */
const EVICT = `sync --data "$@" && printf 'if=%s\\0' "$@" | xargs -0 -n1 -P2 dd iflag=nocache count=0 status=none`;

export async function prepareEviction(postgres: OwnPostgres): Promise<void> {
  await postgres.ask(BALLAST);
  await postgres.ask('CHECKPOINT');
}

export async function evictLogs(postgres: OwnPostgres): Promise<void> {
  const files = await postgres.ask<{ path: string }>(DISPLACE);
  await promisify(execFile)('sh', ['-c', EVICT, 'sh', ...files.map(({ path }) => path)]);
}
