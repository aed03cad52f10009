/** Composition root of the gateway: the only place where view, fleet, proxy and agent meet. */
import { Agent, AgentModule } from '@muster/agent';
import type { ServiceHost } from '@muster/service-host';
import { Sessions } from '@muster/sessions';
import { type DynamicModule, Module } from '@nestjs/common';
import type { Callers } from './access/caller.js';
import type { GatewayConfig } from './config.js';
import type { Discovery } from './discovery/discovery.js';
import { FLEET } from './fleet/fleet.js';
import { FleetController } from './fleet/fleet.controller.js';
import { HealthChecks } from './fleet/health-checks.js';
import { GatewayLifecycle } from './gateway-lifecycle.js';
import { HistoryController } from './history/history.controller.js';
import type { MembershipSource } from './membership-source.js';
import { Proxy } from './proxy/proxy.js';
import { proxySettings } from './proxy/proxy-settings.js';
import type { ReachabilityWatch } from './reachability/reachability-watch.js';
import { builtInRoutes } from './routes/route.js';
import { RouteSource } from './routes/route-source.js';
import type { GatewaySignIn } from './sign-in/create-sign-in.js';
import { Credentials } from './sign-in/credentials.js';
import { ClusterController } from './status/cluster.controller.js';
import { RoutesController } from './status/routes.controller.js';
import { WatchRelay } from './status/watch-relay.js';
import { ProxyThreads } from './threads/proxy-threads.js';
import { CONSISTENT_READS } from './view/consistent-reads.js';
import { MEMBERSHIP_VIEW, type MembershipView } from './view/membership-view.js';
import { paced } from './view/paced.js';

export interface GatewayParts {
  readonly config: GatewayConfig;
  readonly host: ServiceHost;
  readonly source: MembershipSource;
  readonly checks: HealthChecks;
  readonly proxy: Proxy;
  readonly threads: ProxyThreads;
  readonly reachability: ReachabilityWatch;
  readonly discovery: Discovery;
  readonly signIn: Pick<GatewaySignIn, 'credentials' | 'sessions'>;
}

@Module({})
export class GatewayModule {
  static forRoot({
    config,
    host,
    source,
    checks,
    proxy,
    threads,
    reachability,
    signIn,
    discovery,
  }: GatewayParts): DynamicModule {
    const { metrics, health } = host;
    const { view, reads } = source;
    const { credentials, sessions } = signIn;
    return {
      module: GatewayModule,
      imports: [...source.imports, AgentModule.forRoot(source.agent)],
      controllers: [ClusterController, RoutesController, FleetController, HistoryController, ...source.controllers],
      providers: [
        ...source.providers,
        { provide: MEMBERSHIP_VIEW, useValue: view },
        { provide: CONSISTENT_READS, useValue: reads },
        { provide: FLEET, useValue: source.fleet },
        { provide: HealthChecks, useValue: checks },
        {
          provide: WatchRelay,
          useFactory: () => new WatchRelay({ view, watchersMax: config.gateway.watchersMax, metrics }),
        },
        { provide: Credentials, useValue: credentials },
        { provide: Sessions, useValue: sessions },
        { provide: Proxy, useValue: proxy },
        { provide: ProxyThreads, useValue: threads },
        {
          provide: GatewayLifecycle,
          useFactory: (agent: Agent) =>
            new GatewayLifecycle({ view, proxy, threads, reads, checks, reachability, discovery, health, agent }),
          inject: [Agent],
        },
      ],
    };
  }
}

export const createRoutes = (
  { gateway, access }: Pick<GatewayConfig, 'gateway' | 'access'>,
  { metrics, logger }: Pick<ServiceHost, 'metrics' | 'logger'>,
): RouteSource => new RouteSource({ path: gateway.routesFile, builtIn: builtInRoutes(access), metrics, logger });

export function createProxy(
  { config, host, reachability, threads }: Pick<GatewayParts, 'config' | 'host' | 'reachability' | 'threads'>,
  view: MembershipView,
  { callers, routes }: { readonly callers: Callers; readonly routes: RouteSource },
): Proxy {
  const proxy = new Proxy({
    routes,
    callers,
    ...proxySettings(config),
    shared: threads.shared,
    viewAgeMs: () => view.ageMs(),
    onReachability: reachability.onReachability,
    metrics: host.metrics,
    logger: host.logger,
  });
  view.subscribe(
    paced((members, brakes) => {
      proxy.update(members, brakes);
      reachability.update(members);
    }),
  );
  return proxy;
}
