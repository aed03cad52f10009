/** Finds all coordinators from the address of any gateway or coordinator. */
import { jsonIn, messageOf } from '@muster/base';
import { bearer, ClientTls, type ClientTlsOptions, coordinatorAddresses, exchange, isLoopback } from '@muster/net';
import { fieldsOf } from '../hooks/guards.js';
import { WHY_LOCAL_ONLY } from './lane-connection.js';

export interface Seeds {
  /** Discovery starts from these base URLs, which may begin with `dns+`. */
  readonly urls: readonly string[];
  /** If this is true, `urls` already lists all coordinators, so no discovery request is made. */
  readonly isComplete: boolean;
}

export interface DiscoveryOptions {
  readonly token: string | undefined;
  readonly tls: ClientTlsOptions | undefined;
  readonly timeoutMs: number;
  readonly holdsProcess?: boolean;
}

export interface Discovered {
  /** These base URLs end with a slash. If discovery has failed, they are the seeds, which may still accept agents. */
  readonly urls: readonly string[];
  readonly fault: string | null;
}

/** A repeated search ends after this long, because an open attempt to connect delays the process's exit. */
const SEARCH_MS_MAX = 1000;

const withSlash = (url: string): string => url.replace(/\/*$/, '/');

/** Asks the seeds for the coordinators. Never rejects: a failure is returned in `fault`. */
export async function discover(seeds: Seeds, options: DiscoveryOptions): Promise<Discovered> {
  const urls = (await coordinatorAddresses(seeds.urls)).map(withSlash);
  if (urls.length === 0) return { urls, fault: `${seeds.urls.join(', ')}: the name has no address` };
  if (seeds.isComplete) return { urls, fault: null };
  try {
    const named = await Promise.any(urls.map((url) => ask(url, options)));
    // If no coordinator is named, the seeds are used, because gateways then take the heartbeats.
    return { urls: named.length > 0 ? named : urls, fault: null };
  } catch (error) {
    return { urls, fault: `${new URL(urls[0] ?? '').origin}: ${messageOf((error as AggregateError).errors[0])}` };
  }
}

/**
 * Returns a source of coordinators that asks the seeds at each call. It then calls `onLookup` with the reason why no
 * search has succeeded so far, or with null.
 */
export function followSeeds(
  seeds: Seeds,
  { token, tls }: Pick<DiscoveryOptions, 'tls'> & { readonly token: () => string | undefined },
  onLookup?: (fault: string | null) => void,
): () => Promise<readonly string[]> {
  let wasFound = false;
  return async () => {
    const { urls, fault } = await discover(seeds, {
      token: token(),
      tls,
      timeoutMs: SEARCH_MS_MAX,
      holdsProcess: false,
    });
    wasFound ||= fault === null;
    onLookup?.(wasFound ? null : fault);
    // A failed later search returns an empty list, on which the agent keeps its coordinators and their lanes.
    return fault !== null && wasFound ? [] : urls;
  };
}

async function ask(seed: string, { token, tls, ...limits }: DiscoveryOptions): Promise<readonly string[]> {
  const request = { ...limits, headers: bearer(token), tls: new ClientTls(tls).connect(), bytesMax: 65_536 };
  const { status, text } = await exchange(new URL('cluster/coordinators', seed), request);
  const body = jsonIn(text);
  const named = coordinatorsIn(seed, status, body);
  const [only = seed] = named;
  if (named.length !== 1 || only === seed) return named;
  if (fieldsOf(body).sharesHost === true) return [await besideGateway(seed, only, request)];
  // A seed that is the only coordinator is kept, because behind a published port it announces its container's inner
  // address.
  const isCoordinator = (await exchange(new URL('cluster/incarnations/any', seed), request)).status === 200;
  return isCoordinator ? [seed] : named;
}

/**
 * Finds the address of a coordinator that shares the host of the gateway `seed`. Our own name for that host is tried
 * first, because the announced name may be known only inside a container, and changes with the container.
 */
async function besideGateway(
  seed: string,
  announced: string,
  request: Parameters<typeof exchange>[1],
): Promise<string> {
  const beside = new URL(announced);
  beside.hostname = new URL(seed).hostname;
  if (beside.href === announced) return announced;
  const isAt = async (url: string): Promise<boolean> => {
    // The first request has no token, because another program may own the port. The second rules out another cluster.
    const live = await exchange(new URL('health/live', url), { ...request, headers: {} });
    if (typeof fieldsOf(jsonIn(live.text)).nodeId !== 'string') return false;
    const { status, text } = await exchange(new URL('cluster/coordinators', url), request);
    return coordinatorsIn(url, status, jsonIn(text)).includes(announced);
  };
  for (const url of [beside.href, announced]) if (await isAt(url).catch(() => false)) return url;
  throw new Error(`its coordinator is not at ${beside.origin}: open that port too, under the same number`);
}

/** Reads the answer of `seed` to `GET /cluster/coordinators`. Throws errors that tell the user what to change. */
export function coordinatorsIn(seed: string, status: number, body: unknown): string[] {
  if (status === 401) throw new Error('it wants a token that it knows (401): set MUSTER_TOKEN');
  const { code } = fieldsOf(body);
  if (code === 'LOCAL_ONLY') throw new Error(WHY_LOCAL_ONLY);
  if (code === 'FOREIGN_PAGE') throw new Error('it does not know this host name (403): add it to its http.names');
  if (status === 403)
    throw new Error('it does not name its coordinators to us (403): list them in MUSTER_CLUSTER_COORDINATORS');
  if (status >= 500) throw new Error(`it answers ${status}`);
  const { coordinators, servedBy } = fieldsOf(body);
  const { hostname, pathname } = new URL(seed);
  if (!Array.isArray(coordinators)) {
    const advice = pathname === '/' ? 'check MUSTER_URL' : `try MUSTER_URL without the path ${pathname}`;
    throw new Error(`this is no gateway or coordinator (${status}): ${advice}`);
  }
  // A list that no coordinator has served is refused, because the token must go only to addresses that a coordinator
  // names.
  if (coordinators.length > 0 && servedBy === null) throw new Error('it reaches no coordinator');
  return coordinators.flatMap((coordinator) => {
    const httpUrl = String(fieldsOf(coordinator).httpUrl);
    if (!URL.canParse(httpUrl)) return [];
    const url = new URL(httpUrl);
    if (isLoopback(url.hostname) && !isLoopback(hostname)) url.hostname = hostname;
    return [withSlash(url.href)];
  });
}
