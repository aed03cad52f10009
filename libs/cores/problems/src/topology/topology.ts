/** Who is there: services with their members, the targets that they call, and the services behind consumer groups. */
import type { ConsumerGroup } from '@muster/contracts';
import { type Calls, dependencyKeyOf, type Target, targetsOf } from '@muster/reports';
import { type Facts, groupKey, nameIn, serviceKey, type Watched } from '../input/facts.js';
import type { Past } from '../input/past.js';
import { Identities } from './identities.js';
import { isCounted, isExcused, isServing } from './members.js';
import { learnedNames, NO_NAMES, type ServiceNames } from './service-names.js';
import { type UpstreamEvidence, upstreamsOf } from './upstreams.js';

export const COORDINATOR = 'coordinator';
/** The tag with which members name the least number of them that their service needs. */
const MIN_MEMBERS_TAG = 'minMembers';

export interface Service {
  readonly name: string;
  readonly key: string;
  /** All listed members. */
  readonly all: readonly Watched[];
  /** Those that are meant to serve. */
  readonly expected: readonly Watched[];
  readonly servingCount: number;
  /** The required number of members, if the service has fewer; else null. */
  readonly needed: number | null;
}

/** What one evaluation hands to the next, because members that have died no longer show it. */
export interface Learned {
  /** By the key of a group: the service that consumes for it. */
  readonly consumers: ReadonlyMap<string, string>;
  readonly names: ServiceNames;
}

export const NOTHING_LEARNED: Learned = { consumers: new Map(), names: NO_NAMES };

/** What every later stage is given. */
export interface Context {
  readonly facts: Facts;
  readonly past: Past;
  readonly topology: Topology;
}

/** The newest process decides, so that a rollout can change a tag. */
export function tagOf(members: readonly Watched[], tag: string): string {
  const newest = members.reduce<Watched | null>(
    (best, one) => (best === null || one.incarnation > best.incarnation ? one : best),
    null,
  );
  return newest?.tags[tag]?.trim() ?? '';
}

function usualCallers(
  { reports }: Facts,
  serviceAt: (url: string, caller: string) => string | undefined,
): Map<string, Map<string, number>> {
  const all = new Map<string, Map<string, number>>();
  for (const [caller, { series }] of reports?.baselines ?? [])
    for (const { name, outcomes } of series.values()) {
      const callee = serviceAt(name, caller);
      if (!callee || callee === caller) continue;
      const [own, key] = [all.get(callee) ?? new Map<string, number>(), serviceKey(caller)];
      all.set(callee, own.set(key, (own.get(key) ?? 0) + outcomes.failures.state.usual.count));
    }
  return all;
}

export class Topology {
  readonly learned: Learned;
  private readonly upstreams = new Map<Target, ReadonlyMap<string, UpstreamEvidence>>();
  private knownIdentities: Identities | undefined;
  private readonly consumers = new Map<string, string>();
  private readonly byName = new Map<string, Service>();
  private callers: Map<string, Map<string, number>> | undefined;
  private known:
    | { readonly all: readonly Target[]; readonly byUrl: ReadonlyMap<string, ReadonlyMap<string, Target>> }
    | undefined;

  constructor(
    private readonly facts: Facts,
    private readonly past: Pick<Past, 'open' | 'openAt' | 'problems'>,
    before: Learned,
  ) {
    this.learned = { consumers: this.consumers, names: learnedNames(facts, before.names) };
    const { members, minMembers, groups } = facts;
    for (const [name, all] of Map.groupBy(members, ({ service }) => service)) this.add(name, all);
    for (const name of Object.keys(minMembers)) this.service(name);
    const names = new Map((groups?.length ? members : []).map(({ nodeId, service }) => [nodeId, service]));
    for (const group of groups ?? []) {
      const name = names.get(group.members[0] ?? '') ?? before.consumers.get(groupKey(group));
      if (name !== undefined) this.consumers.set(groupKey(group), name);
    }
  }

  get services(): Service[] {
    return [...this.byName.values()];
  }

  /** A service may be called, or crash at its start, without having a member. */
  service(name: string): Service {
    return this.byName.get(name) ?? this.add(name, []);
  }

  serviceAt(key: string): Service | undefined {
    return key === serviceKey(nameIn(key)) ? this.service(nameIn(key)) : undefined;
  }

  consumerOf(group: ConsumerGroup): Service | undefined {
    const name = this.consumers.get(groupKey(group));
    return name === undefined ? undefined : this.service(name);
  }

  /** It visits every call of every member, so it is computed only when a stage asks. */
  get targets(): readonly Target[] {
    return this.resolved.all;
  }

  /** One name may mean different servers to the services of two namespaces. */
  targetAt(url: string, caller: Service): Target | undefined {
    const all = this.resolved.byUrl.get(url);
    return all?.get(caller.name) ?? all?.values().next().value;
  }

  /** By name: the services that may be behind it. */
  upstreamsOf(target: Target): ReadonlyMap<string, UpstreamEvidence> {
    const all = this.upstreams.get(target) ?? upstreamsOf(target, this.facts);
    this.upstreams.set(target, all);
    return all;
  }

  clusterOf({ to, from }: Calls): string | undefined {
    return this.identities.clusterOf(to, from);
  }

  /** Whether the API and the metrics have a dependency for that address, whoever stands behind it. */
  isListedAsDependency(url: string): boolean {
    return this.identities.ownerAt(url) === undefined;
  }

  /** By the key of each service that has called it in the last days: about a day's calls. */
  usualCallersOf({ name }: Service): ReadonlyMap<string, number> {
    this.callers ??= usualCallers(this.facts, (url, caller) =>
      this.identities.ownerAt(this.identities.of(url, this.byName.get(caller)?.all[0]).url),
    );
    return this.callers.get(name) ?? new Map();
  }

  /** The key of each address that is called or checked. */
  keysByUrl(): Map<string, string> {
    const keys = new Map<string, string>();
    for (const { service, checked } of this.facts.members)
      for (const { url } of checked?.checks ?? []) if (url !== null) keys.set(url, serviceKey(service));
    for (const [url, all] of this.resolved.byUrl) for (const { key } of all.values()) keys.set(url, key);
    return keys;
  }

  /** For an address that no living member has reported a call to. */
  keyOfUnknown(url: string, { all: [caller] }: Service): string | undefined {
    const known = this.identities.of(url, caller).url;
    const service = known === url ? undefined : this.identities.ownerAt(known);
    return service === undefined ? dependencyKeyOf(known) : serviceKey(service);
  }

  private get identities(): Identities {
    const { openAt, problems } = this.past;
    return (this.knownIdentities ??= new Identities(this.facts, this.learned.names, openAt, problems));
  }

  private get resolved(): NonNullable<Topology['known']> {
    if (this.known !== undefined) return this.known;
    const { members, reports } = this.facts;
    const all = reports === undefined ? [] : targetsOf({ members, reports, open: this.past.open }, this.identities.of);
    const byUrl = new Map<string, Map<string, Target>>();
    for (const target of all)
      for (const some of [target.calls, target.excused])
        for (const { to, from } of some)
          byUrl.set(to, (byUrl.get(to) ?? new Map<string, Target>()).set(from.service, target));
    return (this.known = { all, byUrl });
  }

  private add(name: string, all: readonly Watched[]): Service {
    const { minMembers } = this.facts;
    const expected = all.filter((member) => !isExcused(member));
    const tagged = Number(/^\d{1,6}$/.exec(tagOf(all, MIN_MEMBERS_TAG))?.[0] ?? 0);
    const least = Object.hasOwn(minMembers, name) ? (minMembers[name] ?? 0) : tagged;
    const needed = least > 0 && all.filter(isCounted).length < least ? least : null;
    const servingCount = expected.filter(isServing).length;
    const service = { name, key: serviceKey(name), all, expected, servingCount, needed };
    this.byName.set(name, service);
    return service;
  }
}
