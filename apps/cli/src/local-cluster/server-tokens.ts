/** The tokens that `muster server` makes for itself, in the folder `tokens` of its data. */
import { createHmac } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROLES = ['agent', 'viewer', 'metrics', 'operator'] as const;
export type ServerRole = (typeof ROLES)[number];

export const tokenFileOf = (home: string, name: ServerRole | 'roles' | 'password'): string =>
  join(home, 'tokens', name);

export const hasTokens = (home: string): boolean => existsSync(tokenFileOf(home, 'roles'));

/**
 * Writes a file for each role, and the file of roles. The tokens are derived from the secret of the cluster, so that
 * all servers of one cluster make the same ones.
 */
export function makeTokens(home: string, secret: string): void {
  mkdirSync(join(home, 'tokens'), { recursive: true, mode: 0o700 });
  const lines = ROLES.map((role) => {
    const token = createHmac('sha256', secret).update(`muster: server token for ${role}`).digest('hex');
    writeFileSync(tokenFileOf(home, role), `${token}\n`, { mode: 0o600 });
    return `${role} ${token}\n`;
  });
  writeFileSync(tokenFileOf(home, 'roles'), lines.join(''), { mode: 0o600 });
}
