/**
 * The secret that the coordinators of a local cluster share. It is created with the cluster and kept in its folder,
 * readable only by the owner. `muster raft` needs it to change the group.
 */
import { randomBytes } from 'node:crypto';
import { linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { savedText } from '@muster/base';

const FILE_NAME = 'secret';
const SECRET_BYTES = 32;
/** The shortest secret that coordinators accept. Characters. */
const LENGTH_MIN = 16;

export const secretFileOf = (home: string): string => join(home, FILE_NAME);

/** Null if the file is unreadable or the secret is too short. */
export function readSecret(home: string): string | null {
  try {
    const secret = savedText(readFileSync(secretFileOf(home))).trim();
    return secret.length < LENGTH_MIN ? null : secret;
  } catch {
    return null;
  }
}

/** Returns the secret of the cluster in this folder, creating it if needed. Throws file system errors. */
export function secretOf(home: string): string {
  const known = readSecret(home);
  if (known !== null) return known;
  mkdirSync(home, { recursive: true, mode: 0o700 });
  const file = secretFileOf(home);
  const made = `${file}.${process.pid}`;
  rmSync(file, { force: true });
  writeFileSync(made, `${randomBytes(SECRET_BYTES).toString('hex')}\n`, { mode: 0o600 });
  try {
    // A hard link is atomic, and does not overwrite a secret that another process has just created.
    linkSync(made, file);
  } catch (error) {
    if (readSecret(home) === null) throw error;
  } finally {
    rmSync(made, { force: true });
  }
  return readSecret(home) ?? '';
}
