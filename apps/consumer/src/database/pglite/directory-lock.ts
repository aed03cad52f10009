/** Makes one process the owner of a folder, and lets go when that process dies, however it dies. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { AppError } from '@muster/service-host';
import { FileLock } from '@muster/sqlite-files';

export interface DirectoryLock {
  release(): void;
}

export function lockDirectory(folder: string): DirectoryLock {
  mkdirSync(dirname(folder), { recursive: true });
  const ownerFile = `${folder}.owner`;
  const lock = new FileLock(`${folder}.lock`);
  if (!lock.take()) {
    lock.close();
    throw new AppError(
      'DATABASE_TAKEN',
      `${folder} is in use by ${ownerOf(ownerFile)}: an embedded database has one owner. Stop that process, give this one a node.dataDir of its own, or use a PostgreSQL server (database.url)`,
      { statusCode: 503 },
    );
  }
  writeFileSync(ownerFile, `process ${process.pid}`);
  return { release: () => lock.close() };
}

function ownerOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return 'another process';
  }
}
