/** Keeps the targets that a process calls in a bounded table, and chooses those that fit into a heartbeat. */
import type { CallReport, TopOperations } from '@muster/contracts';
import { selectBusiest, sumByName } from '../figures/busiest.js';
import { Histograms } from '../figures/histograms.js';
import { CALL_TARGETS_MAX, DESTINATION, DETAILED_TARGETS_MAX, TRAFFIC_WINDOW_MS } from '../limits.js';
import type { CountedTarget } from './counted-target.js';
import type { RouteOf } from './routed.js';

/** The limit applies to each scheme, so that the many hosts of a crawler do not displace its database. */
const TARGETS_MAX = 64;
/** A heartbeat lists at most this many queues and patterns that have no trouble. */
const CALM_DESTINATIONS_MAX = 8;
const ADDRESS = /^[\w.:[\]/-]{1,260}$/;
/** Databases and brokers come first in a heartbeat, so that the failing hosts of a crawler do not push them out. */
const LISTED_FIRST = /^(?:postgres|mysql|mongodb|amqp|kafka)/;

/** True if the text has the form of a `HOST:PORT` or of a socket's path. No other address may leave the process. */
export const isAddress = (address: string): boolean => ADDRESS.test(address);

export class TargetTable<Target extends CountedTarget = CountedTarget> {
  readonly durations = new Histograms({ countMax: TARGETS_MAX, others: 'other targets', everyMs: 10_000 });
  private readonly targetsByScheme = new Map<string, Map<string, Target>>();
  /** These targets were the busiest of their scheme at the last review, so they never make room for a new target. */
  private busiest = new Set<Target>();
  private reviewedAtMs = -Infinity;
  /** The target that was found last is tried first, because calls to one target often follow each other. */
  private latest: Target | undefined;

  find(scheme: string, address: string): Target | undefined {
    const { latest } = this;
    if (latest?.scheme === scheme && latest.address === address) return latest;
    return (this.latest = this.targetsByScheme.get(scheme)?.get(address));
  }

  /** Lists the targets of one scheme, or all targets. */
  list(scheme?: string): Target[] {
    if (scheme !== undefined) return [...(this.targetsByScheme.get(scheme)?.values() ?? [])];
    return [...this.targetsByScheme.values()].flatMap((targets) => [...targets.values()]);
  }

  /** Lists the targets at the given addresses, under whichever scheme. */
  listAt(addresses: readonly string[]): Target[] {
    return [...this.targetsByScheme.values()].flatMap((targets) => addresses.flatMap((it) => targets.get(it) ?? []));
  }

  /** Adds a new target. If its scheme is full, the target that has been unused for longest makes room. */
  add(target: Target, nowMs: number): Target {
    const { scheme, address, isIgnored } = target;
    const targets = this.targetsByScheme.get(scheme) ?? new Map<string, Target>();
    if (targets.size >= TARGETS_MAX) {
      const oldest = [...targets.values()]
        .filter((candidate) => !this.busiest.has(candidate))
        .reduce((a, b) => (b.usedAtMs < a.usedAtMs ? b : a));
      this.forget(scheme, oldest.address);
      this.forget('tcp', oldest.address);
    }
    target.usedAtMs = nowMs;
    if (!isIgnored && scheme !== 'tcp' && scheme !== DESTINATION) target.durations = this.durations.of(target.url);
    this.targetsByScheme.set(scheme, targets.set(address, target));
    return (this.latest = target);
  }

  forget(scheme: string, address: string): void {
    this.latest = undefined;
    this.targetsByScheme.get(scheme)?.delete(address);
  }

  /** Gives the busiest targets the histograms of idle ones. Call it for every heartbeat; it acts once in each window. */
  keepBusiest(nowMs: number): void {
    if (nowMs - this.reviewedAtMs < TRAFFIC_WINDOW_MS) return;
    this.reviewedAtMs = nowMs;
    const countCalls = (targets: Iterable<Target>): Map<Target, number> =>
      new Map(Array.from(targets, (target) => [target, target.countAt(nowMs)]));
    this.busiest = new Set(
      [...this.targetsByScheme.values()].flatMap((targets) => selectBusiest(countCalls(targets.values()), TARGETS_MAX)),
    );
    const timed = this.list().filter(({ durations }) => durations !== undefined);
    if (!this.durations.keepBusiest(sumByName(countCalls(timed), ({ url }) => url))) return;
    for (const target of timed) target.durations = this.durations.of(target.url);
  }

  /** Lists the targets to report. A queue is left out while its broker is in trouble, because the broker is the cause. */
  listReportable(nowMs: number): Target[] {
    return this.list().filter(
      (target) => !target.isIgnored && target.isInUse(nowMs) && !target.troubledBroker?.(nowMs),
    );
  }
}

/** Ends an interval of `spanMs`, and returns the operations of the databases that have taken the most time in it. */
export function takeOperations(
  targets: readonly CountedTarget[],
  spanMs: number,
  routeOf: RouteOf,
): TopOperations['targets'] {
  return targets
    .map(({ url, operations }) => ({ to: url, top: operations?.take(spanMs, routeOf) ?? [] }))
    .filter(({ top }) => top.length > 0)
    .sort((a, b) => (b.top[0]?.ms ?? 0) - (a.top[0]?.ms ?? 0))
    .slice(0, DETAILED_TARGETS_MAX);
}

/** Orders the reports by importance, and keeps as many as a heartbeat holds. */
export function selectReports(reports: readonly CallReport[]): CallReport[] {
  const rank = ({ to }: CallReport): number => Number(LISTED_FIRST.test(to));
  const sorted = reports.toSorted((a, b) => rank(b) - rank(a) || countTrouble(b) - countTrouble(a) || b.n - a.n);
  // A Kafka broker may be reported both for its sends and for its connections. The more troubled report stays.
  const isRepeatedBroker = ({ to }: CallReport, at: number): boolean =>
    to.startsWith('kafka://') && sorted.findIndex((other) => other.to === to) < at;
  const isCalmDestination = ({ to, slow, failures }: CallReport): boolean =>
    to.startsWith(DESTINATION) && !slow && !failures;
  let calmCount = 0;
  return sorted
    .filter((report, at) => !isRepeatedBroker(report, at))
    .filter((report) => !isCalmDestination(report) || ++calmCount <= CALM_DESTINATIONS_MAX)
    .slice(0, CALL_TARGETS_MAX);
}

const countTrouble = ({ overdue = 0, failures, local }: Partial<CallReport>): number =>
  overdue + Math.max(failures?.failed ?? 0, failures?.streak ?? 0) + (local ? countTrouble(local) : 0);

/**
 * Makes `via` name a target that the heartbeat reports. The given `via` may name the socket below a driver, which then
 * becomes the driver's target. It is removed if the heartbeat has no room for its target.
 */
export function withReportedVia<T extends { via?: string | undefined }>(given: T, calls: readonly CallReport[]): T {
  const { via, ...rest } = given;
  if (!via) return given;
  const call = calls.find(({ to }) => to.endsWith(via.slice(via.indexOf('://'))));
  return { ...rest, ...(call && { via: call.to }) } as T;
}
