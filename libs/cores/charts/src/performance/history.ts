/**
 * This file records how services and dependencies have performed during the last day. Figures go into the tables of a
 * `TimeSeries`. Kinds of error and rollouts are kept separately, as annotations for the charts.
 */
import type { Beat, ErrorKind, Failures, RolloutMark } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { formatFailure } from '@muster/report-texts';
import {
  buildDependencyKey,
  formatTargetName,
  type Increment,
  type Member,
  type Report,
  type ReportsView,
  type Rollout,
} from '@muster/reports';
import { createSums } from './cells.js';
import { buildOperationCells } from './operations.js';
import { takeSamples } from './samples.js';
import { DAY_MS, STEP_MS, type TimeSeries } from './time-series.js';

interface KnownError extends ErrorKind {
  /** The kind describes the error without its message. Only the kind is written to disk; the message never is. */
  readonly kind: string;
}

/** Holds the recent errors and rollouts of one service or dependency. In both lists, the latest entry comes last. */
export interface Annotations {
  readonly key: string;
  errors: KnownError[];
  rollouts: RolloutMark[];
}

/**
 * The table with this name counts the milliseconds during which this coordinator was running. Charts use the table so
 * that a downtime of the coordinator does not look like services without traffic.
 */
export const UPTIME = 'uptime';
/** Requests that match no route and are answered with 404 are counted in a row with this name. */
export const UNKNOWN_PATHS = 'unknown paths';
/**
 * A coordinator that has not ticked for `gapMs` was paused. For `catchUpMs` afterwards it reads reports that have piled
 * up, and nothing says when their work was done.
 */
const PAUSE = { gapMs: 10_000, catchUpMs: 5000 };
const KEPT_MAX = { keys: 1000, errors: 20, rollouts: 50 };

export const nameCallsTable = (service: string): string => `calls/${service}`;

const removeMessages = (annotations: Annotations): Annotations => ({
  ...annotations,
  errors: annotations.errors.map((error) => ({ ...error, text: error.kind })),
});

const groupByService = (members: readonly Member[]): Map<string, Member[]> =>
  Map.groupBy(members, ({ service }) => service);

export class PerformanceHistory {
  /** The map is ordered by the time of the last change, so that the entry that has changed most recently comes last. */
  readonly annotations = new Map<string, Annotations>();
  private startedAtUnixMs: number | undefined;
  private tickedAtUnixMs = Infinity;
  private lastPause = { fromUnixMs: -Infinity, untilUnixMs: -Infinity };
  /** Maps each member to its total number of requests for unknown paths, as of the previous sample. */
  private unmatchedByNode = new Map<string, number>();
  private readonly countedOperations = new WeakSet<object>();

  constructor(readonly series: TimeSeries) {}

  take(increment: Increment, { service, tags }: Pick<Beat, 'service' | 'tags'>, nowUnixMs: number): void {
    const { name, isTarget, totals, failed, unknown, redirected, refused, untimed } = increment;
    if (this.isAfterPause(nowUnixMs)) return;
    const count = totals.n + untimed;
    const fromUnixMs = nowUnixMs - totals.spanMs;
    const cell = {
      name,
      version: isTarget ? '' : [tags['version'], releaseIn(tags)].filter(Boolean).join('\n'),
      // The span of a report is capped, so that of a rare route may leave out most of a pause whose work it holds.
      fromUnixMs:
        fromUnixMs < this.lastPause.untilUnixMs ? Math.min(fromUnixMs, this.lastPause.fromUnixMs) : fromUnixMs,
      untilUnixMs: nowUnixMs,
      count,
      failed: Math.min(count, failed),
      unknown: Math.min(count, unknown),
      redirected: Math.min(count, redirected),
      refused: Math.min(count, refused),
      totals,
    };
    if (!isTarget) return this.series.add(`service/${service}`, cell);
    this.series.add(nameCallsTable(service), cell);
    const dependencyKey = buildDependencyKey(name);
    if (dependencyKey !== undefined) this.series.add(dependencyKey, { ...cell, name: `${service} ${name}` });
  }

  /** Records that the coordinator is running, and maintains the time series. Call this method once a second. */
  tick(nowUnixMs: number): void {
    const elapsedMs = this.isAfterPause(nowUnixMs) ? 0 : Math.round(nowUnixMs - this.tickedAtUnixMs);
    this.tickedAtUnixMs = nowUnixMs;
    // The first 30 s after a restart do not count as uptime, because no requests can be counted in that time. The first
    // report of each route only gives the totals from which later reports are counted.
    const startedAtUnixMs = (this.startedAtUnixMs ??= nowUnixMs);
    // The saved figures may be restored only after the first tick.
    const isCatchingUp =
      Math.abs(nowUnixMs - startedAtUnixMs) <= 2 * STEP_MS &&
      this.series.slots(UPTIME, { fromUnixMs: 0, untilUnixMs: startedAtUnixMs - STEP_MS }).length > 0;
    if (elapsedMs > 0 && !isCatchingUp) {
      const times = { fromUnixMs: nowUnixMs - elapsedMs, untilUnixMs: nowUnixMs };
      this.series.add(UPTIME, { name: '', version: '', ...times, ...createSums(), count: elapsedMs });
    }
    this.series.maintain(nowUnixMs);
  }

  /**
   * Records what the histograms do not show, or show too late: operations, requests for unknown paths, waiting requests
   * and current calls. Call this method every few seconds.
   */
  sample(members: readonly Member[], reports: ReportsView, nowUnixMs: number): void {
    const previousUnmatched = this.unmatchedByNode;
    this.unmatchedByNode = new Map();
    const emptyCell = { version: '', fromUnixMs: nowUnixMs - 1000, untilUnixMs: nowUnixMs, ...createSums() };
    for (const [service, serviceMembers] of groupByService(members)) {
      const freshReports: Report[] = [];
      for (const member of serviceMembers) {
        const report = reports.findReport(member);
        if (report === undefined || report.isStale) continue;
        freshReports.push(report);
        this.addOperations(service, report, nowUnixMs);
        this.unmatchedByNode.set(member.nodeId, report.unmatched);
        const count = report.unmatched - (previousUnmatched.get(member.nodeId) ?? Infinity);
        if (count > 0)
          this.series.add(`service/${service}`, { ...emptyCell, name: UNKNOWN_PATHS, count, refused: count });
      }
      for (const { table, name, sample } of takeSamples(service, freshReports)) {
        this.series.add(table, { ...emptyCell, name, sample });
      }
    }
  }

  /**
   * Records the current errors and rollouts. Calling this method every few seconds is enough, because heartbeats keep
   * reporting a failure for ten seconds.
   */
  annotate(members: readonly Member[], reports: ReportsView, nowUnixMs: number): void {
    for (const [service, serviceMembers] of groupByService(members)) {
      const rollout = reports.findDeployments(service)?.rollout;
      if (rollout) this.addRollout(`service/${service}`, rollout, nowUnixMs);
      for (const member of serviceMembers) this.addErrorsOfMember(member, reports, nowUnixMs);
    }
    this.expireAnnotations(nowUnixMs);
  }

  storedAnnotations(): Annotations[] {
    return Array.from(this.annotations.values(), removeMessages);
  }

  eraseTexts(): void {
    for (const annotations of this.storedAnnotations()) this.annotations.set(annotations.key, annotations);
  }

  /** A pause is a gap in the charts, like a restart. Counted on arrival, its work would look like a peak of traffic. */
  private isAfterPause(nowUnixMs: number): boolean {
    const seenAtUnixMs = Math.max(this.tickedAtUnixMs, this.lastPause.untilUnixMs);
    if (nowUnixMs - seenAtUnixMs > PAUSE.gapMs) this.lastPause = { fromUnixMs: seenAtUnixMs, untilUnixMs: nowUnixMs };
    return Math.abs(nowUnixMs - this.lastPause.untilUnixMs) < PAUSE.catchUpMs;
  }

  private addOperations(service: string, { operations }: Report, nowUnixMs: number): void {
    if (operations === undefined || this.countedOperations.has(operations)) return;
    this.countedOperations.add(operations);
    for (const [table, cell] of buildOperationCells(service, operations, nowUnixMs)) this.series.add(table, cell);
  }

  private addRollout(key: string, { version, previous, agoMs }: Rollout, nowUnixMs: number): void {
    const isRecorded = this.annotations.get(key)?.rollouts.at(-1)?.version === version;
    if (isRecorded || agoMs >= DAY_MS) return;
    const { rollouts } = this.markChanged(key);
    rollouts.push({ atUnixMs: Math.round(nowUnixMs - agoMs), version, previous });
    if (rollouts.length > KEPT_MAX.rollouts) rollouts.shift();
  }

  private addErrorsOfMember(member: Member, reports: ReportsView, nowUnixMs: number): void {
    const report = reports.findReport(member);
    if (report === undefined || report.isStale) return;
    const { service } = member;
    const serviceKey = `service/${service}`;
    for (const { route, failures } of report.routes) this.addError(serviceKey, route, failures, nowUnixMs);
    for (const { to, failures } of report.calls) {
      if (failures === undefined) continue;
      // Errors of external hosts, such as the webhooks of customers, are not listed for the service. The list is
      // limited, and the many dead hosts would push out the service's own errors.
      const isExternalHost = reports.baselines.get(service)?.isExternal?.(to);
      if (!isExternalHost) this.addError(serviceKey, `calls to ${formatTargetName(to)}`, failures, nowUnixMs);
      const dependencyKey = buildDependencyKey(to);
      if (dependencyKey !== undefined) this.addError(dependencyKey, service, failures, nowUnixMs);
    }
  }

  private addError(key: string, name: string, failures: Failures, nowUnixMs: number): void {
    if (failures.lastMs > STEP_MS) return;
    const errorName = /^\w+Error(?=:|$)/.exec(failures.error ?? '')?.[0];
    const kind = formatFailure({ ...failures, handled: undefined, error: errorName });
    const annotations = this.markChanged(key);
    const known = annotations.errors.find((error) => error.name === name && error.kind === kind);
    const atUnixMs = Math.round(nowUnixMs - failures.lastMs);
    const updated = {
      name,
      kind,
      text: formatFailure(failures),
      firstUnixMs: known?.firstUnixMs ?? atUnixMs,
      lastUnixMs: Math.max(atUnixMs, known?.lastUnixMs ?? 0),
    };
    annotations.errors = [...annotations.errors.filter((error) => error !== known), updated].slice(-KEPT_MAX.errors);
  }

  private expireAnnotations(nowUnixMs: number): void {
    for (const annotations of this.annotations.values()) {
      annotations.errors = annotations.errors.filter(({ lastUnixMs }) => nowUnixMs - lastUnixMs < DAY_MS);
      annotations.rollouts = annotations.rollouts.filter(({ atUnixMs }) => nowUnixMs - atUnixMs < DAY_MS);
      const isEmpty = annotations.errors.length + annotations.rollouts.length === 0;
      if (isEmpty || this.annotations.size > KEPT_MAX.keys) this.annotations.delete(annotations.key);
    }
  }

  /**
   * Returns the annotations for a key, and moves them to the end of the map, so that they are the last to be evicted.
   */
  private markChanged(key: string): Annotations {
    const annotations = this.annotations.get(key) ?? { key, errors: [], rollouts: [] };
    this.annotations.delete(key);
    this.annotations.set(key, annotations);
    return annotations;
  }
}
