/** One router and one retry budget per service that is called, fed from the view. */
import { RetryBudget, Router, ROUTING_DEFAULTS, type RoutingConfig, Selection, type TagRule } from '@muster/routing';
import type { ClusterView } from './cluster-view.js';
import { type Instance, rpcUrlOf } from './instance.js';
import type { Member } from './read-update.js';

export interface ServiceRoute {
  readonly router: Router;
  readonly budget: RetryBudget;
  /** By node id. */
  instances: ReadonlyMap<string, Instance>;
  /** The instances announce only an `rpcUrl`, so they take messages and no HTTP. */
  isRpcOnly: boolean;
  /** For the current instances, by rule. */
  selections: WeakMap<TagRule, Selection>;
}

/**
 * A member with pending requests that is silent this long counts as stalled. Half of a gateway's limit, because a
 * client risks only its own requests. Milliseconds.
 */
const STALL_MS = 1000;
const CONFIG: RoutingConfig = { ...ROUTING_DEFAULTS, stallMs: STALL_MS };

export class Services {
  private readonly routes = new Map<string, ServiceRoute>();

  /** Creates routes on demand, only for services that the application names. */
  of(service: string, view: ClusterView): ServiceRoute {
    const known = this.routes.get(service);
    if (known !== undefined) return known;
    const route = {
      router: new Router(CONFIG),
      budget: new RetryBudget(),
      instances: new Map(),
      isRpcOnly: false,
      selections: new WeakMap(),
    };
    this.routes.set(service, route);
    fill(service, route, view);
    return route;
  }

  update(view: ClusterView): void {
    for (const [service, route] of this.routes) fill(service, route, view);
  }

  /** Members that still get requests but have stopped answering. */
  stalled(nowMs: number): readonly string[] {
    return [...this.routes.values()].flatMap(({ router }) => router.stalled(nowMs));
  }
}

/** The instances that a rule allows; null without a rule. */
export function selectionOf({ instances, selections }: ServiceRoute, rule: TagRule | null): Selection | null {
  if (rule === null) return null;
  const selection = selections.get(rule) ?? new Selection([...instances.values()], rule);
  selections.set(rule, selection);
  return selection;
}

/** For a service in which no instance serves HTTP. */
function atRpcUrl(member: Member): Instance[] {
  const url = rpcUrlOf(member);
  return url === null ? [] : [{ ...member, url }];
}

function fill(service: string, route: ServiceRoute, view: ClusterView): void {
  const members = [...view.members.values()].filter((member) => member.service === service && !member.isExcluded);
  const withHttp = members.filter((member): member is Member & Instance => member.url !== null);
  const instances = withHttp.length > 0 ? withHttp : members.flatMap(atRpcUrl);
  route.selections = new WeakMap();
  route.isRpcOnly = withHttp.length === 0;
  route.instances = new Map(instances.map((instance) => [instance.nodeId, instance]));
  route.router.update(instances, view.braked, performance.now());
}
