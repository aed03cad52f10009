/** New data folders are closed to other users of the machine, because they hold problems, sessions and log records. */
import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';

const OWNER = 0o700;
const OWNER_AND_GROUP = 0o2770;
const GROUP_WRITES = 0o020;

/** Throws file system errors. */
export function makePrivateFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: OWNER });
  closeEmptyFolder(path);
}

/**
 * Closes an empty folder of this user, and leaves any other as it is. A group that may write keeps its rights, because
 * OpenShift runs a container as an arbitrary user of that group.
 */
export function closeEmptyFolder(path: string): void {
  try {
    const { mode, uid } = statSync(path);
    if (uid === process.getuid?.() && readdirSync(path).length === 0)
      chmodSync(path, mode & ((mode & GROUP_WRITES) === 0 ? OWNER : OWNER_AND_GROUP));
  } catch {
    // The folder is missing, or its file system has no such rights.
  }
}
