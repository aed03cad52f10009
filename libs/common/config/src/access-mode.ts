/**
 * How a service that keeps the members admits them, and how it did so when it last ran. A change of that mode can lock
 * out every member, so it must be asked for.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { makePrivateFolder } from './private-folder.js';

/** `local`: there are no credentials, and only programs of the same machine are served. */
export type AccessMode = 'tokens' | 'certificates' | 'open' | 'local';

export interface AccessModeSettings {
  readonly access: { readonly rolesFile?: string | undefined; readonly open?: boolean | undefined };
  readonly tls?: { readonly clientCerts?: string | undefined } | undefined;
}

/** Credentials take precedence over `access.open`, so that adding them always closes a service. */
export function accessModeOf({ access, tls }: AccessModeSettings): AccessMode {
  if (access.rolesFile !== undefined) return 'tokens';
  if (tls?.clientCerts === 'require') return 'certificates';
  return access.open === true ? 'open' : 'local';
}

/** Null if no mode is recorded. */
export function readAccessMode(file: string): string | null {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return null;
  }
}

/** Throws file system errors. */
export function writeAccessMode(file: string, mode: AccessMode): void {
  if (readAccessMode(file) === mode) return;
  makePrivateFolder(dirname(file));
  writeFileSync(file, `${mode}\n`);
}
