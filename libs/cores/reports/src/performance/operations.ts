/** The operations that take the most time, as cells of the history and as rows of a page. */
import type { Performance, TopOperations } from '@muster/contracts';
import { dependencyKeyOf, type Member, targetNameOf } from '../addresses.js';
import { noTotals } from '../baselines/totals.js';
import { sumOf } from '../failing.js';
import type { ReportsView } from '../view.js';
import { type Cell, noSums, type Sums } from './cells.js';

const ROWS_MAX = 10;

export const operationsTableOf = (key: string): string => `operations/${key}`;

/** An operation is listed for its service and for its server, each time with the name of the other side. */
const sidesOf = (service: string, to: string): [key: string | undefined, side: string][] => [
  [`service/${service}`, targetNameOf(to)],
  [dependencyKeyOf(to), service],
];

/** A cell's name has three lines: the other side, the operation and the route. */
export function* operationCellsOf(
  service: string,
  { spanMs, targets }: TopOperations,
  untilUnixMs: number,
): Generator<readonly [table: string, cell: Cell]> {
  for (const { to, top } of targets)
    for (const [key, side] of sidesOf(service, to))
      for (const { of, route = '', n, ms, failed = 0 } of top) {
        const sums = {
          ...noSums(),
          count: n,
          failed: Math.min(n, failed),
          totals: { ...noTotals(), ms: Math.min(ms, Number.MAX_SAFE_INTEGER) },
        };
        const times = { fromUnixMs: untilUnixMs - spanMs, untilUnixMs };
        if (key !== undefined)
          yield [operationsTableOf(key), { name: [side, of, route].join('\n'), version: '', ...times, ...sums }];
      }
}

type Part = Readonly<Record<'side' | 'name' | 'route', string> & Record<'count' | 'failed' | 'ms' | 'waiting', number>>;

/** The operations of that service or dependency that wait now. */
export const waitingAt = (key: string, members: readonly Member[], reports: ReportsView): Part[] =>
  members.flatMap((member) => {
    const report = reports.of(member);
    return (report?.isStale === false ? report.calls : []).flatMap(({ to, troubled = [] }) =>
      troubled.flatMap(({ of: name, route = '', waiting }) => {
        const side = sidesOf(member.service, to).find(([one]) => one === key)?.[1];
        return side === undefined ? [] : { side, name, route, waiting, count: 0, failed: 0, ms: 0 };
      }),
    );
  });

/** Those that wait come first. */
export function operationRowsOf(
  byName: ReadonlyMap<string, Sums>,
  now: readonly Part[],
  seconds: number,
): Pick<Performance, 'operations'> {
  const ended = Array.from(byName, ([lines, { count, failed, totals }]): Part => {
    const [side = '', name = '', route = ''] = lines.split('\n');
    return { side, name, route, count, failed, ms: totals.ms, waiting: 0 };
  }).sort((a, b) => b.ms - a.ms);
  const allMs = sumOf(ended, ({ ms }) => ms) || 1;
  const operations = [...Map.groupBy([...now, ...ended], ({ side, name }) => `${side}\n${name}`).values()]
    .flatMap((own) => {
      const sum = (field: 'count' | 'failed' | 'ms' | 'waiting'): number => sumOf(own, (one) => one[field]);
      const [count, waiting, [first]] = [sum('count'), sum('waiting'), own];
      if (first === undefined || count + waiting === 0) return [];
      return {
        name: first.name || 'other operations',
        peer: first.side,
        ...(first.route !== '' && { route: first.route }),
        ...(waiting > 0 && { waiting }),
        count,
        failed: sum('failed'),
        perSecond: count / Math.max(1, seconds),
        meanMs: count === 0 ? null : sum('ms') / count,
        share: sum('ms') / allMs,
      };
    })
    .sort((a, b) => (b.waiting ?? 0) - (a.waiting ?? 0) || b.share - a.share)
    .slice(0, ROWS_MAX);
  return operations.length > 0 ? { operations } : {};
}
