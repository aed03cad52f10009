/** Who is there: services with their members, the targets that they call, and the services behind consumer groups. */
import type { ConsumerGroup } from '@muster/contracts';
import { addressIn, ownersAmong, type Target, targetsOf } from '@muster/reports';
import { type Facts, groupKey, nameIn, serviceKey, type Watched } from '../input/facts.js';
import type { Past } from '../input/past.js';
import { isCounted, isExcused, isServing } from './members.js';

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

function usualCallers({ members, reports }: Facts): Map<string, Map<string, number>> {
  const all = new Map<string, Map<string, number>>();
  const ownerOf = ownersAmong(members);
  for (const [caller, { series }] of reports?.baselines ?? [])
    for (const { name, outcomes } of series.values()) {
      const address = addressIn(name);
      const callee = address && ownerOf(address)?.service;
      if (!callee || callee === caller) continue;
      const [own, key] = [all.get(callee) ?? new Map<string, number>(), serviceKey(caller)];
      all.set(callee, own.set(key, (own.get(key) ?? 0) + outcomes.failures.state.usual.count));
    }
  return all;
}

export class Topology {
  /** By the key of a group. One whose consumers have died no longer names them, so this is handed on. */
  readonly consumers = new Map<string, string>();
  private readonly byName = new Map<string, Service>();
  private callers: Map<string, Map<string, number>> | undefined;
  private known: { readonly all: readonly Target[]; readonly byUrl: ReadonlyMap<string, Target> } | undefined;

  constructor(
    private readonly facts: Facts,
    private readonly open: ReadonlySet<string>,
    consumersBefore: ReadonlyMap<string, string>,
  ) {
    const { members, minMembers, groups } = facts;
    for (const [name, all] of Map.groupBy(members, ({ service }) => service)) this.add(name, all);
    for (const name of Object.keys(minMembers)) this.service(name);
    const names = new Map((groups?.length ? members : []).map(({ nodeId, service }) => [nodeId, service]));
    for (const group of groups ?? []) {
      const name = names.get(group.members[0] ?? '') ?? consumersBefore.get(groupKey(group));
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

  targetAt(url: string): Target | undefined {
    return this.resolved.byUrl.get(url);
  }

  /** By the key of each service that has called it in the last days: about a day's calls. */
  usualCallersOf({ name }: Service): ReadonlyMap<string, number> {
    return (this.callers ??= usualCallers(this.facts)).get(name) ?? new Map();
  }

  /** The key of each address that is called or checked. */
  keysByUrl(): Map<string, string> {
    const keys = new Map<string, string>();
    for (const { service, checked } of this.facts.members)
      for (const { url } of checked?.checks ?? []) if (url !== null) keys.set(url, serviceKey(service));
    for (const [url, { key }] of this.resolved.byUrl) keys.set(url, key);
    return keys;
  }

  /** A server that no member has reported a call to. */
  static keyOfUnknown(url: string): string | undefined {
    const address = addressIn(url);
    return address === null ? undefined : `dependency/${address.place}`;
  }

  private get resolved(): NonNullable<Topology['known']> {
    if (this.known !== undefined) return this.known;
    const { members, reports } = this.facts;
    const all = reports === undefined ? [] : targetsOf({ members, reports, open: this.open });
    const byUrl = new Map<string, Target>();
    for (const target of all)
      for (const some of [target.calls, target.excused]) for (const { to } of some) byUrl.set(to, target);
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
