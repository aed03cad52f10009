/** What a coordinator keeps of how services and dependencies have done: figures, kinds of error, and rollouts. */
import type { Beat, ErrorKind, Failures, Performance, RolloutMark } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { dependencyKeyOf, type Member, targetNameOf } from '../addresses.js';
import type { Increment } from '../baselines/baselines.js';
import type { Report, ReportsView } from '../view.js';
import { formatFailure } from '../text/targets.js';
import { noSums } from './cells.js';
import { operationCellsOf } from './operations.js';
import { samplesOf } from './samples.js';
import { DAY_MS, STEP_MS, type TimeSeries } from './time-series.js';

interface KnownError extends ErrorKind {
  /** Without the message, which is never stored. */
  readonly kind: string;
}

/** Of one service or dependency. The latest come last. */
export interface Annotations {
  readonly key: string;
  errors: KnownError[];
  rollouts: RolloutMark[];
}

/** The figures around a closed problem. They outlast the day. */
export interface Snapshot {
  readonly id: string;
  readonly performance: Performance;
}

/** Counts the milliseconds in which this coordinator ran, so that its downtime does not look like idle services. */
export const UPTIME = 'uptime';
/** The row of the 404s that are on no route. */
export const UNKNOWN_PATHS = 'unknown paths';
const KEPT_MAX = { keys: 1000, errors: 20, rollouts: 50 };

export const callsTableOf = (service: string): string => `calls/${service}`;

const withoutTexts = (one: Annotations): Annotations => ({
  ...one,
  errors: one.errors.map((error) => ({ ...error, text: error.kind })),
});

export class PerformanceHistory {
  /** The one that has changed last comes last. */
  readonly annotations = new Map<string, Annotations>();
  readonly snapshots = new Map<string, Snapshot>();
  private blindMs: number | undefined;
  private tickedAtUnixMs = Infinity;
  /** The totals of the present members at the last sample. */
  private unmatched = new Map<string, number>();
  private readonly countedOperations = new WeakSet<object>();

  constructor(readonly series: TimeSeries) {}

  take(
    { name, isTarget, totals, failed, redirected, refused, untimed }: Increment,
    { service, tags }: Pick<Beat, 'service' | 'tags'>,
    nowUnixMs: number,
  ): void {
    const count = totals.n + untimed;
    const version = isTarget ? '' : [tags['version'], releaseIn(tags)].filter(Boolean).join('\n');
    const cell = {
      name,
      version,
      fromUnixMs: nowUnixMs - totals.spanMs,
      untilUnixMs: nowUnixMs,
      count,
      failed: Math.min(count, failed),
      redirected: Math.min(count, redirected),
      refused: Math.min(count, refused),
      totals,
    };
    this.series.add(isTarget ? callsTableOf(service) : `service/${service}`, cell);
    const key = isTarget ? dependencyKeyOf(name) : undefined;
    if (key !== undefined) this.series.add(key, { ...cell, name: `${service} ${name}` });
  }

  /** Once a second. */
  tick(nowUnixMs: number): void {
    const count = Math.min(STEP_MS, Math.round(nowUnixMs - this.tickedAtUnixMs));
    this.tickedAtUnixMs = nowUnixMs;
    // After a restart, the first report of each route only says where to count from.
    this.blindMs = (this.blindMs ?? (this.series.byteCount > 0 ? 2 * STEP_MS : 0)) - Math.max(0, count);
    if (count > 0 && this.blindMs < 0)
      this.series.add(UPTIME, {
        name: '',
        version: '',
        fromUnixMs: nowUnixMs - count,
        untilUnixMs: nowUnixMs,
        ...noSums(),
        count,
      });
    this.series.maintain(nowUnixMs);
  }

  /** Every few seconds. Adds what is in no histogram, or not yet. */
  sample(members: readonly Member[], reports: ReportsView, nowUnixMs: number): void {
    const before = this.unmatched;
    const empty = { version: '', fromUnixMs: nowUnixMs - 1000, untilUnixMs: nowUnixMs, ...noSums() };
    this.unmatched = new Map();
    for (const [service, own] of Map.groupBy(members, (one) => one.service)) {
      const fresh: Report[] = [];
      for (const member of own) {
        const report = reports.of(member);
        if (report === undefined || report.isStale) continue;
        fresh.push(report);
        this.addOperations(service, report, nowUnixMs);
        const count = report.unmatched - (before.get(member.nodeId) ?? Infinity);
        this.unmatched.set(member.nodeId, report.unmatched);
        if (count > 0) this.series.add(`service/${service}`, { ...empty, name: UNKNOWN_PATHS, count, refused: count });
      }
      for (const { table, name, sample } of samplesOf(service, fresh))
        this.series.add(table, { ...empty, name, sample });
    }
  }

  /** Every few seconds, because a heartbeat repeats a failure for ten. */
  annotate(members: readonly Member[], reports: ReportsView, nowUnixMs: number): void {
    for (const [service, own] of Map.groupBy(members, (one) => one.service)) {
      const key = `service/${service}`;
      const { version, previous = '', agoMs = 0 } = reports.deploymentsOf(service)?.rollout ?? {};
      if (version !== undefined && agoMs < DAY_MS && this.annotations.get(key)?.rollouts.at(-1)?.version !== version) {
        const { rollouts } = this.touch(key);
        if (rollouts.push({ atUnixMs: Math.round(nowUnixMs - agoMs), version, previous }) > KEPT_MAX.rollouts)
          rollouts.shift();
      }
      for (const report of own.map((one) => reports.of(one))) {
        if (report === undefined || report.isStale) continue;
        for (const { route, failures } of report.routes) this.addError(key, route, failures, nowUnixMs);
        for (const { to, failures } of report.calls) {
          if (failures === undefined) continue;
          // Dead external hosts would push out the service's own errors.
          if (!reports.baselines.get(service)?.isExternal?.(to))
            this.addError(key, `calls to ${targetNameOf(to)}`, failures, nowUnixMs);
          this.addError(dependencyKeyOf(to), service, failures, nowUnixMs);
        }
      }
    }
    for (const one of this.annotations.values()) {
      one.errors = one.errors.filter(({ lastUnixMs }) => nowUnixMs - lastUnixMs < DAY_MS);
      one.rollouts = one.rollouts.filter(({ atUnixMs }) => nowUnixMs - atUnixMs < DAY_MS);
      if (one.errors.length + one.rollouts.length === 0 || this.annotations.size > KEPT_MAX.keys)
        this.annotations.delete(one.key);
    }
  }

  storedAnnotations(): Annotations[] {
    return Array.from(this.annotations.values(), withoutTexts);
  }

  eraseTexts(): void {
    for (const one of this.storedAnnotations()) this.annotations.set(one.key, one);
  }

  private addOperations(service: string, { operations }: Report, nowUnixMs: number): void {
    if (operations === undefined || this.countedOperations.has(operations)) return;
    this.countedOperations.add(operations);
    for (const [table, cell] of operationCellsOf(service, operations, nowUnixMs)) this.series.add(table, cell);
  }

  private addError(key: string | undefined, name: string, failures: Failures, nowUnixMs: number): void {
    if (key === undefined || failures.lastMs > STEP_MS) return;
    const kind = formatFailure({
      ...failures,
      handled: undefined,
      error: /^\w+Error(?=:|$)/.exec(failures.error ?? '')?.[0],
    });
    const own = this.touch(key);
    const known = own.errors.find((one) => one.name === name && one.kind === kind);
    const atUnixMs = Math.round(nowUnixMs - failures.lastMs);
    const times = {
      firstUnixMs: known?.firstUnixMs ?? atUnixMs,
      lastUnixMs: Math.max(atUnixMs, known?.lastUnixMs ?? 0),
    };
    own.errors = [
      ...own.errors.filter((one) => one !== known),
      { name, kind, text: formatFailure(failures), ...times },
    ].slice(-KEPT_MAX.errors);
  }

  private touch(key: string): Annotations {
    const own = this.annotations.get(key) ?? { key, errors: [], rollouts: [] };
    this.annotations.delete(key);
    this.annotations.set(key, own);
    return own;
  }
}
