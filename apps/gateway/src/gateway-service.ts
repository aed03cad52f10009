/** The gateway as a service that `runService` or a test can start. */
import type { Socket } from 'node:net';
import { holdNodeId } from '@muster/agent';
import { type Access, type Gate, isLoopback, type ServiceDefinition } from '@muster/service-host';
import { reportForwarded } from './access/forwarded.js';
import { gatewayAccess, reportOwnToken } from './access/gateway-access.js';
import { gatewayGate } from './access/gateway-gate.js';
import { TokenCallers } from './access/token-callers.js';
import { backendPlace } from './backend-place.js';
import { backendSource } from './backend/backend-source.js';
import { type GatewayConfig, gatewaySchema } from './config.js';
import { describeApi } from './describe-api.js';
import { Discovery } from './discovery/discovery.js';
import { createChecks } from './fleet/create-checks.js';
import { createProxy, createRoutes, GatewayModule } from './gateway.module.js';
import type { MembershipSource } from './membership-source.js';
import { servePage } from './page/serve-page.js';
import type { Proxy } from './proxy/proxy.js';
import { ReachabilityWatch } from './reachability/reachability-watch.js';
import { createSignIn, type GatewaySignIn } from './sign-in/create-sign-in.js';
import { serveOrders } from './sign-in/orders.js';
import { serveSignIn } from './sign-in/routes.js';
import { coordinatorSource } from './status/coordinator-source.js';
import { ProxyThreads } from './threads/proxy-threads.js';

/** What `configure` needs of what was built. */
interface Built {
  readonly access: Access;
  readonly source: MembershipSource;
  readonly signIn: GatewaySignIn;
  readonly discovery: Discovery;
  readonly threads: ProxyThreads;
}

export function gatewayService(env: Readonly<Record<string, string | undefined>>): ServiceDefinition<GatewayConfig> {
  let proxy: Proxy | null = null;
  let built: Built | null = null;
  return {
    env,
    service: 'gateway',
    schema: gatewaySchema,
    holdNodeId,
    build: async (config, host) => {
      // Load the files that may be invalid first, while nothing would have to be closed.
      const access = gatewayAccess(config, host.logger, () => built?.source.lanes?.judgeAgain());
      reportOwnToken(config.access, access, host);
      const routes = createRoutes(config, host);
      const signIn = await createSignIn(
        config,
        host,
        new TokenCallers({ access, isLocal: isLoopback(config.http.host) }),
      );
      reportForwarded(config, host);
      const place = backendPlace(config);
      const source = await (place === null
        ? coordinatorSource(config, host)
        : backendSource({ config, host, access, place }));
      const checks = await createChecks({ config, host, source, sessions: signIn.sessions });
      const discovery = new Discovery(config, host, source.view);
      const reachability = new ReachabilityWatch(config.gateway);
      const { people } = signIn.signIn.options;
      const threads = new ProxyThreads({
        config,
        env,
        host,
        view: source.view,
        routes,
        people,
        onReachability: reachability.onReachability,
      });
      built = { access, source, signIn, discovery, threads };
      proxy = createProxy({ config, host, reachability, threads }, source.view, { callers: signIn.callers, routes });
      return GatewayModule.forRoot({ config, host, source, checks, proxy, threads, reachability, signIn, discovery });
    },
    gate: (_app, config) => gateOf(built, config),
    configure: async (app) => {
      if (built === null) return;
      const { source, signIn, discovery } = built;
      serveSignIn(app, signIn);
      serveOrders(app, signIn, source.reads);
      servePage(app);
      discovery.serve(app);
      await discovery.listen();
    },
    describeApi,
    threads: () => built?.threads,
    // Requests that arrive before the view get 503 and a hint. They are not queued.
    takesUpgrade: (request) => built?.source.lanes?.takes(request) === true || proxy?.takes(request) === true,
    upgradeHandler: () => (request, stream, head) => {
      const lanes = built?.source.lanes;
      if (lanes?.takes(request) === true) lanes.upgrade(request, stream, head);
      else proxy?.upgrade(request, stream as Socket, head);
    },
    admitsForeign: (request) => proxy?.admitsForeign(request) === true,
    rawHandler: () => (request, response) => proxy?.handle(request, response) ?? false,
  };
}

function gateOf(built: Built | null, config: GatewayConfig): Gate {
  if (built === null) throw new Error('the gate is made after the gateway was built');
  const { access, source, signIn } = built;
  const { hasUsers, provider } = signIn.signIn.options;
  return gatewayGate({
    access,
    callers: signIn.callers,
    openness: config.access,
    hasSignIn: () => provider !== null || hasUsers(),
    takesLanes: source.lanes !== undefined,
  });
}
