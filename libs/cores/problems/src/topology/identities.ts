/**
 * Decides who stands behind each address that members call. An address belongs to a service if an alias, a member's own
 * address or a learned name says so. Every other address is a dependency, and `endpoints.ts` joins the addresses that
 * lead to the same dependency.
 */
import type { CallReport, Outbound, Problem } from '@muster/contracts';
import { namespaceIn } from '@muster/membership';
import {
  type Address,
  addressIn,
  buildDependencyKey,
  selectOutageReports,
  stripPort,
  type Identity,
  isUnreached,
  type Owner,
  createOwnerFinder,
} from '@muster/reports';
import { type Facts, buildServiceKey, type Watched } from '../input/facts.js';
import { type Endpoint, findAlias, joinEndpoints, TROUBLE } from './endpoints.js';
import { extractPort, hasVirtualHosts, identifyMachine, isLoopback, qualifyAddress } from './hosts.js';
import { isAnswering } from './members.js';
import { learnServiceNames, type ServiceNames } from './service-names.js';

export type IdentityFacts = Pick<Facts, 'members' | 'reports' | 'aliases'>;

export const ALIASES_MAX = 20;

interface ParsedUrl {
  readonly address: Address | null;
  readonly isLocal: boolean;
  /**
   * One URL may mean different servers to different callers, so it has one endpoint for each group of callers. The
   * map's key is the caller's machine for a loopback URL, and else the caller's namespace.
   */
  readonly endpointsByScope: Map<string | undefined, Endpoint>;
}

export class Identities {
  /** Each URL is parsed only once, because thousands of members call the same few URLs. */
  private readonly parsedUrls = new Map<string, ParsedUrl>();
  private readonly endpoints: Endpoint[] = [];
  private readonly findOwner: (address: Address) => Owner | null;
  /** Says for each service with a listed member whether at least one member of the service answers requests. */
  private readonly isAnsweringByService = new Map<string, boolean>();
  /** Maps a host name of the form `SERVICE.NAMESPACE` to the service. */
  private readonly servicesByNamespacedHost = new Map<string, string>();

  /** `recentKeys` holds the keys of the problems that are open or have just ended. */
  constructor(
    private readonly facts: IdentityFacts,
    private readonly names: ServiceNames,
    recentKeys: Pick<ReadonlySet<string>, 'has'>,
    openProblems: readonly Pick<Problem, 'key' | 'aliases'>[] = [],
  ) {
    this.findOwner = createOwnerFinder(facts.members);
    for (const member of facts.members) this.addMember(member);
    const dependencyEndpoints: Endpoint[] = [];
    for (const endpoint of this.endpoints) {
      const url = this.findServiceUrl(endpoint);
      if (url === undefined) dependencyEndpoints.push(endpoint);
      else endpoint.identity = { url };
    }
    const aliases = facts.aliases ?? {};
    joinEndpoints(dependencyEndpoints, { allEndpoints: this.endpoints, aliases, recentKeys, openProblems });
  }

  /** Returns who stands behind a URL for the given caller. Without a caller, the URL is returned unchanged. */
  readonly identify = (url: string, caller: Watched | undefined): Identity =>
    (caller && this.getEndpoint(url, caller)?.identity) ?? { url };

  /** Returns the service that a URL names literally, without the help of aliases or learned names. */
  findServiceNamedBy(url: string): string | undefined {
    const address = this.parsedUrls.get(url)?.address ?? addressIn(url);
    return address === null ? undefined : this.findOwner(address)?.service;
  }

  /** Maps the key of each called address to the key of its service, or to the other keys of the same dependency. */
  listAliases(): Map<string, string[]> {
    const aliasesByKey = new Map<string, string[]>();
    const listed = this.endpoints.filter(({ url }) => this.findServiceNamedBy(url) === undefined);
    const findJoinedKey = ({ identity: { url } }: Endpoint): string => {
      const service = this.findServiceNamedBy(url);
      return service === undefined ? (buildDependencyKey(url) ?? url) : buildServiceKey(service);
    };
    for (const [joinedKey, endpoints] of Map.groupBy(listed, findJoinedKey)) {
      const keys = [...new Set([joinedKey, ...endpoints.map(({ place }) => `dependency/${place}`)])];
      if (keys.length === 1) continue;
      const shownKeys = joinedKey.startsWith('service/') ? [joinedKey] : keys.toSorted().slice(0, ALIASES_MAX);
      for (const key of keys) {
        const otherKeys = shownKeys.filter((shownKey) => shownKey !== key);
        aliasesByKey.set(key, otherKeys);
      }
    }
    return aliasesByKey;
  }

  /** Returns the cluster id that callers report for the URL, or undefined if no caller reports an id. */
  findClusterId(url: string, caller: Watched): string | undefined {
    return this.getEndpoint(url, caller)?.clusters.values().next().value;
  }

  /**
   * Returns the endpoint of a URL, and creates the endpoint on first use. A URL that names no server has no endpoint.
   */
  private getEndpoint(url: string, caller: Watched): Endpoint | undefined {
    let parsed = this.parsedUrls.get(url);
    if (parsed === undefined) {
      const address = url.startsWith('muster:') ? null : addressIn(url);
      parsed = { address, isLocal: isLoopback(stripPort(address?.place ?? '')), endpointsByScope: new Map() };
      this.parsedUrls.set(url, parsed);
    }
    const { address, isLocal, endpointsByScope } = parsed;
    const scope = isLocal ? identifyMachine(caller) : namespaceIn(caller.tags);
    const existing = endpointsByScope.get(scope);
    if (existing !== undefined || address === null) return existing;

    const endpoint: Endpoint = {
      ...address,
      url,
      id: qualifyAddress(address.place, caller),
      resolved: new Set(),
      clusters: new Set(),
      trouble: TROUBLE.none,
      identity: { url },
    };
    // A new endpoint looks up its service at once, because an address that appears only in a crash or a baseline is
    // first seen after the constructor has assigned the identities.
    endpoint.identity = { url: this.findServiceUrl(endpoint) ?? url };
    endpointsByScope.set(scope, endpoint);
    this.endpoints.push(endpoint);
    return endpoint;
  }

  private addMember(member: Watched): void {
    const { service, status, tags } = member;
    this.isAnsweringByService.set(service, this.isAnsweringByService.get(service) === true || isAnswering(member));
    const namespace = namespaceIn(tags);
    if (namespace) this.servicesByNamespacedHost.set(`${service}.${namespace}`, service);
    const report = status === 'LEFT' || member.isReplaced ? undefined : this.facts.reports?.findReport(member);
    if (report === undefined) return;
    for (const call of report.calls) {
      const endpoint = this.getEndpoint(call.to, member);
      if (endpoint === undefined) continue;
      const outbound = report.peers?.outbound.find(({ to }) => to === call.to);
      if (outbound !== undefined) recordConnection(endpoint, outbound, member);
      if (!report.isStale && (call.failures ?? call.overdue)) recordTrouble(endpoint, call);
    }
  }

  /** Returns a URL of the service that stands behind the endpoint, or undefined if the endpoint is a dependency. */
  private findServiceUrl(endpoint: Endpoint): string | undefined {
    const alias = findAlias(endpoint, this.facts.aliases ?? {});
    if (alias?.includes(':')) return undefined;
    // An alias counts only if its service has members, so that a mistyped alias does not invent a service.
    if (alias !== undefined && this.isAnsweringByService.has(alias)) {
      // If callers cannot connect to the address while the service answers, blame the proxy at that address instead.
      const isProxyDown = endpoint.isUnconnected && this.isAnsweringByService.get(alias);
      return isProxyDown ? undefined : `muster://${alias}`;
    }
    if (this.findOwner(endpoint) !== null) return endpoint.url;
    return this.findServiceUrlByIps(endpoint) ?? this.findServiceUrlByName(endpoint);
  }

  /** Returns a URL of a service if all IP addresses of the endpoint belong to members of that one service. */
  private findServiceUrlByIps({ scheme, resolved }: Endpoint): string | undefined {
    const places = Array.from(resolved, (qualified) => qualified.split('@')[0] ?? '');
    const [owner, ...otherOwners] = new Set(places.map((place) => this.findOwner({ scheme, place })?.service));
    if (owner === undefined || otherOwners.length > 0) return undefined;
    return places.length === 1 ? `${scheme}://${places[0]}` : `muster://${owner}`;
  }

  private findServiceUrlByName({ scheme, id, resolved }: Endpoint): string | undefined {
    // Only HTTP and gRPC addresses are matched by name, because a database is often named after the
    // service that uses it.
    if (!hasVirtualHosts(scheme)) return undefined;
    // A name like `stock.shop` could be a public domain, so the name counts only if it resolves to
    // a private IP address.
    const namespacedService = resolved.size > 0 ? this.servicesByNamespacedHost.get(stripPort(id)) : undefined;
    const service = this.names.all.get(id)?.service ?? namespacedService;
    return service ? `muster://${service}` : undefined;
  }
}

/** Adds the IP addresses and the cluster id that one caller reports to the endpoint. */
function recordConnection(endpoint: Endpoint, { ips = [], cluster, proxy }: Outbound, caller: Watched): void {
  if (!proxy) for (const ip of ips) endpoint.resolved.add(qualifyIpAddress(ip + extractPort(endpoint.place), caller));
  if (cluster === undefined) return;
  // The name of a Redis cluster identifies that cluster only within the caller's namespace. Redis reports no unique id,
  // and the name merely comes from settings.
  endpoint.clusters.add(endpoint.scheme === 'redis' ? `${cluster}@${namespaceIn(caller.tags)}` : cluster);
}

function recordTrouble(endpoint: Endpoint, call: CallReport): void {
  endpoint.trouble = Math.max(endpoint.trouble, rateTrouble(call));
  endpoint.isFailing ||= selectOutageReports([call], { isOpen: false }).length > 0;
  endpoint.isUnconnected ||= call.step !== undefined;
}

function rateTrouble(call: CallReport): number {
  if (isUnreached(call)) return TROUBLE.unreached;
  return call.failures?.streak ? TROUBLE.failing : TROUBLE.none;
}

const qualifyIpAddress = (place: string, caller: Watched): string =>
  isLoopback(stripPort(place)) ? qualifyAddress(addressIn(`tcp://${place}`)?.place ?? place, caller) : place;

/**
 * Lists the aliases of all dependencies without running a diagnosis, so that follower coordinators can list them too.
 */
export const aliasesOf = (facts: IdentityFacts, names: ServiceNames): Map<string, string[]> =>
  new Identities(facts, learnServiceNames(facts, names), new Set()).listAliases();
