/** The operations that take the most time, as cells of the history and as rows of a page. */
import type { Performance, TopOperations } from '@muster/contracts';
import { dependencyKeyOf, targetNameOf } from '../addresses.js';
import { noTotals } from '../baselines/totals.js';
import { sumOf } from '../failing.js';
import { type Cell, noSums, type Sums } from './cells.js';

const ROWS_MAX = 10;

export const operationsTableOf = (key: string): string => `operations/${key}`;

/** A cell's name has three lines: the other side, the operation and the route. */
export function* operationCellsOf(
  service: string,
  { spanMs, targets }: TopOperations,
  untilUnixMs: number,
): Generator<readonly [table: string, cell: Cell]> {
  for (const { to, top } of targets)
    for (const [key, side] of [
      [`service/${service}`, targetNameOf(to)],
      [dependencyKeyOf(to), service],
    ])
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

export function operationRowsOf(byName: ReadonlyMap<string, Sums>, seconds: number): Pick<Performance, 'operations'> {
  const all = Array.from(byName, ([lines, { count, failed, totals }]) => {
    const [side = '', name = '', route = ''] = lines.split('\n');
    return { side, name, route, count, failed, ms: totals.ms };
  }).sort((a, b) => b.ms - a.ms);
  const allMs = Math.max(
    1,
    sumOf(all, ({ ms }) => ms),
  );
  const operations = [...Map.groupBy(all, ({ side, name }) => `${side}\n${name}`).values()]
    .flatMap((own) => {
      const [count, ms, [first]] = [sumOf(own, (one) => one.count), sumOf(own, (one) => one.ms), own];
      if (first === undefined || count === 0) return [];
      return {
        name: first.name || 'other operations',
        peer: first.side,
        ...(first.route !== '' && { route: first.route }),
        count,
        failed: sumOf(own, ({ failed }) => failed),
        perSecond: count / Math.max(1, seconds),
        meanMs: ms / count,
        share: ms / allMs,
      };
    })
    .sort((a, b) => b.share - a.share)
    .slice(0, ROWS_MAX);
  return operations.length > 0 ? { operations } : {};
}
