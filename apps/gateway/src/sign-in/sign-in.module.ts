/** Sign-in: users, sessions and the OpenID Connect provider. Nothing is opened that is not used. */
import { join } from 'node:path';
import { Accounts, proxyList, Tries } from '@muster/accounts';
import { ConfigError, tokenSource } from '@muster/config';
import { Access, isLoopback, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Sessions } from '@muster/sessions';
import { openStore, type SharedStore } from '@muster/shared-store';
import { Inject, Module, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { AccessModule } from '../access/access.module.js';
import { anyOf, type Callers, CALLERS } from '../access/caller.js';
import { TokenCallers } from '../access/token-callers.js';
import type { GatewayConfig } from '../config.js';
import { leadBrowsersToSignIn, takeForms } from './browsers.js';
import { Credentials } from './credentials.js';
import { People } from './people.js';
import { sessionCookieOf } from './credential-reader.js';
import type { Provider } from './provider.js';
import { SignIn } from './sign-in.js';
import { SignInController } from './sign-in.controller.js';
import { sessionStoreUrl } from './stores.js';
import { usersFileOf, UsersSource } from './users-source.js';

interface Stores {
  readonly sessions: SharedStore;
  readonly journal: SharedStore | null;
}
const STORES = Symbol('STORES');

@Module({
  imports: [AccessModule],
  controllers: [SignInController],
  providers: [
    { provide: STORES, inject: [SERVICE_CONFIG], useFactory: openStores },
    { provide: Sessions, inject: [SERVICE_CONFIG, SERVICE_HOST, STORES], useFactory: startSessions },
    {
      provide: UsersSource,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (config: GatewayConfig, { logger }: ServiceHost) => new UsersSource(usersFileOf(config), logger),
    },
    {
      provide: Accounts,
      inject: [UsersSource, STORES],
      useFactory: (users: UsersSource, stores: Stores) =>
        new Accounts({ users: () => users.users, tries: new Tries(stores.sessions) }),
    },
    {
      provide: People,
      inject: [SERVICE_CONFIG, Sessions, Accounts],
      useFactory: (config: GatewayConfig, sessions: Sessions, accounts: Accounts) =>
        new People({ sessions, accounts, cookie: sessionCookieOf(config) }),
    },
    {
      provide: CALLERS,
      inject: [SERVICE_CONFIG, Access, People],
      useFactory: ({ http }: GatewayConfig, access: Access, people: People) =>
        anyOf([new TokenCallers({ access, isLocal: isLoopback(http.host) }), people]),
    },
    {
      provide: Credentials,
      inject: [SERVICE_CONFIG, People, Access],
      useFactory: (config: GatewayConfig, people: People, access: Access) =>
        new Credentials(people, access, tokenSource(config.access)),
    },
    {
      provide: SignIn,
      inject: [SERVICE_CONFIG, SERVICE_HOST, People, Accounts, CALLERS, UsersSource],
      useFactory: async (
        config: GatewayConfig,
        { metrics, logger }: ServiceHost,
        people: People,
        accounts: Accounts,
        callers: Callers,
        users: UsersSource,
      ) =>
        new SignIn({
          people,
          accounts,
          callers,
          proxies: proxiesOf(config.accounts.proxies),
          provider: await providerOf(config.oidc, logger),
          hasUsers: () => users.users.length > 0,
          changeProof: (user, proof) => users.changeProof(user, proof),
          metrics,
          logger,
        }),
    },
  ],
  exports: [SignIn, People, Sessions, Credentials, CALLERS],
})
export class SignInModule implements OnModuleInit, OnApplicationShutdown {
  constructor(
    private readonly http: HttpAdapterHost<FastifyAdapter>,
    private readonly users: UsersSource,
    private readonly sessions: Sessions,
    @Inject(STORES) private readonly stores: Stores,
  ) {}

  onModuleInit(): void {
    takeForms(this.http.httpAdapter);
    leadBrowsersToSignIn(this.http.httpAdapter);
  }

  async onApplicationShutdown(): Promise<void> {
    this.users.close();
    await this.sessions.close();
    await Promise.all([this.stores.sessions.close(), this.stores.journal?.close()]);
  }
}

async function openStores(config: GatewayConfig): Promise<Stores> {
  const sessions = await openStore({ url: sessionStoreUrl(config), namespace: `${config.cluster.name}-sessions` });
  return { sessions, journal: await journalFor(sessions, config.node.dataDir) };
}

function startSessions(config: GatewayConfig, { logger }: ServiceHost, { sessions: store, journal }: Stores): Sessions {
  const { ttl, absoluteMs, outageMs } = config.sessions;
  const sessions = new Sessions({ store, idleMs: ttl * 1000, absoluteMs, outageMs, ...(journal && { journal }) });
  // An unavailable store must not stop the gateway: proxying does not depend on it.
  void sessions.start().catch((error: unknown) => logger.error({ err: error }, 'earlier sign-outs cannot be read'));
  return sessions;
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
