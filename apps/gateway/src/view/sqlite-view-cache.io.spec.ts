import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { memberOf, statusOf } from '../../testing/members.js';
import { viewCacheContract } from '../../testing/view-cache-contract.js';
import { silentLogger } from '../../testing/silent-logger.js';
import { SqliteViewCache } from './sqlite-view-cache.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-view-'));
const file = join(folder, 'below', 'view.db');
afterAll(() => rmSync(folder, { recursive: true }));

/** Opens the file directly, as another gateway would. */
function onFile<T>(work: (database: DatabaseSync) => T): T {
  const database = new DatabaseSync(file);
  try {
    return work(database);
  } finally {
    database.close();
  }
}

viewCacheContract('SQLite', () => ({
  open: async (cluster, logger = silentLogger) => new SqliteViewCache(file, cluster, logger),
  read: async (cluster) =>
    onFile((database) => String(database.prepare('select body from view where cluster = ?').get(cluster)?.['body'])),
  write: async (cluster, body) =>
    void onFile((database) => database.prepare('update view set body = ? where cluster = ?').run(body, cluster)),
}));

test('a damaged file is an error of each use, and forgotten once the file is gone', async () => {
  const damaged = join(folder, 'damaged.db');
  writeFileSync(damaged, 'no database at all, whatever its name says');
  const cache = new SqliteViewCache(damaged, 'muster', silentLogger);
  const view = {
    v: 1,
    asOfUnixMs: 1,
    status: statusOf(memberOf('a', { reasonFacts: { kind: 'text', text: 'for a test' } })),
  } as const;
  await expect(cache.load()).rejects.toThrow('not a database');
  await expect(cache.save(view)).rejects.toThrow('not a database');
  rmSync(damaged);
  await cache.save(view);
  expect(await cache.load()).toEqual(view);
  await cache.close();
});

test('a power cut may cost the last view and not the file: the log is synced before it is copied', async () => {
  const cache = new SqliteViewCache(join(folder, 'synced.db'), 'muster', silentLogger);
  await cache.load();
  const database = Reflect.get(cache, 'database') as DatabaseSync;
  // 1 is NORMAL, which keeps a file whole in WAL mode; with 0 it may be damaged.
  expect(database.prepare('pragma synchronous').get()).toEqual({ synchronous: 1 });
  await cache.close();
});
