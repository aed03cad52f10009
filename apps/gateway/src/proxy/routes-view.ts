/** The response of `GET /cluster/routes`: the routes, and this gateway's statistics for their members. Pure. */
import type { RoutingState, TagRule } from '@muster/routing';
import { type Route, TAGGED_PREFIX } from '../routes/route.js';
import type { OutcomeCounts } from './member-outcomes.js';
import type { ServiceReport } from './service-routers.js';

export interface RouteView extends TagRule {
  readonly prefix: string;
  readonly service: string;
  /** What the member gets in place of the prefix. */
  readonly path: string;
  /** Null: all. */
  readonly methods: readonly string[] | null;
  readonly allow: string;
  /** Where the route is defined. */
  readonly from: 'built-in' | 'file' | 'tag';
}

export interface MemberView
  extends Omit<RoutingState, 'tier' | 'isStalled' | 'isHalfOpen' | 'isThrottling'>, Omit<OutcomeCounts, 'service'> {
  readonly service: string;
  /** `routable` gets requests. Any other value says why the member is avoided. */
  readonly tier: string;
  /** Present while the member gets fewer requests, because it answers 429 more often than its peers. */
  readonly isThrottling?: true;
}

export interface RoutesView {
  readonly routes: readonly RouteView[];
  /** The members of the services that the routes name. */
  readonly members: readonly MemberView[];
}

const NOTHING_YET = {
  answered: 0,
  errors: 0,
  unreachable: 0,
  broken: 0,
  silent: 0,
  failuresInARow: 0,
  lastFault: null,
};

export function routesView(
  routes: readonly Route[],
  services: readonly ServiceReport[],
  outcomes: readonly OutcomeCounts[],
): RoutesView {
  const countsByNode = new Map(outcomes.map((one) => [one.nodeId, one]));
  return {
    routes: [
      ...routes.map((route): RouteView => ({
        prefix: route.prefix,
        service: route.service,
        path: route.grpc === true ? route.prefix : route.target,
        methods: route.methods ?? null,
        allow: route.allow,
        ...(route.tags && { tags: route.tags }),
        ...(route.split && { split: route.split }),
        from: route.isBuiltIn === true ? 'built-in' : 'file',
      })),
      ...services
        .filter(({ isOpen }) => isOpen)
        .map(({ service }): RouteView => ({
          prefix: `${TAGGED_PREFIX}/${service}`,
          service,
          path: '/',
          methods: null,
          allow: 'signed-in',
          from: 'tag',
        })),
    ],
    members: services.flatMap(({ service, routingStates }) =>
      routingStates.map(
        ({ isStalled, isHalfOpen, isThrottling, tier, weight, latencyMs, ...routingState }): MemberView => {
          const counts = countsByNode.get(routingState.nodeId);
          return {
            ...NOTHING_YET,
            ...(counts?.incarnation === routingState.incarnation ? counts : {}),
            ...routingState,
            service,
            tier: isStalled ? 'stalled' : isHalfOpen && tier === 'routable' ? 'trial' : (tier ?? 'left'),
            ...(isThrottling && { isThrottling }),
            weight: rounded(weight),
            latencyMs: rounded(latencyMs),
          };
        },
      ),
    ),
  };
}

const rounded = (value: number): number => Math.round(value * 100) / 100;
