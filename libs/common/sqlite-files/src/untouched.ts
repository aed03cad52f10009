/**
 * Reads a SQLite file without changing it or its side files. Opening it under its own name would checkpoint the
 * write-ahead log, which only a release that supports its format may do.
 */
import { existsSync, linkSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';

/** Null if the file is in use or damaged, or the file system has no hard links. A normal open then gives the reason. */
export function untouched<T>(path: string, read: (database: DatabaseSync) => T): T | null {
  let folder = '';
  let database: DatabaseSync | null = null;
  try {
    // SQLite creates side files next to the path that it opens. They are deleted with this folder.
    folder = mkdtempSync(`${path}.look-`);
    const other = join(folder, 'store');
    for (const end of ['', '-wal']) if (existsSync(`${path}${end}`)) linkSync(`${path}${end}`, `${other}${end}`);
    database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(other, { readOnly: true });
    return read(database);
  } catch {
    return null;
  } finally {
    database?.close();
    if (folder !== '') rmSync(folder, { recursive: true, force: true });
  }
}
