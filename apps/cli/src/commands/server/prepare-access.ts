/** Makes the tokens and the first user of a server, if it needs them, and keeps the tokens current while it runs. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drawPassword, editUsers, FIRST_USER, hashPassword, removeStalePassword, withUser } from '@muster/accounts';
import { clusterSecrets, readAccessMode, variableOf } from '@muster/config';
import { ClientTls, coordinatorAddresses, withPin } from '@muster/net';
import type { CliContext } from '../../context.js';
import { isNewFolder, markAsNew } from '../../local-cluster/folder-origin.js';
import { pinIn } from '../../local-cluster/server-authority.js';
import { hasTokens, tokenFileOf } from '../../local-cluster/server-tokens.js';
import { writeKeeperStatus } from '../../server-tokens/keeper-status.js';
import { askPeer, type PeerAnswer } from '../../server-tokens/token-exchange.js';
import { TokenKeeper } from '../../server-tokens/token-keeper.js';
import { TokenStore } from '../../server-tokens/token-store.js';
import { chooseAccess, type FolderHistory, type ServerAccess } from './choose-access.js';
import type { ServerSettings } from './settings.js';

export interface AccessFacts {
  readonly kind: ServerAccess;
  /** The token for services, with its pin; null if there is none, or if this start may not print it. */
  readonly agentToken: string | null;
  /** Whether the password of the first user is still in its file. */
  readonly hasPassword: boolean;
}

export interface PreparedAccess {
  readonly kind: ServerAccess;
  /** To be called once the server is ready, because one that joins others gets its tokens from them. */
  facts(): Promise<AccessFacts>;
  close(): Promise<void>;
}

export async function prepareAccess(
  context: Pick<CliContext, 'env' | 'terminal'>,
  settings: ServerSettings,
  secret: string,
): Promise<PreparedAccess> {
  const { home, config, number } = settings;
  const store = new TokenStore(home);
  const folder = join(home, `coordinator-${number}`);
  const lastMode = readAccessMode(join(folder, 'access'));
  const lastStart = existsSync(join(folder, 'raft.sqlite')) ? lastStartOf(lastMode, store) : 'none';
  if (lastStart === 'none') markAsNew(home);
  const kind = chooseAccess(settings, { lastStart, isNew: isNewFolder(home) });
  if (kind === 'given' || kind === 'local') {
    await writeKeeperStatus(home, { access: kind, servers: [] });
    const facts = { kind, agentToken: null, hasPassword: false };
    return { kind, facts: () => Promise.resolve(facts), close: () => Promise.resolve() };
  }
  const configured = clusterSecrets(config.cluster);
  const secrets = (): readonly string[] => (configured().length > 0 ? configured() : [secret]);
  const keeper = new TokenKeeper({
    store,
    access: kind,
    secrets,
    askServers: settings.isAlone ? null : serverAsker(settings, secrets),
    hasRunClosed: lastMode === 'tokens',
    onFault: (reason) => context.terminal.complain(`muster: the tokens cannot be kept current: ${reason}`),
  });
  await keeper.start();
  if (kind === 'own') await addFirstUser(settings);
  const facts = async (): Promise<AccessFacts> => {
    const { agent } = (await keeper.current()).handedOut;
    const agentToken = agent !== undefined && isReadByPerson(context) ? withPin(agent, pinIn(home)) : null;
    const hasPassword = config.accounts.usersFile === undefined && existsSync(tokenFileOf(home, 'password'));
    return { kind, agentToken, hasPassword };
  };
  return { kind, facts, close: () => keeper.stop() };
}

function lastStartOf(mode: string | null, store: TokenStore): FolderHistory['lastStart'] {
  if (mode === 'tokens' && (hasTokens(store.home) || store.hasLedger)) return 'own';
  return mode === 'local' ? 'local' : 'other';
}

/** Logs are kept and passed on, so they get no token. A container logs its terminal too; the image sets that variable. */
export const isReadByPerson = ({ env, terminal }: Pick<CliContext, 'env' | 'terminal'>): boolean =>
  terminal.columns !== null && variableOf(env, 'MUSTER_CLI_SERVER_HOST') === null;

function serverAsker({ config, home }: ServerSettings, secrets: () => readonly string[]): () => Promise<PeerAnswer[]> {
  const tls = new ClientTls(config.tls);
  // The ledger is sealed, so plain HTTP will do where an address says so.
  const pinned = new ClientTls({ ...config.tls, pin: pinIn(home) ?? undefined });
  return async () => {
    const urls = await coordinatorAddresses(config.cluster.coordinators);
    return Promise.all(urls.map((url) => askPeer(url, secrets(), (url.startsWith('https:') ? pinned : tls).connect())));
  };
}

/** A team that has a file of users gets no further one. */
async function addFirstUser({ home, config: { accounts } }: ServerSettings): Promise<void> {
  const file = join(home, 'users');
  if (accounts.usersFile !== undefined) return;
  if (existsSync(file)) return removeStalePassword(file);
  const password = drawPassword();
  const proof = await hashPassword(password);
  writeFileSync(tokenFileOf(home, 'password'), `${password}\n`, { mode: 0o600 });
  await editUsers(file, (text) => withUser(text, { name: FIRST_USER, role: 'operator', proof }));
}
