/** The user that `muster server` adds at its first start, whose password it leaves in a file until that is changed. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { textOf } from './edit-users.js';
import { isPassword } from './passwords.js';
import { readUsers } from './users-file.js';

export const FIRST_USER = 'operator';

/**
 * Removes that file if its password no longer signs the first user in, so that nobody is sent to it. Other folders
 * than a server's are left alone.
 */
export async function removeStalePassword(usersFile: string): Promise<void> {
  const file = join(dirname(usersFile), 'tokens', 'password');
  if (basename(usersFile) !== 'users' || !existsSync(join(dirname(usersFile), 'server.lock'))) return;
  const password = (await textOf(file)).trim();
  const read = readUsers(await textOf(usersFile));
  if (password === '' || read.kind !== 'users') return;
  const user = read.users.find(({ name }) => name === FIRST_USER);
  if (user === undefined || !(await isPassword(user.proof, password))) await rm(file, { force: true });
}
