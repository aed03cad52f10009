/**
 * Finds all coordinators from the address of any gateway or coordinator. Where a gateway offers to relay, the result has
 * its relays, after those coordinators that have proven to be reachable without it.
 */
import { jsonIn, messageOf } from '@muster/base';
import {
  ClientTls,
  type ClientTlsOptions,
  coordinatorAddresses,
  exchange,
  isLoopback,
  noWeakerThan,
  pinOf,
  withHttps,
} from '@muster/net';
import { fieldsOf } from '../hooks/guards.js';
import { findProven, type Named } from './address-proof.js';
import { WHY_LOCAL_ONLY } from './lane-connection.js';
import { relayAddress } from './relay-address.js';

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
  /** These addresses have been found before, and need no new proof. */
  readonly proven?: readonly string[];
  /** If this is true, relays are enough, because a search for a shorter way would take longer than it saves. */
  readonly isForOneRequest?: boolean;
}

export interface Discovered {
  /** These base URLs end with a slash. If discovery has failed, they are the seeds, which may still accept agents. */
  readonly urls: readonly string[];
  readonly fault: string | null;
}

/** A repeated search ends after this long, because an open attempt to connect delays the process's exit. */
const SEARCH_MS_MAX = 1000;

/**
 * A coordinator gets this long to accept a connection, or twice the time that its gateway has needed. A firewall may drop
 * the attempt, and then the start of the agent waits for it.
 */
const CONNECT_MS_MIN = 200;
const NO_RELAY = 'One port is enough for a server that has tokens, and is newer than 2.0';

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
  let proven: readonly string[] = [];
  return async () => {
    const { urls, fault } = await discover(seeds, {
      token: token(),
      tls,
      timeoutMs: SEARCH_MS_MAX,
      holdsProcess: false,
      proven,
    });
    if (fault === null) proven = urls;
    wasFound ||= fault === null;
    onLookup?.(wasFound ? null : fault);
    // A failed later search returns an empty list, on which the agent keeps its coordinators and their lanes.
    return fault !== null && wasFound ? [] : urls;
  };
}

async function ask(seed: string, options: DiscoveryOptions): Promise<readonly string[]> {
  const { token, tls, timeoutMs, holdsProcess = true } = options;
  const request = { timeoutMs, holdsProcess, token, tls: new ClientTls(tls).connect(), bytesMax: 65_536 };
  const askedMs = performance.now();
  const { status, text } = await exchange(new URL('cluster/coordinators', seed), request);
  const body = jsonIn(text);
  const named = coordinatorsIn(seed, status, body);
  const { relays, sharesHost } = fieldsOf(body);
  const candidatesOf = ({ url }: Named): string[] => (sharesHost === true ? besideGateway(seed, url) : [url]);
  if (relays === true) {
    const gateway = (pinOf(token) ?? tls?.pin) === undefined ? seed : withHttps(seed);
    const relayed = named.map(({ nodeId }) => relayAddress(gateway, nodeId));
    if (options.isForOneRequest === true) return relayed;
    const connectMs = Math.max(CONNECT_MS_MIN, 2 * (performance.now() - askedMs));
    const direct = named.map(
      async (coordinator) =>
        candidatesOf(coordinator).find((url) => options.proven?.includes(url)) ??
        (await findProven(coordinator, candidatesOf(coordinator), { ...request, connectMs })) ??
        [],
    );
    return [...(await Promise.all(direct)).flat(), ...relayed];
  }
  const [only] = named;
  if (only === undefined || named.length > 1 || only.url === seed) return named.map(({ url }) => url);
  if (sharesHost === true) {
    const [beside = only.url, ...others] = candidatesOf(only);
    const found = others.length === 0 ? beside : await findProven(only, [beside, ...others], request);
    if (found !== undefined) return [found];
    throw new Error(
      `its coordinator is not at ${new URL(beside).origin}: open that port too, under the same number. ${NO_RELAY}`,
    );
  }
  // A seed that is the only coordinator is kept, because behind a published port it announces its container's inner
  // address.
  const isCoordinator = (await exchange(new URL('cluster/incarnations/any', seed), request)).status === 200;
  return [isCoordinator ? seed : only.url];
}

/**
 * Lists where a coordinator may be that shares the host of the gateway `seed`. Our own name for that host comes first,
 * because the announced name may be known only inside a container, and changes with the container.
 */
function besideGateway(seed: string, announced: string): string[] {
  const beside = new URL(announced);
  beside.hostname = new URL(seed).hostname;
  return [...new Set([beside.href, announced])];
}

/** Reads the answer of `seed` to `GET /cluster/coordinators`. Throws errors that tell the user what to change. */
export function coordinatorsIn(seed: string, status: number, body: unknown): Named[] {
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
    const { nodeId, httpUrl } = fieldsOf(coordinator);
    if (typeof httpUrl !== 'string' || !URL.canParse(httpUrl)) return [];
    const url = new URL(noWeakerThan(seed, httpUrl));
    if (isLoopback(url.hostname) && !isLoopback(hostname)) url.hostname = hostname;
    return [{ nodeId: String(nodeId), announced: httpUrl, url: withSlash(url.href) }];
  });
}
