/**
 * Reads a SQLite file without changing it or its companion files. Opening it under its own name would apply its
 * write-ahead log, which must be left to a release that knows the format.
 */
import { existsSync, linkSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

/** Null if the file is in use or damaged, or hard links are unsupported. A normal open then reports any error. */
export function untouched<T>(path: string, read: (database: DatabaseSync) => T): T | null {
  let folder = '';
  let database: DatabaseSync | null = null;
  try {
    // SQLite creates companion files beside the path; they are deleted with this folder.
    folder = mkdtempSync(`${path}.look-`);
    const other = join(folder, 'store');
    for (const end of ['', '-wal']) if (existsSync(`${path}${end}`)) linkSync(`${path}${end}`, `${other}${end}`);
    database = new DatabaseSync(other, { readOnly: true });
    return read(database);
  } catch {
    return null;
  } finally {
    database?.close();
    if (folder !== '') rmSync(folder, { recursive: true, force: true });
  }
}
