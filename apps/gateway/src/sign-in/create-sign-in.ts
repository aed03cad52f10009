/** Puts sign-in together: stores, users, provider. Nothing is opened that is not used. */
import { join } from 'node:path';
import { Accounts, proxyList, Tries } from '@muster/accounts';
import { ConfigError, tokenSource } from '@muster/config';
import type { ServiceHost } from '@muster/service-host';
import { Sessions } from '@muster/sessions';
import { openStore, type SharedStore } from '@muster/shared-store';
import { anyOf, type Callers } from '../access/caller.js';
import type { GatewayConfig } from '../config.js';
import { Credentials } from './credentials.js';
import { People } from './people.js';
import { sessionCookieOf } from './proofs.js';
import type { Provider } from './provider.js';
import { SignIn } from './sign-in.js';
import { sessionStoreUrl } from './stores.js';
import { usersFileOf, UsersSource } from './users-source.js';

export interface GatewaySignIn {
  readonly signIn: SignIn;
  /** Identifies callers by token, API key or session. */
  readonly callers: Callers;
  readonly credentials: Credentials;
  readonly sessions: Sessions;
  readonly close: () => Promise<void>;
}

/** `tokens` identifies callers by token. Throws a `ConfigError` for invalid settings. */
export async function createSignIn(config: GatewayConfig, host: ServiceHost, tokens: Callers): Promise<GatewaySignIn> {
  const { logger, metrics } = host;
  const { node, cluster } = config;
  const proxies = proxiesOf(config.accounts.proxies);
  const users = new UsersSource(usersFileOf(config), logger);
  const store = await openStore({ url: sessionStoreUrl(config), namespace: `${cluster.name}-sessions` });
  const journal = await journalFor(store, node.dataDir);
  const sessions = new Sessions({
    store,
    idleMs: config.sessions.ttl * 1000,
    absoluteMs: config.sessions.absoluteMs,
    outageMs: config.sessions.outageMs,
    ...(journal === null ? {} : { journal }),
  });
  // An unavailable store must not stop the gateway: proxying does not depend on it.
  void sessions.start().catch((error: unknown) => logger.error({ err: error }, 'earlier sign-outs cannot be read'));
  const accounts = new Accounts({ users: () => users.users, tries: new Tries(store) });
  const people = new People({ sessions, accounts, cookie: sessionCookieOf(config) });
  const callers = anyOf([tokens, people]);
  const provider = await providerOf(config.oidc, logger);
  const signIn = new SignIn({
    people,
    accounts,
    provider,
    callers,
    proxies,
    hasUsers: () => users.users.length > 0,
    metrics,
    logger,
  });
  return {
    signIn,
    callers,
    sessions,
    credentials: new Credentials(people, tokenSource(config.access)),
    close: async () => {
      users.close();
      await sessions.close();
      await Promise.all([store.close(), journal?.close()]);
    },
  };
}

/** Only Redis needs a journal of sign-outs: a local file is available as long as the host is. */
const journalFor = async (store: SharedStore, dataDir: string): Promise<SharedStore | null> =>
  store.kind === 'redis' ? openStore({ url: `sqlite:${join(dataDir, 'sign-outs.db')}`, namespace: 'sign-outs' }) : null;

/** The OIDC client is imported only if a provider is configured. */
async function providerOf(settings: GatewayConfig['oidc'], logger: ServiceHost['logger']): Promise<Provider | null> {
  if (settings.issuer === undefined) return null;
  const { Provider: AtProvider } = await import('./provider.js');
  return new AtProvider(settings, settings.issuer, logger);
}

function proxiesOf(proxies: readonly string[]): ReturnType<typeof proxyList> {
  try {
    return proxyList(proxies);
  } catch (error) {
    throw new ConfigError([`accounts.proxies (MUSTER_ACCOUNTS_PROXIES): ${(error as Error).message}`]);
  }
}
