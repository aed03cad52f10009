/** Finds a user, and a writable folder, for servers that refuse to run as root. */
import { existsSync, readFileSync } from 'node:fs';
import { chown, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface ServerUser {
  readonly uid: number;
  readonly gid: number;
}

/** Undefined if we are not root; null if there is no suitable user. */
export function unprivilegedUser(): ServerUser | null | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const users = existsSync('/etc/passwd') ? readFileSync('/etc/passwd', 'utf8').split('\n') : [];
  for (const name of ['postgres', 'nobody']) {
    const fields = users.find((line) => line.startsWith(`${name}:`))?.split(':');
    if (fields !== undefined) return { uid: Number(fields[2]), gid: Number(fields[3]) };
  }
  return null;
}

export async function folderOfServer(prefix: string, user: ServerUser | undefined): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), prefix));
  if (user !== undefined) await chown(folder, user.uid, user.gid);
  return folder;
}
