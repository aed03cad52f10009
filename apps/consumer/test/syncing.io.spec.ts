/** The embedded database syncs its files. */
import { fstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { openEngine } from '../src/database/pglite/open-engine.js';
import { newEmbedded } from '../testing/databases.js';

test('a commit syncs the write-ahead log, a checkpoint the table, and a read nothing', async () => {
  const target = await newEmbedded();
  const folder = target.url.slice('pglite://'.length);
  const inodes: number[] = [];
  const engine = await openEngine(folder, { syncFile: (file) => void inodes.push(fstatSync(file).ino) });
  const inodesSyncedBy = async (sql: string): Promise<number[]> => {
    inodes.length = 0;
    await engine.pglite.exec(sql);
    return [...inodes];
  };
  const inodeOf = (...path: string[]): number => statSync(join(folder, ...path)).ino;
  try {
    await engine.pglite.exec('CREATE TABLE orders (id int)');
    const logs = readdirSync(join(folder, 'pg_wal')).map((name) => inodeOf('pg_wal', name));
    expect((await inodesSyncedBy('INSERT INTO orders VALUES (1)')).map((inode) => logs.includes(inode))).toEqual([
      true,
    ]);
    const { rows } = await engine.pglite.query<{ path: string }>(`SELECT pg_relation_filepath('orders') AS path`);
    expect(await inodesSyncedBy('CHECKPOINT')).toContain(inodeOf(rows[0]?.path ?? ''));
    expect(await inodesSyncedBy('SELECT 1')).toEqual([]);
  } finally {
    await engine.close();
    await target.drop();
  }
}, 150_000);
