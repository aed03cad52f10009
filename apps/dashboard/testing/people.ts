/** Sets up users for a gateway that requires a sign-in to read. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const MUSTER = fileURLToPath(new URL('../../cli/dist/main.js', import.meta.url));
export const TOKEN = 'token-of-this-gateway-alone';
export const PASSWORD = 'correct horse battery';

export interface Closed {
  /** For the gateway. */
  readonly env: Readonly<Record<string, string>>;
  remove(): void;
}

export function closedTo(people: Readonly<Record<string, 'viewer' | 'operator'>>): Closed {
  const folder = mkdtempSync(join(tmpdir(), 'muster-people-'));
  const users = join(folder, 'users');
  const tokens = join(folder, 'tokens');
  writeFileSync(tokens, `viewer,agent ${TOKEN}\n`, { mode: 0o600 });
  for (const [name, role] of Object.entries(people)) {
    const args = [MUSTER, 'user', 'add', name, '--role', role, '--file', users];
    const added = spawnSync(process.execPath, args, { input: `${PASSWORD}\n`, encoding: 'utf8' });
    if (added.status !== 0)
      throw new Error(`muster user add ended with ${added.status}: ${added.stdout}${added.stderr}`);
  }
  return {
    env: {
      MUSTER_ACCOUNTS_USERS_FILE: users,
      MUSTER_ACCESS_ROLES_FILE: tokens,
      MUSTER_ACCESS_TOKEN: TOKEN,
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
