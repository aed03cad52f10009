/** Who stands behind each address that members call: a service, or a server that may have other names and nodes. */
import type { CallReport, Problem } from '@muster/contracts';
import { namespaceIn } from '@muster/membership';
import {
  type Address,
  addressIn,
  dependencyKeyOf,
  failingAmong,
  hostIn,
  type Identity,
  isUnreached,
  type Owner,
  ownersAmong,
} from '@muster/reports';
import { type Facts, serviceKey, type Watched } from '../input/facts.js';
import { hasVirtualHosts, isIp, isLoopback, machineOf, portIn, qualified } from './hosts.js';
import { isAnswering } from './members.js';
import { learnedNames, type ServiceNames } from './service-names.js';

export type IdentityFacts = Pick<Facts, 'members' | 'reports' | 'aliases'>;

export const ALIASES_MAX = 20;

/** One address, as the callers in one namespace or on one machine see it. */
interface Endpoint extends Address {
  readonly url: string;
  /** Its qualified address. */
  readonly id: string;
  /** The qualified addresses that it resolves to. */
  readonly resolved: Set<string>;
  readonly clusters: Set<string>;
  /** 2: calls do not reach it. 1: they fail there. */
  trouble: number;
  /** For some caller, that is more than a stray error. */
  isFailing?: boolean;
  /** Calls fail before they are sent. */
  isUnconnected?: boolean;
  identity: Identity;
}

interface Parsed {
  readonly address: Address | null;
  readonly isLocal: boolean;
  /** By the machine of the caller if it is local, else by its namespace. */
  readonly byScope: Map<string | undefined, Endpoint>;
}

class DisjointSets {
  private readonly parents = new Map<string, string>();

  rootOf(id: string): string {
    let root = id;
    for (let next = this.parents.get(root); next !== undefined; next = this.parents.get(root)) root = next;
    if (root !== id) this.parents.set(id, root);
    return root;
  }

  join(one: string, other: string): void {
    const [a, b] = [this.rootOf(one), this.rootOf(other)];
    if (a !== b) this.parents.set(a, b);
  }
}

export class Identities {
  private readonly byUrl = new Map<string, Parsed>();
  private readonly endpoints: Endpoint[] = [];
  private readonly ownerOf: (address: Address) => Owner | null;
  private readonly isServed = new Map<string, boolean>();
  /** By `SERVICE.NAMESPACE`. */
  private readonly namespaced = new Map<string, string>();

  /** `known`: the keys of the problems that are open, or have just ended. `open`: those that are open. */
  constructor(
    private readonly facts: IdentityFacts,
    private readonly names: ServiceNames,
    private readonly known: Pick<ReadonlySet<string>, 'has'>,
    private readonly open: readonly Pick<Problem, 'key' | 'aliases'>[] = [],
  ) {
    this.ownerOf = ownersAmong(facts.members);
    for (const member of facts.members) this.gather(member);
    const rest = this.endpoints.filter((one) => {
      const url = this.serviceUrlOf(one);
      if (url !== undefined) one.identity = { url };
      return url === undefined;
    });
    this.join(rest);
  }

  /** Without a caller, the address is taken as it is written. */
  readonly of = (url: string, caller: Watched | undefined): Identity =>
    (caller && this.endpointOf(url, caller)?.identity) ?? { url };

  /** The service that an address names by its spelling alone. */
  ownerAt(url: string): string | undefined {
    const address = this.byUrl.get(url)?.address ?? addressIn(url);
    return address === null ? undefined : this.ownerOf(address)?.service;
  }

  /** By the key of each address: that of its service, or those of its other names and nodes. */
  aliases(): Map<string, string[]> {
    const all = new Map<string, string[]>();
    const listed = this.endpoints.filter(({ url }) => this.ownerAt(url) === undefined);
    const keyOf = ({ identity: { url } }: Endpoint): string => {
      const service = this.ownerAt(url);
      return service === undefined ? (dependencyKeyOf(url) ?? url) : serviceKey(service);
    };
    for (const [whole, own] of Map.groupBy(listed, keyOf)) {
      const keys = [...new Set([whole, ...own.map(({ place }) => `dependency/${place}`)])];
      const shown = whole.startsWith('service/') ? [whole] : keys.toSorted().slice(0, ALIASES_MAX);
      for (const key of keys.length > 1 ? keys : [])
        all.set(
          key,
          shown.filter((one) => one !== key),
        );
    }
    return all;
  }

  /** Undefined unless its callers report one. */
  clusterOf(url: string, caller: Watched): string | undefined {
    return this.endpointOf(url, caller)?.clusters.values().next().value;
  }

  /** Undefined for what is no address of a server. Thousands of members call the same few, so each is parsed once. */
  private endpointOf(url: string, caller: Watched): Endpoint | undefined {
    let parsed = this.byUrl.get(url);
    if (parsed === undefined) {
      const address = url.startsWith('muster:') ? null : addressIn(url);
      parsed = { address, isLocal: isLoopback(hostIn(address?.place ?? '')), byScope: new Map() };
      this.byUrl.set(url, parsed);
    }
    const { address, isLocal, byScope } = parsed;
    const scope = isLocal ? machineOf(caller) : namespaceIn(caller.tags);
    let endpoint = byScope.get(scope);
    if (endpoint !== undefined || address === null) return endpoint;
    const id = qualified(address.place, caller);
    endpoint = { ...address, url, id, resolved: new Set(), clusters: new Set(), trouble: 0, identity: { url } };
    // An address that only last words or baselines name comes after the joining.
    endpoint.identity = { url: this.serviceUrlOf(endpoint) ?? url };
    byScope.set(scope, endpoint);
    this.endpoints.push(endpoint);
    return endpoint;
  }

  private gather(member: Watched): void {
    const { service, status, tags } = member;
    this.isServed.set(service, this.isServed.get(service) === true || isAnswering(member));
    if (namespaceIn(tags)) this.namespaced.set(`${service}.${namespaceIn(tags)}`, service);
    const report = status === 'LEFT' || member.isReplaced ? undefined : this.facts.reports?.of(member);
    for (const call of report?.calls ?? []) {
      const endpoint = this.endpointOf(call.to, member);
      if (endpoint === undefined) continue;
      const { ips = [], cluster, proxy } = report?.peers?.outbound.find(({ to }) => to === call.to) ?? {};
      for (const ip of proxy ? [] : ips) endpoint.resolved.add(resolvedAddressOf(ip + portIn(endpoint.place), member));
      // Redis has no id, so its clients give a name from their settings, which holds only in their namespace.
      if (cluster !== undefined)
        endpoint.clusters.add(endpoint.scheme === 'redis' ? `${cluster}@${namespaceIn(tags)}` : cluster);
      if (report?.isStale || !(call.failures ?? call.overdue)) continue;
      endpoint.trouble = Math.max(endpoint.trouble, troubleOf(call));
      endpoint.isFailing ||= failingAmong([call], { isOpen: false }).length > 0;
      endpoint.isUnconnected ||= call.step !== undefined;
    }
  }

  private aliasOf({ place }: Address): string | undefined {
    const { aliases = {} } = this.facts;
    return Object.hasOwn(aliases, place) ? aliases[place] : undefined;
  }

  private otherAddressOf(address: Address): string | undefined {
    const alias = this.aliasOf(address);
    return alias?.includes(':') ? alias : undefined;
  }

  /** Undefined for a dependency. */
  private serviceUrlOf(endpoint: Endpoint): string | undefined {
    const { url, scheme, id, resolved } = endpoint;
    const alias = this.aliasOf(endpoint);
    if (alias?.includes(':')) return undefined;
    // A mistyped alias must not invent a service. A proxy that cannot be reached while its service runs is at fault itself.
    if (alias !== undefined && this.isServed.has(alias))
      return endpoint.isUnconnected && this.isServed.get(alias) ? undefined : `muster://${alias}`;
    if (this.ownerOf(endpoint) !== null) return url;
    const places = Array.from(resolved, (one) => one.split('@')[0] ?? '');
    const [owner, ...others] = new Set(places.map((place) => this.ownerOf({ scheme, place })?.service));
    if (owner !== undefined && others.length === 0)
      return places.length === 1 ? `${scheme}://${places[0]}` : `muster://${owner}`;
    // `stock.shop` may also be somebody's public domain.
    const namespaced = resolved.size > 0 ? this.namespaced.get(hostIn(id)) : undefined;
    // A database is often named after the service that owns it.
    const service = hasVirtualHosts(scheme) && (this.names.all.get(id)?.service ?? namespaced);
    return service ? `muster://${service}` : undefined;
  }

  private join(all: readonly Endpoint[]): void {
    const [servers, wholes] = [new DisjointSets(), new DisjointSets()];
    const aliased = new Set(Object.values(this.facts.aliases ?? {}));
    for (const endpoint of all) {
      const { id, scheme, place, resolved, clusters } = endpoint;
      const aliases = [this.otherAddressOf(endpoint) ?? [], aliased.has(place) ? place : []].flat();
      const ids = Array.from(clusters, (one) => `cluster/${one}`);
      // A name of several servers is none of them. A Kafka client counts all its calls under one broker.
      const same = [
        ...(hasVirtualHosts(scheme) || resolved.size === 0 ? [] : [[...resolved].sort().join()]),
        ...(scheme === 'kafka' ? ids : []),
      ];
      for (const other of same) servers.join(id, other);
      for (const other of [...same, ...ids, ...aliases.map((one) => `alias/${one}`)]) wholes.join(id, other);
    }
    for (const own of Map.groupBy(all, ({ id }) => wholes.rootOf(id)).values()) {
      const place = this.findFormerPlace(own) ?? this.placeOf(own, servers);
      for (const one of own) one.identity = { url: `${one.scheme}://${place}`, server: servers.rootOf(one.id) };
    }
  }

  /**
   * An open problem keeps its key when the callers that used this name have stopped, and others still fail on the same
   * server. A new key would be sent as a new problem, and would end the acknowledgement.
   */
  private findFormerPlace(own: readonly Endpoint[]): string | undefined {
    const failing = own.filter(({ isFailing, scheme }) => isFailing && !hasVirtualHosts(scheme));
    const problem = this.open.find(
      ({ key, aliases = [] }) =>
        key.startsWith('dependency/') && failing.some(({ place }) => aliases.includes(`dependency/${place}`)),
    );
    if (problem === undefined) return undefined;
    const former = problem.key.slice('dependency/'.length);
    return this.endpoints.some(({ place }) => place === former) ? undefined : former;
  }

  /** That of the server which fails, and rather a name than a number. A problem keeps its key until another one fails. */
  private placeOf(own: readonly Endpoint[], servers: DisjointSets): string {
    const isNamed = ({ place }: Endpoint): number => Number(!isIp(hostIn(place)) && !isLoopback(hostIn(place)));
    const sorted = own.toSorted(
      (a, b) =>
        b.trouble - a.trouble ||
        isNamed(b) - isNamed(a) ||
        a.place.length - b.place.length ||
        (a.place < b.place ? -1 : 1),
    );
    const worst = own.filter(({ trouble }) => trouble === sorted[0]?.trouble);
    const troubled = new Set(worst.map(({ id }) => servers.rootOf(id)));
    const better = new Set(own.map(({ place }) => place));
    for (const { id, place } of own) if (troubled.has(servers.rootOf(id))) better.delete(place);
    const all = [...own.flatMap((one) => this.otherAddressOf(one) ?? []), ...sorted.map(({ place }) => place)];
    const fitting = all.filter((place) => !better.has(place));
    const kept = worst.some(({ isFailing }) => isFailing) ? fitting : all;
    return kept.find((place) => this.known.has(`dependency/${place}`)) ?? fitting[0] ?? '';
  }
}

const resolvedAddressOf = (place: string, caller: Watched): string =>
  isLoopback(hostIn(place)) ? qualified(addressIn(`tcp://${place}`)?.place ?? place, caller) : place;

const troubleOf = (call: CallReport): number => (isUnreached(call) ? 2 : Number(Boolean(call.failures?.streak)));

/** For the list of dependencies, which followers answer too. */
export const aliasesOf = (facts: IdentityFacts, names: ServiceNames): Map<string, string[]> =>
  new Identities(facts, learnedNames(facts, names), new Set()).aliases();
