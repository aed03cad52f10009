/**
 * This file tells a service's external hosts from its dependencies. External hosts are the many hosts that a
 * service takes from its data, such as the webhooks of customers. Dependencies are the few hosts that the service
 * needs for its work.
 */
import { addressIn, isPrivateIp, isPrivateName } from '../targets/addresses.js';
import { sumBy } from '../ledger/window.js';
import { ALONE_FROM, CLEAR_SHARE, EXTERNAL_HOSTS_MIN } from '../policy/index.js';
import type { Series } from './series.js';

/** A pod's address that has not been called for this long is taken to be gone, because a balancer uses all its pods. */
const POD_GONE_MS = 600_000;

export type IsExternal = (url: string) => boolean;

/**
 * Returns a function that tells whether a URL is an external host, or undefined if the service calls only a few hosts.
 */
export function detectExternalHosts(allSeries: readonly Series[], nowMs: number): IsExternal | undefined {
  const hosts = allSeries.filter((series) => mayBeExternal(series.name) && !isUnusedPrivateIp(series, nowMs));
  if (hosts.length < EXTERNAL_HOSTS_MIN) return undefined;
  const routes = allSeries.filter(({ usual }) => usual.uses !== undefined);
  const dependencies = new Set([
    ...routes.flatMap(listRouteDependencies),
    ...listBusyHostsOutsideRoutes(hosts, routes),
  ]);
  const isExternal: IsExternal = (url) => !dependencies.has(url) && mayBeExternal(url);
  const externalCount = hosts.filter(({ name }) => isExternal(name)).length;
  return externalCount < EXTERNAL_HOSTS_MIN ? undefined : isExternal;
}

function mayBeExternal(url: string): boolean {
  const address = url.startsWith('http') ? addressIn(url) : null;
  return address !== null && !isPrivateName(address);
}

/**
 * True for a private IP address that has not been called for a while. Such addresses are not counted as hosts, because
 * the addresses of pods that are gone pile up over the days.
 */
const isUnusedPrivateIp = ({ name, usedAtMs }: Series, nowMs: number): boolean =>
  nowMs - usedAtMs >= POD_GONE_MS && isPrivateIp(name);

/**
 * Lists the hosts that a route depends on. A route that calls only a few hosts depends on all of those hosts. A route
 * that calls many hosts depends only on the hosts that most of its requests call.
 */
function listRouteDependencies({ usual: { n, uses = [] } }: Series): string[] {
  if (n < ALONE_FROM) return [];
  const callsFewHosts = uses.length < EXTERNAL_HOSTS_MIN;
  return uses.filter((use) => callsFewHosts || use.n > n / 2).map(({ to }) => to);
}

/**
 * Lists the hosts that get a large share of all calls, although no route is known to call them. Such hosts count as
 * dependencies, because without a known route, a large share of the calls is the only sign of a dependency.
 */
function listBusyHostsOutsideRoutes(hosts: readonly Series[], routes: readonly Series[]): string[] {
  const countMin = Math.max(ALONE_FROM, CLEAR_SHARE * sumBy(hosts, ({ usual }) => usual.n));
  const isCalledByRoute = (url: string): boolean =>
    routes.some(({ usual }) => usual.uses?.some(({ to }) => to === url));
  return hosts.filter(({ name, usual }) => usual.n >= countMin && !isCalledByRoute(name)).map(({ name }) => name);
}
