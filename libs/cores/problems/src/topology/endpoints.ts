/**
 * Decides which called addresses belong to the same dependency, and which address gives the dependency its key.
 *
 * Addresses are one server if they resolve to the same IP addresses. Servers are one dependency if they report the same
 * cluster id, or if an operator has declared an alias. The key is taken from the server that fails.
 */
import type { Problem } from '@muster/contracts';
import { type Address, stripPort, type Identity } from '@muster/reports';
import { hasVirtualHosts, isIp, isLoopback } from './hosts.js';

/** Ranks how badly the calls to an address go. A higher number is worse. */
export const TROUBLE = { none: 0, failing: 1, unreached: 2 };

/** An endpoint is one called address, as the callers in one namespace or on one machine see that address. */
export interface Endpoint extends Address {
  readonly url: string;
  /** The address in a form that means the same server to every caller. */
  readonly id: string;
  /** The IP addresses, with their ports, that the endpoint's host name resolves to. */
  readonly resolved: Set<string>;
  /** The cluster ids that the callers report for the endpoint. */
  readonly clusters: Set<string>;
  /** The worst value of `TROUBLE` that any caller of the endpoint has. */
  trouble: number;
  /** True if at least one caller has enough failures at the endpoint to count as an outage. */
  isFailing?: boolean;
  /** True if some calls to the endpoint fail before the request is sent. */
  isUnconnected?: boolean;
  identity: Identity;
}

export interface JoinFacts {
  /** All endpoints, including the endpoints that belong to services. */
  readonly allEndpoints: readonly Endpoint[];
  readonly aliases: Aliases;
  /** The keys of the problems that are open or have just ended. */
  readonly recentKeys: Pick<ReadonlySet<string>, 'has'>;
  readonly openProblems: readonly Pick<Problem, 'key' | 'aliases'>[];
}

type Aliases = Readonly<Record<string, string>>;

/** Returns the service name or the other `HOST:PORT` that an operator has configured for the address. */
export const findAlias = ({ place }: Address, aliases: Aliases): string | undefined =>
  Object.hasOwn(aliases, place) ? aliases[place] : undefined;

/** Returns the configured alias of the address only if the alias is another `HOST:PORT`, and not a service name. */
export function findAliasAddress(address: Address, aliases: Aliases): string | undefined {
  const alias = findAlias(address, aliases);
  return alias?.includes(':') ? alias : undefined;
}

class DisjointSets {
  private readonly parents = new Map<string, string>();

  findRoot(id: string): string {
    let root = id;
    for (let parent = this.parents.get(root); parent !== undefined; parent = this.parents.get(root)) root = parent;
    if (root !== id) this.parents.set(id, root);
    return root;
  }

  join(firstId: string, secondId: string): void {
    const firstRoot = this.findRoot(firstId);
    const secondRoot = this.findRoot(secondId);
    if (firstRoot !== secondRoot) this.parents.set(firstRoot, secondRoot);
  }
}

/** Sets the identity of each endpoint, so that all endpoints of one dependency get the same address. */
export function joinEndpoints(endpoints: readonly Endpoint[], facts: JoinFacts): void {
  const servers = new DisjointSets();
  const dependencies = new DisjointSets();
  const aliasTargets = new Set(Object.values(facts.aliases));
  for (const endpoint of endpoints) {
    const { id, scheme, place, resolved, clusters } = endpoint;
    const aliases = [findAliasAddress(endpoint, facts.aliases) ?? [], aliasTargets.has(place) ? place : []].flat();
    const aliasIds = aliases.map((alias) => `alias/${alias}`);
    const clusterIds = Array.from(clusters, (cluster) => `cluster/${cluster}`);
    // Two host names are the same server only if their whole sets of IP addresses are equal. A name with several
    // addresses therefore stays separate from each single address.
    const addressIds = hasVirtualHosts(scheme) || resolved.size === 0 ? [] : [[...resolved].sort().join()];
    // A whole Kafka cluster counts as one server, because a Kafka client reports all its calls under one broker.
    const serverIds = scheme === 'kafka' ? [...addressIds, ...clusterIds] : addressIds;
    for (const otherId of serverIds) servers.join(id, otherId);
    for (const otherId of [...serverIds, ...clusterIds, ...aliasIds]) dependencies.join(id, otherId);
  }
  for (const joined of Map.groupBy(endpoints, ({ id }) => dependencies.findRoot(id)).values()) {
    const place = findFormerPlace(joined, facts) ?? choosePlace(joined, servers, facts);
    for (const endpoint of joined)
      endpoint.identity = { url: `${endpoint.scheme}://${place}`, server: servers.findRoot(endpoint.id) };
  }
}

/**
 * Returns the address that an open problem is named after, if nobody calls that address any more while calls to another
 * address of the same dependency still fail. The problem must keep that address in its key, because a problem with a
 * new key would be notified again and would lose its acknowledgement.
 */
function findFormerPlace(joined: readonly Endpoint[], { openProblems, allEndpoints }: JoinFacts): string | undefined {
  const failing = joined.filter(({ isFailing, scheme }) => isFailing && !hasVirtualHosts(scheme));
  const problem = openProblems.find(
    ({ key, aliases = [] }) =>
      key.startsWith('dependency/') && failing.some(({ place }) => aliases.includes(`dependency/${place}`)),
  );
  if (problem === undefined) return undefined;
  const formerPlace = problem.key.slice('dependency/'.length);
  return allEndpoints.some(({ place }) => place === formerPlace) ? undefined : formerPlace;
}

/**
 * Chooses the address that names a dependency, which is an address of the server with the worst trouble. An address
 * that a recent problem uses is kept, unless a different server of the dependency is now the one that fails.
 */
function choosePlace(joined: readonly Endpoint[], servers: DisjointSets, { aliases, recentKeys }: JoinFacts): string {
  const sorted = joined.toSorted(compareEndpoints);
  const worst = joined.filter(({ trouble }) => trouble === sorted[0]?.trouble);
  const worstServers = new Set(worst.map(({ id }) => servers.findRoot(id)));
  const healthierPlaces = new Set(joined.map(({ place }) => place));
  for (const { id, place } of joined) if (worstServers.has(servers.findRoot(id))) healthierPlaces.delete(place);

  const aliasPlaces = joined.flatMap((endpoint) => findAliasAddress(endpoint, aliases) ?? []);
  const allPlaces = [...aliasPlaces, ...sorted.map(({ place }) => place)];
  const worstPlaces = allPlaces.filter((place) => !healthierPlaces.has(place));
  const keepablePlaces = worst.some(({ isFailing }) => isFailing) ? worstPlaces : allPlaces;
  return keepablePlaces.find((place) => recentKeys.has(`dependency/${place}`)) ?? worstPlaces[0] ?? '';
}

const hasHostName = ({ place }: Endpoint): boolean => !isIp(stripPort(place)) && !isLoopback(stripPort(place));

/**
 * Sorts endpoints by worst trouble, then host names before IP addresses, then by shortest address, then alphabetically.
 */
function compareEndpoints(a: Endpoint, b: Endpoint): number {
  if (a.trouble !== b.trouble) return b.trouble - a.trouble;
  if (hasHostName(a) !== hasHostName(b)) return hasHostName(a) ? -1 : 1;
  if (a.place.length !== b.place.length) return a.place.length - b.place.length;
  return a.place < b.place ? -1 : 1;
}
