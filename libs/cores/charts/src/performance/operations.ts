/**
 * This file records the operations that take the most time, such as database queries, and lists them for
 * the performance page. Each operation is recorded twice: for the service that calls, and for the
 * dependency that is called.
 */
import type { Performance, TopOperations } from '@muster/contracts';
import { buildDependencyKey, formatTargetName, type Member, noTotals, type ReportsView, sumBy } from '@muster/reports';
import { type Cell, createSums, type Sums } from './cells.js';

type OperationRow = NonNullable<Performance['operations']>[number];

/**
 * A side is the calling service or the called dependency. `key` identifies that side, and `peer` names the other side.
 */
interface Side {
  readonly key: string;
  readonly peer: string;
}

/** Holds the figures of one operation for one route. */
interface OperationPart {
  readonly peer: string;
  readonly name: string;
  readonly route: string;
  readonly count: number;
  readonly failed: number;
  readonly ms: number;
  readonly waiting: number;
}

const ROWS_MAX = 10;

export const nameOperationsTable = (key: string): string => `operations/${key}`;

function listSides(service: string, url: string): Side[] {
  const caller = { key: `service/${service}`, peer: formatTargetName(url) };
  const dependencyKey = buildDependencyKey(url);
  return dependencyKey === undefined ? [caller] : [caller, { key: dependencyKey, peer: service }];
}

/**
 * Builds the cells for reported operations. The name of each cell has three lines: the peer, the
 * operation and the route.
 */
export function* buildOperationCells(
  service: string,
  { spanMs, targets }: TopOperations,
  untilUnixMs: number,
): Generator<readonly [table: string, cell: Cell]> {
  for (const { to, top } of targets) {
    for (const { key, peer } of listSides(service, to)) {
      for (const { of: operation, route = '', n, ms, failed = 0 } of top) {
        const cell = {
          name: [peer, operation, route].join('\n'),
          version: '',
          fromUnixMs: untilUnixMs - spanMs,
          untilUnixMs,
          ...createSums(),
          count: n,
          failed: Math.min(n, failed),
          totals: { ...noTotals(), ms: Math.min(ms, Number.MAX_SAFE_INTEGER) },
        };
        yield [nameOperationsTable(key), cell];
      }
    }
  }
}

/** Lists the operations that are currently waiting for an answer, for the service or dependency with the given key. */
export function listWaitingOperations(key: string, members: readonly Member[], reports: ReportsView): OperationPart[] {
  return members.flatMap((member) => {
    const report = reports.findReport(member);
    if (report === undefined || report.isStale) return [];
    return report.calls.flatMap(({ to, troubled }) => {
      if (troubled === undefined) return [];
      const peer = listSides(member.service, to).find((side) => side.key === key)?.peer;
      if (peer === undefined) return [];
      return troubled.map(({ of: name, route = '', waiting }) => ({
        peer,
        name,
        route,
        waiting,
        count: 0,
        failed: 0,
        ms: 0,
      }));
    });
  });
}

/** Builds the rows of the operations. Operations that are waiting come first, then those that took the most time. */
export function buildOperationRows(
  sumsByCellName: ReadonlyMap<string, Sums>,
  waitingParts: readonly OperationPart[],
  seconds: number,
): Pick<Performance, 'operations'> {
  const endedParts = Array.from(sumsByCellName, ([cellName, { count, failed, totals }]): OperationPart => {
    const [peer = '', name = '', route = ''] = cellName.split('\n');
    return { peer, name, route, count, failed, ms: totals.ms, waiting: 0 };
  }).sort((a, b) => b.ms - a.ms);
  const totalMs = sumBy(endedParts, ({ ms }) => ms) || 1;
  const partsByOperation = Map.groupBy([...waitingParts, ...endedParts], ({ peer, name }) => `${peer}\n${name}`);
  const operations = [...partsByOperation.values()]
    .flatMap((parts) => buildOperationRow(parts, totalMs, seconds) ?? [])
    .sort((a, b) => (b.waiting ?? 0) - (a.waiting ?? 0) || b.share - a.share)
    .slice(0, ROWS_MAX);
  return operations.length > 0 ? { operations } : {};
}

function buildOperationRow(
  parts: readonly OperationPart[],
  totalMs: number,
  seconds: number,
): OperationRow | undefined {
  const [first] = parts;
  const count = sumBy(parts, (part) => part.count);
  const waiting = sumBy(parts, (part) => part.waiting);
  if (first === undefined || count + waiting === 0) return undefined;
  const ms = sumBy(parts, (part) => part.ms);
  return {
    name: first.name || 'other operations',
    peer: first.peer,
    ...(first.route !== '' && { route: first.route }),
    ...(waiting > 0 && { waiting }),
    count,
    failed: sumBy(parts, (part) => part.failed),
    perSecond: count / Math.max(1, seconds),
    meanMs: count === 0 ? null : ms / count,
    share: ms / totalMs,
  };
}
