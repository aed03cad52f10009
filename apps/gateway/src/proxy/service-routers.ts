/** One router and one retry budget per service, fed from the live view; only members with an address take part. */
import { isOfOwnService, type MemberStatusView } from '@muster/contracts';
import { type Finding, RetryBudget, Router, ROUTING_DEFAULTS, Selection, type RoutingState } from '@muster/routing';
import type { Route } from '../routes/route.js';
import { hasTag, isOpenedByTag } from './exposure.js';

export type WhyClosed = 'no-member' | 'excluded' | 'no-tag' | 'no-tag-or-token';
export type Reachable = MemberStatusView & { readonly httpUrl: string };

export interface ServiceRoute {
  readonly router: Router;
  readonly budget: RetryBudget;
  /** Members that are not exposed by tag. */
  closed: ReadonlySet<string>;
  /** Number of members exposed by tag. */
  openCount: number;
  /** A member has the tag `sticky`. */
  isSticky: boolean;
}

export interface ServiceReport {
  readonly service: string;
  /** A member exposes the service by a tag. */
  readonly isOpen: boolean;
  readonly routingStates: readonly RoutingState[];
}

export class ServiceRouters {
  private readonly routes = new Map<string, ServiceRoute>();
  private members = new Map<string, Reachable>();
  private byService = new Map<string, Reachable[]>();
  /** The services that have an excluded member with an HTTP address. */
  private withExcluded: ReadonlySet<string> = new Set();
  /** For the current view, by route. */
  private selections = new WeakMap<Route, Selection>();
  private braked: ReadonlySet<string> = new Set();

  constructor(
    /** Only programs of this machine reach the gateway. */
    private readonly isLocal: boolean,
    /** Silence after which a member with pending requests counts as stalled. Milliseconds. */
    private readonly stallMs: number,
  ) {}

  /** `braked`: members that a brake protects from being declared dead. */
  update(members: readonly MemberStatusView[], braked: ReadonlySet<string>): void {
    const reachable = members.filter(isReachable);
    this.members = new Map(reachable.map((member) => [member.nodeId, member]));
    this.byService = Map.groupBy(reachable, ({ service }) => service);
    const excluded = members.filter((member) => member.excluded !== undefined && member.httpUrl !== null);
    this.withExcluded = new Set(excluded.map(({ service }) => service));
    this.braked = braked;
    this.selections = new WeakMap();
    for (const [service, route] of this.routes) this.fill(service, route);
  }

  /** Entries are never removed, so pass only services that a route names or a member has. */
  of(service: string): ServiceRoute {
    const known = this.routes.get(service);
    if (known !== undefined) return known;
    const router = new Router({ ...ROUTING_DEFAULTS, stallMs: this.stallMs });
    const route = { router, budget: new RetryBudget(), closed: new Set<string>(), openCount: 0, isSticky: false };
    this.routes.set(service, route);
    this.fill(service, route);
    return route;
  }

  /** The members that a route may use by their tags; null if it names none. */
  selectionOf(route: Route): Selection | null {
    if (route.tags === undefined && route.split === undefined) return null;
    const selection = this.selections.get(route) ?? new Selection(this.byService.get(route.service) ?? [], route);
    this.selections.set(route, selection);
    return selection;
  }

  /** Whether a member exposes the service by a tag. */
  isOpen(service: string): boolean {
    const known = this.routes.get(service);
    if (known !== undefined) return known.openCount > 0;
    return this.byService.get(service)?.some((member) => isOpenedByTag(member, this.isLocal)) ?? false;
  }

  /** Why no tag exposes the service. */
  whyClosed(service: string): WhyClosed {
    if (!this.byService.has(service)) return this.withExcluded.has(service) ? 'excluded' : 'no-member';
    return this.isLocal ? 'no-tag' : 'no-tag-or-token';
  }

  member(nodeId: string): Reachable | null {
    return this.members.get(nodeId) ?? null;
  }

  ejected(nowMs: number): ReadonlyMap<string, number> {
    return new Map([...this.routes].map(([service, { router }]) => [service, router.ejected(nowMs).size]));
  }

  /** The state of each service that has been used or is exposed by tag. */
  currentReport(nowMs: number): readonly ServiceReport[] {
    for (const service of this.byService.keys()) if (this.isOpen(service)) this.of(service);
    return this.reportOfUsed(nowMs);
  }

  reportOfUsed(nowMs: number): readonly ServiceReport[] {
    return [...this.routes].map(([service, { router, openCount }]) => ({
      service,
      isOpen: openCount > 0,
      routingStates: router.routingStates(nowMs),
    }));
  }

  findings(nowMs: number): readonly Finding[] {
    return [...this.routes.values()].flatMap(({ router }) => router.findings(nowMs));
  }

  /** Members that accept requests but no longer answer. */
  stalled(nowMs: number): readonly string[] {
    return [...this.routes.values()].flatMap(({ router }) => router.stalled(nowMs));
  }

  private fill(service: string, route: ServiceRoute): void {
    const members = this.byService.get(service) ?? [];
    route.router.update(members, this.braked, performance.now());
    route.closed = new Set(
      members.filter((member) => !isOpenedByTag(member, this.isLocal)).map(({ nodeId }) => nodeId),
    );
    route.isSticky = members.some(
      (member) => member.status !== 'LEFT' && member.status !== 'DOWN' && hasTag(member, 'sticky'),
    );
    route.openCount = members.length - route.closed.size;
  }
}

/** Adds what the routers of gRPC know. Of two states of one member, the one that is not routable is kept. */
export function mergeReports(ofHttp: readonly ServiceReport[], ofGrpc: readonly ServiceReport[]): ServiceReport[] {
  const reports = new Map(ofHttp.map((report) => [report.service, report]));
  for (const { service, routingStates } of ofGrpc) {
    const known = reports.get(service);
    const states = new Map(known?.routingStates.map((state) => [state.nodeId, state]));
    for (const state of routingStates)
      if (!states.has(state.nodeId) || state.tier !== 'routable' || state.trouble !== null)
        states.set(state.nodeId, state);
    reports.set(service, { service, isOpen: known?.isOpen === true, routingStates: [...states.values()] });
  }
  return [...reports.values()];
}

/**
 * The tags of an excluded member neither expose its service nor make it sticky. No route leads to one of Muster's own
 * gateways, because the request would go round in a circle.
 */
const isReachable = (member: MemberStatusView): member is Reachable =>
  member.httpUrl !== null && member.excluded === undefined && !isOfOwnService('gateway', member);
