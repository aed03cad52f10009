/** Joins the calls that members report into services and dependencies, each with its callers. */
import type { CallReport } from '@muster/contracts';
import { isServing } from '@muster/explain';
import { addressIn, DESTINATION, isDestination, type Member, nameOf, type Owner, ownersAmong } from './addresses.js';
import { type Receivers, receiversAmong } from './destinations.js';
import { commonest, failingAmong, leadingOf, type OfServer, witnessesOf } from './failing.js';
import { STARTED_MS } from './policy.js';
import type { ReportsView } from './view.js';

/** What one member reports of one address. */
export interface Calls extends CallReport, OfServer {
  readonly from: Member;
}

/** Who stands behind an address. */
export interface Identity extends OfServer {
  /** The address under which its calls are joined. */
  readonly url: string;
}

export interface Target {
  /** The key of its problem: `service/billing` or `dependency/db:5432`. */
  readonly key: string;
  /** Null for a dependency. */
  readonly service: string | null;
  name: string;
  scheme: string;
  /** Of a dependency with several addresses, the one that fails. */
  place: string;
  /** Empty if only members that are lost have called it. */
  readonly calls: Calls[];
  /** Failed calls to a member that is away or has just started, while others of its service serve. */
  readonly excused: Calls[];
  failing: Calls[];
  /** One of many hosts that its callers take from their data. It has no problem of its own. */
  isExternal?: boolean;
}

export interface TargetFacts {
  readonly members: readonly Member[];
  readonly reports: ReportsView;
  /** The keys of the open problems. */
  readonly open: ReadonlySet<string>;
}

/** Without `identify`, each address that is no member's is a dependency by itself. */
export function targetsOf(
  { members, reports, open }: TargetFacts,
  identify?: (url: string, from: Member) => Identity,
): Target[] {
  const targets = new Map<string, Target>();
  const resolve = resolver(members, reports, targets);
  const served = new Set(members.filter(isServing).map(({ service }) => service));
  // While a member restarts, its direct callers fail over to the others.
  const isRestarting = (member: Member, { failures }: CallReport): boolean =>
    served.has(member.service) &&
    (!isServing(member) || reports.ageMs(member.nodeId) < Math.max(STARTED_MS, failures?.lastMs ?? 0));
  for (const from of members) {
    const report = from.status === 'LEFT' || from.isReplaced === true ? undefined : reports.of(from);
    for (const call of report?.calls ?? []) {
      const identity = identify?.(call.to, from);
      const { target, owner } = resolve(identity?.url ?? call.to) ?? {};
      if (target === undefined || report?.isStale === true || from.status === 'DOWN') continue;
      const isExcused = call.failures !== undefined && owner?.member && isRestarting(owner.member, call);
      (isExcused ? target.excused : target.calls).push(callsOf(from, call, identity?.server));
    }
  }
  for (const target of targets.values()) {
    target.failing = beyondUsual(failingOf(target, open.has(target.key)), target, reports);
    nameByMajority(target);
    target.isExternal =
      target.service === null &&
      target.calls.length > 0 &&
      target.calls.every(({ from, to }) => reports.baselines.get(from.service)?.isExternal?.(to));
  }
  return [...targets.values()];
}

/** Gives all objects one shape, which makes passes over thousands of them much faster than with a spread. */
function callsOf(
  from: Member,
  {
    to,
    n,
    ms,
    old,
    poolMs,
    overdue,
    slow,
    queued,
    failures,
    step,
    isBackground,
    troubled,
    transactions,
    holders,
  }: CallReport,
  server: Calls['server'],
): Calls {
  return {
    from,
    to,
    n,
    ms,
    old,
    poolMs,
    overdue,
    slow,
    queued,
    failures,
    step,
    isBackground,
    troubled,
    transactions,
    holders,
    server,
  };
}

/** Uses the name that most callers give, so that one caller cannot rename a target. */
function nameByMajority(target: Target): void {
  const { service, failing } = target;
  if (service !== null || target.calls.every(({ to }) => to === target.calls[0]?.to)) return;
  // A Kafka client counts its sends under any broker. Only its failing connections show which one is lost.
  const unconnected = failing.length === 0 ? [] : witnessesOf(target.calls, failing).filter(({ step }) => step);
  const places = (unconnected.length > 0 ? unconnected : leadingOf(failing)).map(({ to }) => addressIn(to)?.place);
  const place = places.includes(target.place) ? target.place : (places[0] ?? target.place);
  const calls = [...Map.groupBy(target.calls, ({ to }) => to)].flatMap(([to, own]) =>
    addressIn(to)?.place === place ? own : [],
  );
  const [first] = commonest(
    calls.filter(({ to }) => !to.startsWith('tcp:')),
    ({ to }) => to,
  );
  const address = addressIn(first?.to ?? '');
  if (address !== null) Object.assign(target, { name: nameOf(address), ...address });
}

/** Each calling service and each server is judged by itself, so that a busy one that is well does not hide another. */
function failingOf({ calls, scheme, service }: Target, isOpen: boolean): Calls[] {
  // Only streaks count here: idle connections break in bunches, and a service reports its own error share by route.
  const only = scheme === 'tcp' || service !== null ? 'streaks' : undefined;
  if (!calls.some(({ failures, overdue }) => (only ? failures?.streak : (failures ?? overdue)))) return [];
  const ofAll = failingAmong(calls, { isOpen, only });
  const answered = new Map(calls.flatMap((one) => (one.n > 0 && !one.failures ? [[one.from, one.server]] : [])));
  const ofEach = [...Map.groupBy(calls, ({ from, server }) => `${from.service} ${server}`).values()].flatMap((own) => {
    // After a failover, the callers never try the old node again.
    const hasMoved = own.every(({ from, server }) => (answered.get(from) ?? server) !== server);
    return failingAmong(own, { isOpen: isOpen && !hasMoved, only });
  });
  const failing = [...ofAll, ...ofEach];
  // Once some callers hang, callers whose calls have only begun to wait count as failing too.
  const waiting = failing.some(({ overdue }) => overdue) ? calls.filter(({ slow = 0, n }) => slow > n / 2) : [];
  // So do callers whose driver queues its calls while its connections fail.
  const queueing = failing.length > 0 ? calls.filter(({ slow, failures }) => slow && failures?.failed === 0) : [];
  return [...new Set([...failing, ...waiting, ...queueing])];
}

/** Empty if the calls of every service fail as they usually do. */
function beyondUsual(failing: Calls[], { calls }: Target, { baselines }: ReportsView): Calls[] {
  const each = new Map(failing.map((one) => [`${one.from.service} ${one.server}`, one]));
  const isUsual = [...each.values()].every(({ from: { service }, to, server }) =>
    baselines
      .get(service)
      ?.series.get(to)
      ?.outcomes.failures.isUsual(calls.filter((one) => one.from.service === service && one.server === server)),
  );
  return isUsual ? [] : failing;
}

type Resolved = { readonly target: Target; readonly owner: Owner | null } | null;

/** Thousands of members name the same few addresses, so each is parsed once. */
export function resolver(
  members: readonly Member[],
  reports: ReportsView,
  targets: Map<string, Target>,
): (url: string) => Resolved {
  const known = new Map<string, Resolved>();
  let ownerOf: ReturnType<typeof ownersAmong> | undefined;
  let receivers: Receivers | undefined;
  const receiverOf = (url: string): Owner | null => {
    if (!isDestination(url) && !url.startsWith('tcp:')) return null;
    receivers ??= receiversAmong(members, reports);
    const service = receivers.ofDestination.get(url) ?? receivers.ofPeer.get(url);
    return service === undefined ? null : { service };
  };
  const resolve = (url: string): Resolved => {
    const receiver = receiverOf(url);
    const address = addressIn(url) ?? (receiver && { scheme: DESTINATION, place: url });
    if (address === null) return null;
    const owner = (ownerOf ??= ownersAmong(members))(address) ?? receiver;
    const service = owner?.service ?? null;
    const key = service === null ? `dependency/${address.place}` : `service/${service}`;
    const named = { name: service ?? nameOf(address), ...address };
    const target = targets.get(key) ?? { key, service, ...named, calls: [], excused: [], failing: [] };
    // One caller with a known driver is enough to identify a plain TCP target.
    targets.set(key, target.scheme === 'tcp' ? Object.assign(target, named) : target);
    return { target, owner };
  };
  return (url) => {
    let resolved = known.get(url);
    if (resolved === undefined) known.set(url, (resolved = resolve(url)));
    return resolved;
  };
}
