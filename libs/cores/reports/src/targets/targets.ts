/**
 * This file groups the calls that members report by their target, and decides which of the calls are failing. A target
 * is a service of the cluster, or a dependency such as a database.
 */
import type { CallReport } from '@muster/contracts';
import { isInRotation } from '@muster/membership';
import {
  addressIn,
  DESTINATION,
  isDestination,
  type Member,
  formatAddressName,
  type Owner,
  createOwnerFinder,
} from './addresses.js';
import { findReceivers } from './destinations.js';
import { addLostCalls, hasLostCalls } from './lost-calls.js';
import type { Calls, Target } from './target.js';
import {
  findLargestGroup,
  selectOutageReports,
  type Judging,
  preferUnreachedCalls,
  type OfServer,
  keepCallsToSameServers,
} from '../ledger/window.js';
import { STARTED_MS } from '../policy/index.js';
import type { ReportsView } from '../view.js';

export type { Calls, Target } from './target.js';

/** An identity says which server is really behind an address that a member calls. */
export interface Identity extends OfServer {
  /** Calls to all addresses that have the same identity are grouped under this URL. */
  readonly url: string;
}

export interface TargetFacts {
  readonly members: readonly Member[];
  readonly reports: ReportsView;
  /** This set holds the keys of the problems that are open. */
  readonly open: ReadonlySet<string>;
}

type Identify = (url: string, from: Member) => Identity;

/** Finds the target of a URL, and the owner if the URL belongs to a service. Returns null if the URL has no target. */
export type Resolver = (url: string) => Resolved | null;

interface Resolved {
  readonly target: Target;
  readonly owner: Owner | null;
}

/**
 * Lists all targets that members call. `identify` can merge several addresses into one target. Without `identify`, each
 * address that belongs to no service is a separate dependency.
 */
export function listCallTargets(facts: TargetFacts, identify?: Identify): Target[] {
  const { reports, open } = facts;
  const targets = collectTargets(facts, identify);
  const isAnyLost = hasLostCalls(reports);
  for (const target of targets) {
    const failing = findFailingCalls(target, open.has(target.key));
    target.failing = areUsualFailures(failing, target, reports) ? [] : failing;
    target.isExternal = isExternalHost(target, reports);
    if (isAnyLost) target.failing.push(...addLostCalls(target, reports));
    nameByMajority(target);
  }
  return targets;
}

function collectTargets({ members, reports }: TargetFacts, identify: Identify | undefined): Target[] {
  const targets = new Map<string, Target>();
  const resolve = createResolver(members, reports, targets);
  const servedServices = new Set(members.filter(isInRotation).map(({ service }) => service));
  // Failed calls to a restarting member are excused, because its callers fail over to the other members of the service.
  const isExcused = ({ failures }: CallReport, callee: Member | undefined): boolean => {
    if (failures === undefined || callee === undefined || !servedServices.has(callee.service)) return false;
    return !isInRotation(callee) || reports.measureAgeMs(callee.nodeId) < Math.max(STARTED_MS, failures.lastMs);
  };
  for (const caller of members) {
    const report = caller.status === 'LEFT' || caller.isReplaced === true ? undefined : reports.findReport(caller);
    if (report === undefined) continue;
    const isCurrent = !report.isStale && caller.status !== 'DOWN';
    for (const call of report.calls) {
      const identity = identify?.(call.to, caller);
      // The URL is resolved even for an outdated report, so that the target stays listed when all its callers are lost.
      const resolved = resolve(identity?.url ?? call.to);
      if (resolved === null || !isCurrent) continue;
      const { target, owner } = resolved;
      const list = isExcused(call, owner?.member) ? target.excused : target.calls;
      list.push(copyCalls(caller, call, identity?.server));
    }
  }
  return [...targets.values()];
}

/**
 * Copies a call report field by field rather than with a spread. All copies then have the same shape in V8, which makes
 * loops over thousands of copies much faster.
 */
export function copyCalls(from: Member, call: CallReport, server: Calls['server']): Calls {
  return {
    from,
    to: call.to,
    peer: call.peer,
    destination: call.destination,
    n: call.n,
    ms: call.ms,
    old: call.old,
    poolMs: call.poolMs,
    overdue: call.overdue,
    slow: call.slow,
    queued: call.queued,
    failures: call.failures,
    step: call.step,
    isBackground: call.isBackground,
    troubled: call.troubled,
    transactions: call.transactions,
    holders: call.holders,
    server,
    sinceOnset: undefined,
    isGradual: false,
  };
}

function isExternalHost({ service, calls }: Target, { baselines }: ReportsView): boolean {
  if (service !== null || calls.length === 0) return false;
  return calls.every(({ from, to }) => baselines.get(from.service)?.isExternal?.(to));
}

/**
 * Names a dependency after the URL that most of its callers use, so that a single caller cannot rename the dependency.
 */
function nameByMajority(target: Target): void {
  const { service, calls } = target;
  if (service !== null || calls.every(({ to }) => to === calls[0]?.to)) return;
  const place = choosePlace(target);
  const callsToPlace = [...Map.groupBy(calls, ({ to }) => to)].flatMap(([url, callsToUrl]) =>
    addressIn(url)?.place === place ? callsToUrl : [],
  );
  const callsWithDriver = callsToPlace.filter(({ to }) => !to.startsWith('tcp:'));
  const [commonestCall] = findLargestGroup(callsWithDriver, ({ to }) => to);
  const address = addressIn(commonestCall?.to ?? '');
  if (address !== null) Object.assign(target, { name: formatAddressName(address), ...address });
}

/** Chooses which address of a dependency to show. An address that fails is preferred. */
function choosePlace({ calls, failing, place }: Target): string {
  // An address to which connections fail is preferred to an address with failed calls. A Kafka client may report its
  // failed sends under any broker, and not only under the broker that is lost.
  const unconnected = failing.length === 0 ? [] : keepCallsToSameServers(calls, failing).filter(({ step }) => step);
  const evidence = unconnected.length > 0 ? unconnected : preferUnreachedCalls(failing);
  const failingPlaces = evidence.map(({ to }) => addressIn(to)?.place);
  return failingPlaces.includes(place) ? place : (failingPlaces[0] ?? place);
}

function findFailingCalls({ calls, scheme, service }: Target, isOpen: boolean): Calls[] {
  // Plain TCP targets and services are judged only by consecutive failures, not by their share of failures. Idle
  // connections often break in bunches, and a service reports its own share of failures for each route.
  const only = scheme === 'tcp' || service !== null ? 'streaks' : undefined;
  const hasTrouble = calls.some(({ failures, overdue }) => (only ? failures?.streak : (failures ?? overdue)));
  if (!hasTrouble) return [];
  const failing = [...selectOutageReports(calls, { isOpen, only }), ...findFailingByGroup(calls, { isOpen, only })];
  if (failing.length === 0) return [];
  // Once the calls of some members hang, members whose calls have only begun to wait count as failing too.
  const waiting = failing.some(({ overdue }) => overdue) ? calls.filter(({ slow = 0, n }) => slow > n / 2) : [];
  // A member also counts as failing if its driver queues the calls, instead of failing them,
  // while its connections fail.
  const queueing = calls.filter(({ slow, failures }) => slow && failures?.failed === 0);
  return [...new Set([...failing, ...waiting, ...queueing])];
}

const buildGroupKey = ({ from, server }: Calls): string => `${from.service} ${server}`;

/**
 * Judges the calls from each service to each server separately, so that many successful calls in one such group cannot
 * hide the failures in another group.
 */
function findFailingByGroup(calls: readonly Calls[], { isOpen, only }: Judging): Calls[] {
  const answeringServerByCaller = new Map<Member, Calls['server']>();
  for (const { from, server, n, failures } of calls) {
    if (n > 0 && !failures) answeringServerByCaller.set(from, server);
  }
  const usesOtherServer = ({ from, server }: Calls): boolean =>
    (answeringServerByCaller.get(from) ?? server) !== server;
  return [...Map.groupBy(calls, buildGroupKey).values()].flatMap((group) => {
    // If all these callers now get answers from another server, their old failures must not keep the problem open.
    // After a failover they never try the old server again, so no success would ever replace those failures.
    const hasFailedOver = group.every(usesOtherServer);
    return selectOutageReports(group, { isOpen: isOpen && !hasFailedOver, only });
  });
}

/** True if the calls of every failing service fail only as often, and with the same errors, as they usually do. */
function areUsualFailures(failing: readonly Calls[], { calls }: Target, { baselines }: ReportsView): boolean {
  const exampleByGroup = new Map(failing.map((call) => [buildGroupKey(call), call]));
  return [...exampleByGroup.values()].every(({ from: { service }, to, server }) => {
    const failures = baselines.get(service)?.series.get(to)?.ledger.failures;
    return failures?.isUsual(calls.filter((call) => call.from.service === service && call.server === server));
  });
}

/**
 * Returns a function that resolves a URL to its target, and adds new targets to the map `targets`. The function caches
 * its results, because thousands of members call the same few URLs.
 */
export function createResolver(
  members: readonly Member[],
  reports: ReportsView,
  targets: Map<string, Target>,
): Resolver {
  const cache = new Map<string, Resolved | null>();
  const findOwner = createOwnerFinder(members);
  let receivers: ReadonlyMap<string, string> | undefined;
  const findReceiver = (url: string): Owner | null => {
    if (!isDestination(url) && !url.startsWith('tcp:')) return null;
    receivers ??= findReceivers(members, reports, findOwner);
    const service = receivers.get(url);
    return service === undefined ? null : { service };
  };
  const resolve: Resolver = (url) => {
    const receiver = findReceiver(url);
    const address = addressIn(url) ?? (receiver && { scheme: DESTINATION, place: url });
    if (address === null) return null;
    const owner = findOwner(address) ?? receiver;
    const service = owner?.service ?? null;
    const key = service === null ? `dependency/${address.place}` : `service/${service}`;
    const naming = { name: service ?? formatAddressName(address), ...address };
    const target = targets.get(key) ?? { key, service, ...naming, calls: [], excused: [], failing: [] };
    // A target that is known only as plain TCP takes its name and scheme from any caller whose driver is known.
    if (target.scheme === 'tcp') Object.assign(target, naming);
    targets.set(key, target);
    return { target, owner };
  };
  return (url) => {
    const cached = cache.get(url);
    if (cached !== undefined) return cached;
    const resolved = resolve(url);
    cache.set(url, resolved);
    return resolved;
  };
}
