/**
 * Finds a suspect, which is the transaction, route or service that may hold the lock, connections or capacity for which
 * other requests wait. A suspect is only a hint and never changes the cause, because agents cannot see the locks or the
 * load inside a server.
 */
import type { Holder, OpenTransaction, Usage } from '@muster/contracts';
import {
  type Calls,
  computeCallDemand,
  listCallingServices,
  sumBy,
  type Target,
  TOGETHER_MS,
  WINDOW_MS,
} from '@muster/reports';
import { type Facts, getFreshReport, type Watched } from '../input/facts.js';
import { type Stall, extractTable } from './operations.js';

/** A blocker is an open transaction that may hold a lock, together with its operation on the locked table. */
export type Blocker = OpenTransaction & { readonly from: Calls['from']; readonly operation: string };

/** Ages from different members are compared with this tolerance, because the members report at different moments. */
const SKEW_MS = 2000;
const PLAIN_READ = /^SELECT \S+$/;
const WRITE = /^(?:INSERT|UPDATE|DELETE|MERGE|REPLACE)/;

const isRead = ({ operation }: Blocker): boolean => PLAIN_READ.test(operation);

/** Sorts possible blockers so that writing transactions come before reading transactions, and older before newer. */
function compareBlockers(a: Blocker, b: Blocker): number {
  if (isRead(a) !== isRead(b)) return isRead(a) ? 1 : -1;
  return b.ms - a.ms;
}

/**
 * Returns an open transaction that may block the calls which wait on a table. The transaction must have used that
 * table, must have begun before those calls, and must not be waiting on that table itself.
 */
export function findBlocker({ calls }: Target, stall: Stall): Blocker | undefined {
  const { operations } = stall;
  const table = stall.table ?? extractTable(operations[0]?.of ?? '');
  const usesTable = (operation = ''): boolean => table !== undefined && extractTable(operation) === table;
  const longestWaitMs = Math.max(...operations.map(({ of, ms }) => (usesTable(of) ? ms : 0)));
  const candidates = calls.flatMap(({ from, transactions = [] }) =>
    transactions
      .filter(({ ms, running }) => ms + SKEW_MS >= longestWaitMs && !usesTable(running))
      .flatMap((open) => open.operations.filter(usesTable).map((operation) => ({ ...open, from, operation }))),
  );
  // A transaction that has only read the table is not suspected if all waiting operations are writes. A reader can
  // block only a schema change, and in that case reads would be waiting too.
  const doOnlyWritesWait = operations.every(({ of }) => !usesTable(of) || WRITE.test(of));
  return candidates.filter((blocker) => !doOnlyWritesWait || !isRead(blocker)).sort(compareBlockers)[0];
}

/** Returns the route that holds the most connections, summed over the connection pools in the given call reports. */
export function findHolder(calls: readonly Calls[]): Holder | undefined {
  const oldestFirst = calls.flatMap(({ holders = [] }) => holders).sort((a, b) => b.ms - a.ms);
  const inUseCount = sumBy(calls, ({ holders }) => holders?.[0]?.of);
  return [...Map.groupBy(oldestFirst, ({ route }) => route).values()]
    .flatMap((holders) => {
      const [oldest] = holders;
      const sum = (field: 'n' | 'idle' | 'ended'): number => sumBy(holders, (holder) => holder[field]);
      return oldest ? { ...oldest, of: inUseCount, n: sum('n'), idle: sum('idle'), ended: sum('ended') } : [];
    })
    .sort((a, b) => b.n - a.n)[0];
}

/**
 * An overloader is a service whose number of calls to a server has risen suddenly. Each of the three numbers counts the
 * calls in one report window.
 */
export interface Overloader {
  readonly service: string;
  readonly now: number;
  readonly before: number;
  /** The number of calls that all other services make to the server. */
  readonly ofOthers: number;
}

/**
 * Returns the service whose calls to the target rose suddenly when the trouble began, if exactly one service did so.
 * Its added calls must outnumber the calls of all other services together.
 */
export function findOverloader({ calls }: Target, beganAgoMs: number, facts: Facts): Overloader | undefined {
  const beganMs = (facts.reports?.nowMs ?? 0) - beganAgoMs;
  const jumped = calls.flatMap((report) => {
    const jump = getFreshReport(report.from, facts)?.jumps?.findJump(report.to);
    if (!jump) return [];
    // A sudden rise in calls still counts if it is seen up to one report window after the trouble began, because the
    // rise takes that long to show in the reports.
    const isAtStartOfTrouble = jump.atMs <= beganMs + WINDOW_MS && jump.atMs >= beganMs - TOGETHER_MS;
    return isAtStartOfTrouble ? { ...report, ...jump } : [];
  });
  const [service, otherService] = listCallingServices(jumped);
  if (service === undefined || otherService !== undefined || listCallingServices(calls).length < 2) return undefined;
  const now = sumBy(calls, (report) => (report.from.service === service ? computeCallDemand(report) : 0));
  const added = sumBy(jumped, (report) => computeCallDemand(report) - report.before);
  const ofOthers = sumBy(calls, computeCallDemand) - now;
  return added > ofOthers ? { service, now, before: now - added, ofOthers } : undefined;
}

/** Returns the route whose own code takes more than half of the time in which the members' event loops are busy. */
export function findBusiestRoute(members: readonly Watched[], facts: Facts): Usage['busiest'] {
  const reports = members.flatMap((member) => facts.reports?.findReport(member)?.busiest ?? []);
  const busyMs = sumBy(reports, (report) => report.busyMs);
  const reportsByRoute = Map.groupBy(reports, ({ route }) => route);
  return Array.from(reportsByRoute, ([route, routeReports]) => ({
    route,
    busyMs,
    n: sumBy(routeReports, ({ n }) => n),
    ms: sumBy(routeReports, ({ ms }) => ms),
  })).find(({ ms }) => ms > busyMs / 2);
}
