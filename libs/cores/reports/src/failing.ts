/** Whether the failures of a target or a route are an outage, or the errors that every system has. */
import type { CallReport, Failures, RouteReport } from '@muster/contracts';
import { classOf } from './legacy.js';
import { LAST_FAILURE_MS, MANY_FAILURES, OVERDUE, QUIET_STREAK, STOPPED, STREAK } from './policy.js';

/** What one member reports. */
export type Figures = Pick<CallReport, 'n' | 'overdue' | 'failures'> & Pick<RouteReport, 'isStuck'>;

export interface OfServer {
  /** Tells the servers under one key apart: the nodes of a cluster, or the `localhost` of each host. Opaque. */
  readonly server?: string | undefined;
}

/** `TRAFFIC_WINDOW_MS` of the contracts. */
export const WINDOW_MS = 10_000;

export interface Judging {
  readonly isOpen: boolean;
  /**
   * Limits the rules: `streaks` if a share is meaningless, `quiet` if short streaks are normal too. Default: all rules.
   */
  readonly only?: 'streaks' | 'quiet' | undefined;
}

export const sumOf = <T>(all: readonly T[], of: (one: T) => number | undefined): number =>
  all.reduce((total, one) => total + (of(one) ?? 0), 0);
/** The largest group; of equal ones, the first. */
export const commonest = <T>(all: readonly T[], keyOf: (one: T) => string): T[] =>
  [...Map.groupBy(all, keyOf).values()].reduce((best, one) => (one.length > best.length ? one : best), []);
/** The failures of the window, or of a streak that began before it. */
export const failureCountOf = (failures: Failures | undefined): number =>
  Math.max(failures?.failed ?? 0, failures?.streak ?? 0);
const lastedMs = ({ failures }: Figures): number => (failures?.streakMs ?? 0) - (failures?.lastMs ?? 0);
const streakOf = ({ failures }: Figures): number => failures?.streak ?? 0;
const isTroubled = ({ overdue = 0, failures }: Figures): boolean => overdue > 0 || failures !== undefined;

/** The server gives no answer, not even an error. */
export const isUnreached = ({ overdue, failures }: Figures): boolean =>
  Boolean(overdue) || (failures !== undefined && ['connect', 'timeout'].includes(classOf(failures)));

/** The healthy nodes of a cluster answer with errors while another is away. Leaves out the calls to those. */
export function leadingOf<T extends Figures & OfServer>(failing: readonly T[]): readonly T[] {
  const unreached = failing.filter(isUnreached);
  return unreached.length === 0 ? failing : witnessesOf(failing, unreached);
}

/** The calls that go to the same servers as `some`. The others prove nothing about those. */
export function witnessesOf<T extends OfServer>(all: readonly T[], some: readonly OfServer[]): readonly T[] {
  const servers = new Set(some.map(({ server }) => server));
  return servers.size === 0 ? all : all.filter(({ server }) => servers.has(server));
}

/** The failing reports among those of one service's members; empty unless they add up to an outage. */
export function failingAmong<T extends Figures>(all: readonly T[], { isOpen, only }: Judging): T[] {
  const troubled = all.filter(isTroubled);
  if (troubled.length === 0) return [];
  if (troubled.some(({ isStuck }) => isStuck)) return troubled.filter(({ isStuck }) => isStuck);
  if (only === undefined && failOften(all, isOpen)) return troubled;
  const isSomeWell = all.some((one) => one.n > 0 && streakOf(one) === 0);
  const recentMs = isOpen && !isSomeWell ? LAST_FAILURE_MS.until : LAST_FAILURE_MS.from;
  const inStreak = troubled.filter((one) => streakOf(one) > 0);
  const recent = inStreak.filter(({ failures }) => (failures?.lastMs ?? 0) <= recentMs);
  const rules = only === 'quiet' ? [QUIET_STREAK] : [STREAK, QUIET_STREAK];
  const isLasting = (one: Figures): boolean =>
    rules.some(({ count, lastingMs }) => streakOf(one) >= count && lastedMs(one) >= lastingMs);
  if (recent.some(isLasting)) return recent;
  // The few requests of a quiet service are spread over its members.
  const isEverywhere = inStreak.length >= Math.min(all.length, QUIET_STREAK.count) && inStreak.length * 2 > all.length;
  const isLong = sumOf(inStreak, streakOf) >= QUIET_STREAK.count && sinceMsOf(inStreak) >= QUIET_STREAK.lastingMs;
  return !isSomeWell && recent.length > 0 && isEverywhere && isLong ? inStreak : [];
}

function failOften(all: readonly Figures[], isOpen: boolean): boolean {
  const failed = sumOf(all, ({ failures }) => failures?.failed);
  const overdue = sumOf(all, (one) => one.overdue);
  const total = overdue + sumOf(all, ({ n }) => n);
  if (overdue === 0 && hasStopped(all, failed)) return false;
  const { count, share } = isOpen ? MANY_FAILURES.until : MANY_FAILURES.from;
  if (failed + overdue >= count && failed + overdue >= share * total) return true;
  return overdue >= OVERDUE.count && overdue >= OVERDUE.share * total;
}

/**
 * Whether the failures have stopped: the window still holds them, but at their rate several more would have followed.
 */
export const hasStopped = (all: readonly Figures[], failed: number): boolean =>
  all.every(
    ({ failures }) =>
      !failures ||
      (failures.streak === 0 && failures.lastMs >= Math.max(STOPPED.leastMs, (STOPPED.missing * WINDOW_MS) / failed)),
  );

/** How long ago the trouble began, at the latest. */
export const sinceMsOf = (failing: readonly Figures[]): number =>
  failing.reduce(
    (most, { overdue, failures }) => Math.max(most, overdue ? OVERDUE.afterMs : 0, failures?.streakMs ?? 0),
    0,
  );
