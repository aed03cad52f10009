/** The reverse proxy: its routes, its threads, and its reports to the cluster about the members that it calls. */
import { SERVICE_CONFIG, SERVICE_ENV, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { CALLERS, type Callers } from '../access/caller.js';
import type { GatewayConfig } from '../config.js';
import { MembershipModule } from '../membership/membership.module.js';
import { Proxy } from '../proxy/proxy.js';
import { proxySettings } from '../proxy/proxy-settings.js';
import { ReachabilityWatch } from '../reachability/reachability-watch.js';
import { builtInRoutes } from '../routes/route.js';
import { RouteSource } from '../routes/route-source.js';
import { People } from '../sign-in/people.js';
import { SignInModule } from '../sign-in/sign-in.module.js';
import { ProxyThreads, type ProxyThreadsOptions } from '../threads/proxy-threads.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';
import { DataPath } from './data-path.js';
import { RoutesController } from './routes.controller.js';

const PARTS = [SERVICE_CONFIG, SERVICE_HOST, MEMBERSHIP_VIEW, RouteSource, ReachabilityWatch];

@Module({
  imports: [MembershipModule, SignInModule],
  controllers: [RoutesController],
  exports: [Proxy, ProxyThreads],
  providers: [
    DataPath,
    {
      provide: RouteSource,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: ({ gateway, access }: GatewayConfig, { metrics, logger }: ServiceHost) =>
        new RouteSource({ path: gateway.routesFile, builtIn: builtInRoutes(access), metrics, logger }),
    },
    {
      provide: ReachabilityWatch,
      inject: [SERVICE_CONFIG],
      useFactory: ({ gateway }: GatewayConfig) => new ReachabilityWatch(gateway),
    },
    {
      provide: ProxyThreads,
      inject: [...PARTS, People, SERVICE_ENV],
      useFactory: (
        config: GatewayConfig,
        host: ServiceHost,
        view: MembershipView,
        routes: RouteSource,
        { onReachability }: ReachabilityWatch,
        people: People,
        env: ProxyThreadsOptions['env'],
      ) => new ProxyThreads({ config, env, host, view, routes, people, onReachability }),
    },
    {
      provide: Proxy,
      inject: [...PARTS, CALLERS, ProxyThreads],
      useFactory: (
        config: GatewayConfig,
        { metrics, logger }: ServiceHost,
        view: MembershipView,
        routes: RouteSource,
        { onReachability }: ReachabilityWatch,
        callers: Callers,
        { shared, places }: ProxyThreads,
      ) =>
        new Proxy({
          ...proxySettings(config, places, logger),
          routes,
          callers,
          shared,
          viewAgeMs: () => view.ageMs(),
          onReachability,
          metrics,
          logger,
        }),
    },
  ],
})
export class DataPathModule {}
