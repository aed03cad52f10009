/** The role that each gateway route requires. Pure. */
import { isOfFleet, isOpenOfFleet } from '../fleet/fleet-access.js';

export interface Closed {
  /** As at a coordinator, whose answers a gateway repeats. */
  readonly areReadsOpen: boolean;
  /** Whether anybody can prove who they are: by token, API key or sign-in. */
  readonly hasCredentials: boolean;
}

/** Prefixes of routes that expose cluster data. The second is the Consul API. */
const OF_CLUSTER = ['/cluster/', '/v1/'];
/** Routes for agents without a lane. Only gateways without coordinators have them. */
const OF_AGENTS = new Set(['/cluster/beats', '/cluster/incarnations/:nodeId']);

/** Null if the route is public, or if its handler checks access, as for orders. */
export function roleFor(route: string, { areReadsOpen, hasCredentials }: Closed): 'agent' | 'viewer' | null {
  if (isOfFleet(route)) return isOpenOfFleet(route) || (areReadsOpen && !hasCredentials) ? null : 'viewer';
  if (OF_AGENTS.has(route)) return 'agent';
  return !areReadsOpen && OF_CLUSTER.some((path) => route.startsWith(path)) ? 'viewer' : null;
}
