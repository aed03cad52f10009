/**
 * Describes the cluster for one evaluation: the services with their members, the targets that the members call, and the
 * service behind each consumer group. Anything that must visit every call of every member is computed on first use.
 */
import type { ConsumerGroup } from '@muster/contracts';
import { type Calls, buildDependencyKey, type Target, listCallTargets, listUnreadTargets } from '@muster/reports';
import { type Facts, buildConsumerGroupKey, extractKeyName, buildServiceKey, type Watched } from '../input/facts.js';
import type { Past } from '../input/past.js';
import { Identities } from './identities.js';
import { isCounted, isExcused, listServing } from './members.js';
import { learnServiceNames, NO_NAMES, type ServiceNames } from './service-names.js';
import { findUpstreams, type UpstreamEvidence } from './upstreams.js';

export const COORDINATOR = 'coordinator';
/** Members use this tag to state the minimum number of members that their service needs. */
const MIN_MEMBERS_TAG = 'minMembers';

export interface Service {
  readonly name: string;
  readonly key: string;
  /** All listed members of the service, including members that have left. */
  readonly all: readonly Watched[];
  /** The members that are expected to serve. Members that have left or that an operator took out are not included. */
  readonly expected: readonly Watched[];
  /** The members that take requests and can answer them. A drained member is among them if no other can. */
  readonly serving: readonly Watched[];
  readonly servingCount: number;
  /** The minimum number of members if the service has fewer than that minimum, and null otherwise. */
  readonly needed: number | null;
}

/**
 * Holds the knowledge about the topology that is passed to the next evaluation, because dead members report nothing.
 */
export interface Learned {
  /** Maps the key of a consumer group to the name of the service that runs the group's consumers. */
  readonly consumers: ReadonlyMap<string, string>;
  readonly names: ServiceNames;
}

export const NOTHING_LEARNED: Learned = { consumers: new Map(), names: NO_NAMES };

/** The context is the input that every stage after the topology receives. */
export interface Context {
  readonly facts: Facts;
  readonly past: Past;
  readonly topology: Topology;
}

interface TargetIndex {
  readonly targets: readonly Target[];
  /** Maps a called URL, and then the name of the calling service, to the target. */
  readonly byUrl: ReadonlyMap<string, ReadonlyMap<string, Target>>;
}

/** Returns the value of a tag on the newest of the members, so that a rollout can change the value. */
export function readNewestTag(members: readonly Watched[], tag: string): string {
  let newest: Watched | undefined;
  for (const member of members) if (newest === undefined || member.incarnation > newest.incarnation) newest = member;
  return newest?.tags[tag]?.trim() ?? '';
}

/** True if an agent has reported a request, message or job of the service, which proves that it can observe them. */
export const isObserved = ({ all }: Service, { reports }: Facts): boolean =>
  all.some((member) => reports?.findReport(member)?.hasWork);

export class Topology {
  readonly learned: Learned;
  private readonly servicesByName = new Map<string, Service>();
  private readonly consumersByGroupKey = new Map<string, string>();
  private readonly cachedUpstreams = new Map<Target, ReadonlyMap<string, UpstreamEvidence>>();
  private cachedIdentities: Identities | undefined;
  private cachedUsualCalls: Map<string, Map<string, number>> | undefined;
  private cachedTargetIndex: TargetIndex | undefined;

  constructor(
    private readonly facts: Facts,
    private readonly past: Pick<Past, 'open' | 'openAt' | 'problems'>,
    previous: Learned,
  ) {
    this.learned = { consumers: this.consumersByGroupKey, names: learnServiceNames(facts, previous.names) };
    for (const [name, members] of Map.groupBy(facts.members, ({ service }) => service)) this.addService(name, members);
    for (const name of Object.keys(facts.minMembers)) this.getService(name);
    this.learnConsumers(previous);
  }

  get services(): Service[] {
    return [...this.servicesByName.values()];
  }

  /**
   * Returns the service with the given name, and adds an empty service if the name is new. A service without members
   * can still be called, or can crash at its start.
   */
  getService(name: string): Service {
    return this.servicesByName.get(name) ?? this.addService(name, []);
  }

  /** Returns the service that a problem key names, or undefined if the key does not start with `service/`. */
  findServiceByKey(key: string): Service | undefined {
    const name = extractKeyName(key);
    return key === buildServiceKey(name) ? this.getService(name) : undefined;
  }

  findConsumer(group: ConsumerGroup): Service | undefined {
    const name = this.consumersByGroupKey.get(buildConsumerGroupKey(group));
    return name === undefined ? undefined : this.getService(name);
  }

  /**
   * Returns all services and dependencies that members call. The first use is expensive, because it visits every call.
   */
  get targets(): readonly Target[] {
    return this.targetIndex.targets;
  }

  /**
   * Returns the target behind a URL. The caller matters, because one name may mean different servers in two namespaces.
   */
  findTargetByUrl(url: string, caller: Service): Target | undefined {
    const targetsByCaller = this.targetIndex.byUrl.get(url);
    return targetsByCaller?.get(caller.name) ?? targetsByCaller?.values().next().value;
  }

  /** Returns the names of the services that may be behind a server without an agent, each with its evidence. */
  listUpstreams(target: Target): ReadonlyMap<string, UpstreamEvidence> {
    const upstreams = this.cachedUpstreams.get(target) ?? findUpstreams(target, this.facts);
    this.cachedUpstreams.set(target, upstreams);
    return upstreams;
  }

  findClusterId({ to, from }: Calls): string | undefined {
    return this.identities.findClusterId(to, from);
  }

  /**
   * True if the API and the metrics list the URL as a dependency. They do so unless the URL names a service directly,
   * without an alias or a learned name.
   */
  isListedAsDependency(url: string): boolean {
    return this.identities.findServiceNamedBy(url) === undefined;
  }

  /**
   * Lists the services that have called the given service in recent days. The result maps the key of each caller to the
   * number of calls that it makes in about one day.
   */
  listUsualCallers({ name }: Service): ReadonlyMap<string, number> {
    this.cachedUsualCalls ??= this.countUsualCalls();
    return this.cachedUsualCalls.get(name) ?? new Map();
  }

  /** Maps each URL that a member calls, or that a health check requests, to the key of its service or dependency. */
  indexKeysByUrl(): Map<string, string> {
    const keys = new Map<string, string>();
    for (const { service, checked } of this.facts.members)
      for (const { url } of checked?.checks ?? []) if (url !== null) keys.set(url, buildServiceKey(service));
    for (const [url, targetsByCaller] of this.targetIndex.byUrl)
      for (const { key } of targetsByCaller.values()) keys.set(url, key);
    return keys;
  }

  /** Returns the key of the service or dependency behind a URL that no living member has reported a call to. */
  findKeyOfUnreported(url: string, { all: [caller] }: Service): string | undefined {
    const identifiedUrl = this.identities.identify(url, caller).url;
    const service = identifiedUrl === url ? undefined : this.identities.findServiceNamedBy(identifiedUrl);
    return service === undefined ? buildDependencyKey(identifiedUrl) : buildServiceKey(service);
  }

  private get identities(): Identities {
    this.cachedIdentities ??= new Identities(this.facts, this.learned.names, this.past.openAt, this.past.problems);
    return this.cachedIdentities;
  }

  private get targetIndex(): TargetIndex {
    this.cachedTargetIndex ??= this.buildTargetIndex();
    return this.cachedTargetIndex;
  }

  private buildTargetIndex(): TargetIndex {
    const { members, reports } = this.facts;
    const targets =
      reports === undefined
        ? []
        : listCallTargets({ members, reports, open: this.past.open }, this.identities.identify);
    if (reports !== undefined) targets.push(...listUnreadTargets(members, reports, targets));
    const byUrl = new Map<string, Map<string, Target>>();
    for (const target of targets)
      for (const calls of [target.calls, target.excused])
        for (const { to, from } of calls)
          byUrl.set(to, (byUrl.get(to) ?? new Map<string, Target>()).set(from.service, target));
    return { targets, byUrl };
  }

  /** Maps the name of each called service, and then the key of each calling service, to the usual number of calls. */
  private countUsualCalls(): Map<string, Map<string, number>> {
    const countsByCallee = new Map<string, Map<string, number>>();
    for (const [caller, { series }] of this.facts.reports?.baselines ?? [])
      for (const { name, ledger } of series.values()) {
        const { url } = this.identities.identify(name, this.servicesByName.get(caller)?.all[0]);
        const callee = this.identities.findServiceNamedBy(url);
        if (!callee || callee === caller) continue;
        const counts = countsByCallee.get(callee) ?? new Map<string, number>();
        const callerKey = buildServiceKey(caller);
        counts.set(callerKey, (counts.get(callerKey) ?? 0) + ledger.failures.usual.count);
        countsByCallee.set(callee, counts);
      }
    return countsByCallee;
  }

  /**
   * Records which service consumes for each group. A group whose consumers have all died keeps its previous service.
   */
  private learnConsumers(previous: Learned): void {
    const { members, groups } = this.facts;
    if (!groups?.length) return;
    const servicesByNodeId = new Map(members.map(({ nodeId, service }) => [nodeId, service]));
    for (const group of groups) {
      const name = servicesByNodeId.get(group.members[0] ?? '') ?? previous.consumers.get(buildConsumerGroupKey(group));
      if (name !== undefined) this.consumersByGroupKey.set(buildConsumerGroupKey(group), name);
    }
  }

  private addService(name: string, members: readonly Watched[]): Service {
    const { minMembers } = this.facts;
    const serving = listServing(members);
    const lastResort = new Set(serving.filter(isExcused));
    const expected = members.filter((member) => !isExcused(member) || lastResort.has(member));
    const taggedMinimum = Number(/^\d{1,6}$/.exec(readNewestTag(members, MIN_MEMBERS_TAG))?.[0] ?? 0);
    const minimum = Object.hasOwn(minMembers, name) ? (minMembers[name] ?? 0) : taggedMinimum;
    const needed = minimum > 0 && members.filter(isCounted).length < minimum ? minimum : null;
    const service = {
      name,
      key: buildServiceKey(name),
      all: members,
      expected,
      serving,
      servingCount: serving.length,
      needed,
    };
    this.servicesByName.set(name, service);
    return service;
  }
}
