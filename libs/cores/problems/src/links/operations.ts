/**
 * Decides whether a database has trouble with the operations on one table, or with all operations. An operation is a
 * verb with a table, such as `SELECT orders`, or a command alone.
 */
import type { TroubledOperation } from '@muster/contracts';
import { type Calls, CLEAR_SHARE, GROWN_TIMES, HANDFUL, computeTargetState, sumBy, type Target } from '@muster/reports';
import { type Facts, getFreshReport } from '../input/facts.js';
import { computeMeanDurationMs, isTrifle } from './added-time.js';

/** Names the service that runs an operation, and the route if the route is known. */
export interface Owned {
  readonly service: string;
  readonly route?: string | undefined;
}

/**
 * Holds the number and the total duration of the recent calls of one operation, summed over the members of a service.
 */
export interface Timed extends Owned, Readonly<Record<'n' | 'ms', number>> {
  readonly of: string;
  /** The usual duration of one call. The field is set only if the operation takes clearly longer now. */
  readonly usualMs: number | undefined;
}

/**
 * Describes the calls that wait or fail at a database. A waiting call counts as overtaken once a call that was sent
 * later has got its answer.
 */
export interface Stall {
  /** Has one entry for each operation and service. The entry with the most waiting and failed calls comes first. */
  readonly operations: readonly (TroubledOperation & Owned)[];
  /**
   * The table that seems locked. The field is set if most waiting calls are on this table, and calls that were sent
   * after them have been answered.
   */
  readonly table: string | undefined;
  /**
   * True if the server still answers. That is the case if most waiting calls were overtaken by later calls, or if other
   * services get their answers.
   */
  readonly isServerAlive: boolean;
}

export const extractTable = (operation: string): string | undefined => operation.split(' ')[1];
const identifyOperation = ({ service, of }: Pick<Timed, 'service' | 'of'>): string => `${service} ${of}`;
const countTroubled = ({ waiting, failed }: TroubledOperation): number => waiting + failed;

export function analyzeStall(target: Target): Stall {
  const oldestFirst = target.calls
    .flatMap(({ troubled = [], from }) => troubled.map((operation) => ({ ...operation, service: from.service })))
    .sort((a, b) => b.ms - a.ms);
  const operations = [...Map.groupBy(oldestFirst, identifyOperation).values()]
    .flatMap((reports) => {
      const [oldest] = reports;
      if (!oldest?.of) return [];
      const sum = (field: 'waiting' | 'overtaken' | 'failed'): number => sumBy(reports, (report) => report[field]);
      return { ...oldest, waiting: sum('waiting'), overtaken: sum('overtaken'), failed: sum('failed') };
    })
    .sort((a, b) => countTroubled(b) - countTroubled(a));
  const waitingCount = sumBy(oldestFirst, ({ waiting }) => waiting);
  const areMostOvertaken = (reports: readonly TroubledOperation[]): boolean =>
    2 * sumBy(reports, ({ overtaken }) => overtaken) > waitingCount;
  const operationsByTable = Map.groupBy(operations, ({ of }) => extractTable(of));
  const [table] = [...operationsByTable].find(([, onTable]) => areMostOvertaken(onTable)) ?? [];
  return { operations, table, isServerAlive: areMostOvertaken(oldestFirst) || computeTargetState(target).isPartial };
}

/** Sums up the timed operations behind the given calls. The operation with the largest total time comes first. */
export function listTimedOperations(calls: readonly Calls[], facts: Facts): Timed[] {
  const longestFirst = calls
    .flatMap(({ from, to }) => {
      const { top = [] } = getFreshReport(from, facts)?.operations?.targets.find((target) => target.to === to) ?? {};
      return top.map((operation) => ({ ...operation, service: from.service }));
    })
    .sort((a, b) => b.ms - a.ms);
  return [...Map.groupBy(longestFirst, identifyOperation).values()]
    .flatMap((reports) => {
      const [longest] = reports;
      const n = sumBy(reports, (report) => report.n);
      const ms = sumBy(reports, (report) => report.ms);
      const usualTotalMs = sumBy(reports, (report) => report.n * (report.usualMs ?? computeMeanDurationMs(report)));
      const usualMs = ms > GROWN_TIMES * usualTotalMs ? usualTotalMs / n : undefined;
      return longest ? { ...longest, n, ms, usualMs } : [];
    })
    .sort((a, b) => b.ms - a.ms);
}

export interface SlowOperation {
  readonly slow: Timed;
  /** The mean duration of the quick operations on other tables. */
  readonly quickMs: number;
}

/**
 * Returns the operation that takes longer than `limitMs`, if most operations on other tables stay within that limit.
 */
export function findSlowOperation(
  operations: readonly Timed[],
  limitMs: number,
  slowRoutes: readonly string[],
): SlowOperation | undefined {
  const isQuick = (operation: Timed): boolean =>
    computeMeanDurationMs(operation) <= limitMs || isTrifle(computeMeanDurationMs(operation), operation.usualMs ?? 0);
  // An operation that is no slower than usual counts only if one of the slow routes runs it, because that route may
  // have begun to run the operation only now.
  const mayBeNew = ({ usualMs, route = '' }: Timed): boolean => usualMs !== undefined || slowRoutes.includes(route);
  const slowOperations = operations.filter((operation) => !isQuick(operation) && mayBeNew(operation));
  const [slow] = slowOperations;
  if (!slow?.of) return undefined;
  // The same service must get some quick answers, because otherwise the delay may be in the network to the server.
  if (!operations.some((operation) => operation.service === slow.service && isQuick(operation))) return undefined;

  const slowTable = extractTable(slow.of);
  const isOnSlowTable = ({ of }: Timed): boolean => (extractTable(of) ?? of) === (slowTable ?? slow.of);
  // A query is compared only with operations that have a table, because even an overloaded
  // server answers BEGIN at once.
  const isComparable = ({ of }: Timed): boolean => extractTable(of) !== undefined || slowTable === undefined;
  const others = operations.filter((operation) => !isOnSlowTable(operation) && isComparable(operation));
  const quick = others.filter(isQuick);
  const quickCount = sumBy(quick, ({ n }) => n);
  const slowElsewhereMs = sumBy(slowOperations, (operation) => (isOnSlowTable(operation) ? 0 : operation.ms));
  const isOnlySlowTable = slowElsewhereMs < CLEAR_SHARE * sumBy(slowOperations, ({ ms }) => ms);
  const areMostOthersQuick = quickCount >= Math.max(HANDFUL, sumBy(others, ({ n }) => n) / 2);
  if (!isOnlySlowTable || !areMostOthersQuick) return undefined;
  return { slow, quickMs: sumBy(quick, ({ ms }) => ms) / quickCount };
}

/** Returns the named operation that takes more than half of the total time of all the operations. */
export function findDominantOperation(operations: readonly Timed[]): Timed | undefined {
  const totalMs = sumBy(operations, ({ ms }) => ms);
  return operations.find(({ of, ms }) => of !== '' && 2 * ms > totalMs);
}
