/**
 * This file decides whether the failures of a target or a route are an outage, or just the errors that every system
 * has. An outage is a route or handler that is stuck, a large share of failed or hanging calls, or a lasting streak. A
 * streak is a run of failures with no success in between.
 */
import type { CallReport, Failures, RouteReport } from '@muster/contracts';
import { classifyFailure } from './failure-class.js';
import type { Loss } from './loss.js';
import { type Evidence, isLoss } from './table.js';
import { FAILURES_MIN, LAST_FAILURE_MS, OVERDUE_MS, STOPPED } from '../policy/index.js';

/** Figures are the counts that one member reports for one route or one target. */
export type Figures = Pick<CallReport, 'n' | 'overdue' | 'failures'> & Pick<RouteReport, 'isStuck'>;

export interface OfServer {
  /**
   * This opaque id distinguishes servers that share one problem key, such as the nodes of a database cluster, or the
   * `localhost` of different hosts.
   */
  readonly server?: string | undefined;
}

/**
 * The figures in a heartbeat cover a sliding window of this length. It must equal `TRAFFIC_WINDOW_MS` in the contracts.
 */
export const WINDOW_MS = 10_000;

export interface Judging {
  /** True if a problem is already open for these figures, in which case lower thresholds keep the problem open. */
  readonly isOpen: boolean;
  /**
   * This field restricts which failures count as an outage. By default all rules apply. The value `streaks` ignores the
   * share of failures, and counts only consecutive failures. The value `quiet` counts consecutive failures only if they
   * last as long as those of work that is retried.
   */
  readonly only?: 'streaks' | 'quiet' | undefined;
}

export const sumBy = <T>(items: readonly T[], getValue: (item: T) => number | undefined): number =>
  items.reduce((total, item) => total + (getValue(item) ?? 0), 0);

/**
 * Groups the items by key, and returns the largest group. If several groups are equally large, the first group wins.
 */
export function findLargestGroup<T>(items: readonly T[], getKey: (item: T) => string): T[] {
  let largest: T[] = [];
  for (const group of Map.groupBy(items, getKey).values()) {
    if (group.length > largest.length) largest = group;
  }
  return largest;
}

/** Counts the failures in the current window, or the failures of the current streak if the streak has more. */
export const countFailuresOrStreak = (failures: Failures | undefined): number =>
  Math.max(failures?.failed ?? 0, failures?.streak ?? 0);

const measureStreakMs = ({ failures }: Figures): number => (failures?.streakMs ?? 0) - (failures?.lastMs ?? 0);
const countStreak = ({ failures }: Figures): number => failures?.streak ?? 0;
const isTroubled = ({ overdue = 0, failures }: Figures): boolean => overdue > 0 || failures !== undefined;

/** True if the server gives no answer at all, not even an error: calls hang, time out or cannot connect. */
export const isUnreached = ({ overdue, failures }: Figures): boolean =>
  Boolean(overdue) || (failures !== undefined && ['connect', 'timeout'].includes(classifyFailure(failures)));

/**
 * If some servers give no answer at all, returns only the failing calls to those servers. Otherwise returns all failing
 * calls. Calls to the servers that do answer are left out, because the healthy nodes of a cluster answer with errors
 * while one node is away.
 */
export function preferUnreachedCalls<T extends Figures & OfServer>(failing: readonly T[]): readonly T[] {
  const unreached = failing.filter(isUnreached);
  return unreached.length === 0 ? failing : keepCallsToSameServers(failing, unreached);
}

/**
 * Keeps the calls that go to the same servers as the `reference` calls, because calls to other servers prove nothing
 * about those servers. If `reference` is empty, all calls are kept.
 */
export function keepCallsToSameServers<T extends OfServer>(
  calls: readonly T[],
  reference: readonly OfServer[],
): readonly T[] {
  const servers = new Set(reference.map(({ server }) => server));
  return servers.size === 0 ? calls : calls.filter(({ server }) => servers.has(server));
}

/**
 * Takes one report from each member of a service. Returns the failing reports if they add up to an
 * outage, or else none.
 */
export function selectOutageReports<T extends Figures>(reports: readonly T[], judging: Judging): T[] {
  const troubled = reports.filter(isTroubled);
  if (troubled.length === 0) return [];
  const stuck = troubled.filter(({ isStuck }) => isStuck);
  if (stuck.length > 0) return stuck;
  if (judging.only === undefined && failsOften(reports, judging.isOpen)) return troubled;
  const inStreak = troubled.filter((figures) => countStreak(figures) > 0);
  return selectLastingStreaks(reports, inStreak, judging);
}

function selectLastingStreaks<T extends Figures>(reports: readonly T[], inStreak: T[], { isOpen, only }: Judging): T[] {
  const isAnySucceeding = reports.some((figures) => figures.n > 0 && countStreak(figures) === 0);
  const recentMs = isOpen && !isAnySucceeding ? LAST_FAILURE_MS.until : LAST_FAILURE_MS.from;
  const recent = inStreak.filter(({ failures }) => (failures?.lastMs ?? 0) <= recentMs);
  const evidence = only === 'quiet' ? 'retried' : 'streak';
  const isLasting = (figures: Figures): boolean =>
    isLoss('failed', { evidence, count: countStreak(figures), share: 1, ms: measureStreakMs(figures) });
  if (recent.some(isLasting)) return recent;
  if (isAnySucceeding || recent.length === 0) return [];
  return isSharedStreak(inStreak, reports.length) ? inStreak : [];
}

/**
 * True if most members have a streak of failures, and these streaks together are long enough for an outage. The streaks
 * are added up because the few requests of a quiet service are spread over its members.
 */
function isSharedStreak(inStreak: readonly Figures[], memberCount: number): boolean {
  const hasEnoughMembers = inStreak.length >= Math.min(memberCount, FAILURES_MIN);
  const hasMostMembers = inStreak.length * 2 > memberCount;
  const streak = { count: sumBy(inStreak, countStreak), share: 1, ms: measureTroubleMs(inStreak) };
  return hasEnoughMembers && hasMostMembers && isLoss('failed', { evidence: 'retried', ...streak });
}

function failsOften(reports: readonly Figures[], isOpen: boolean): boolean {
  const failed = sumBy(reports, ({ failures }) => failures?.failed);
  const overdue = sumBy(reports, (figures) => figures.overdue);
  const total = overdue + sumBy(reports, ({ n }) => n);
  if (overdue === 0 && hasStopped(reports, failed)) return false;
  const meetsRow = (evidence: Evidence, count: number): boolean =>
    isLoss('failed', { evidence, count, share: count / total, ms: 0 });
  return meetsRow(isOpen ? 'reported' : 'window', failed + overdue) || meetsRow('overdue', overdue);
}

/**
 * True if the failures have stopped although the window still holds them. Every member must have succeeded since, and
 * the pause must be so long that several more failures would have happened at the earlier rate.
 */
export function hasStopped(reports: readonly Figures[], failed: number): boolean {
  const pauseMinMs = Math.max(STOPPED.leastMs, (STOPPED.missing * WINDOW_MS) / failed);
  return reports.every(({ failures }) => !failures || (failures.streak === 0 && failures.lastMs >= pauseMinMs));
}

/** Returns for how long the trouble has lasted at least, judging by streaks, overdue calls and a gradual loss. */
export const measureTroubleMs = (
  failing: readonly (Figures & { sinceOnset?: Pick<Loss, 'sinceMs'> | undefined; isGradual?: boolean })[],
): number =>
  failing.reduce(
    (longestMs, { overdue, failures, isGradual, sinceOnset }) =>
      Math.max(longestMs, overdue ? OVERDUE_MS : 0, failures?.streakMs ?? 0, (isGradual && sinceOnset?.sinceMs) || 0),
    0,
  );
