/** Chooses SQLite's journal mode for a folder. Refuses file systems without reliable locks. */
import { readFileSync, realpathSync } from 'node:fs';
import { refused } from '../store-error.js';
import { lockingOf, SHARED_FILE_SYSTEMS } from './locking.js';
import { mountOf } from './mounts.js';

/** WAL needs shared memory, so all processes must be on one host. */
export function journalFor(folder: string): 'wal' | 'delete' {
  const mount = mountOf(realpathSync(folder), mountinfo());
  if (mount === undefined) return 'wal';
  const locking = lockingOf(mount);
  if (locking.kind === 'none')
    throw refused(
      `${folder} cannot hold shared data: ${locking.reason}. Use a local disk, a shared one of ${SHARED_FILE_SYSTEMS}, or Redis`,
    );
  return locking.kind === 'local' ? 'wal' : 'delete';
}

/** Only Linux has this file; elsewhere a folder counts as local. */
function mountinfo(): string {
  try {
    return readFileSync('/proc/self/mountinfo', 'utf8');
  } catch {
    return '';
  }
}
