/** Which role each route of a gateway takes. Pure. */
import { isOfFleet, isOpenOfFleet } from '../fleet/fleet-access.js';

export interface Closed {
  /** As at a coordinator, whose answers a gateway repeats. */
  readonly areReadsOpen: boolean;
  /** Whether anybody can prove who they are: by token, API key or sign-in. */
  readonly hasCredentials: boolean;
}

/** Where everything is about the cluster; the second one is for clients of Consul. */
const OF_CLUSTER = ['/cluster/', '/v1/'];
/** What an agent needs that has no lane. Only gateways without coordinators have these. */
const OF_AGENTS = new Set(['/cluster/beats', '/cluster/incarnations/:nodeId']);

/** Null: anybody, or judged where it is served, as orders are. */
export function roleFor(route: string, { areReadsOpen, hasCredentials }: Closed): 'agent' | 'viewer' | null {
  if (isOfFleet(route)) return isOpenOfFleet(route) || (areReadsOpen && !hasCredentials) ? null : 'viewer';
  if (OF_AGENTS.has(route)) return 'agent';
  return !areReadsOpen && OF_CLUSTER.some((path) => route.startsWith(path)) ? 'viewer' : null;
}
