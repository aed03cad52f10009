/** Makes the tokens and the first user of a server, if it needs them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drawPassword, editUsers, hashPassword, withUser } from '@muster/accounts';
import { readAccessMode } from '@muster/config';
import { hasTokens, makeTokens, tokenFileOf } from '../../local-cluster/server-tokens.js';
import { chooseAccess, type FolderHistory, type ServerAccess } from './choose-access.js';
import type { ServerSettings } from './settings.js';

export const FIRST_USER = 'operator';

export interface PreparedAccess {
  readonly kind: ServerAccess;
  /** The token for services, if this start may print it. */
  readonly agentToken: string | null;
  /** Whether the password of the first user is still in its file. */
  readonly hasPassword: boolean;
}

/** The token is printed to a log only while it is being handed out, because logs are kept and passed on. */
export async function prepareAccess(
  settings: ServerSettings,
  secret: string,
  isTerminal: boolean,
): Promise<PreparedAccess> {
  const { home } = settings;
  const history = historyOf(settings);
  const kind = chooseAccess(settings, history);
  if (kind === 'given' || kind === 'local') return { kind, agentToken: null, hasPassword: false };
  if (!hasTokens(home)) makeTokens(home, secret);
  if (kind === 'own') await addFirstUser(settings);
  const agentFile = tokenFileOf(home, 'agent');
  const isShown = (isTerminal || history !== 'own-tokens' || kind === 'open') && existsSync(agentFile);
  const agentToken = isShown ? readFileSync(agentFile, 'utf8').trim() : null;
  return { kind, agentToken, hasPassword: existsSync(tokenFileOf(home, 'password')) };
}

function historyOf({ home, number }: ServerSettings): FolderHistory {
  const folder = join(home, `coordinator-${number}`);
  if (!existsSync(join(folder, 'raft.sqlite'))) return 'new';
  return hasTokens(home) && readAccessMode(join(folder, 'access')) === 'tokens' ? 'own-tokens' : 'no-own-tokens';
}

/** A team that has a file of users gets no further one. */
async function addFirstUser({ home, config: { accounts } }: ServerSettings): Promise<void> {
  const file = join(home, 'users');
  if (accounts.usersFile !== undefined || existsSync(file)) return;
  const password = drawPassword();
  const proof = await hashPassword(password);
  writeFileSync(tokenFileOf(home, 'password'), `${password}\n`, { mode: 0o600 });
  await editUsers(file, (text) => withUser(text, { name: FIRST_USER, role: 'operator', proof }));
}
