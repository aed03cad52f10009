/** From sums to the figures that people read. */
import type { PerformanceRow, TimePart, WorkFigures } from '@muster/contracts';
import { beyond } from '../baselines/slow-periods.js';
import { addTotals, exceededMs, noTotals, type Totals } from '../baselines/totals.js';
import { sumOf } from '../failing.js';
import { NOTABLE, SLOW_FROM } from '../policy.js';
import { addSums, noSums, type Sums } from './cells.js';
import { splitTime } from './time-split.js';

export interface Named {
  readonly key?: string;
  readonly name: string;
  readonly isExternal?: boolean;
}

export interface Measured {
  readonly sums: Sums;
  readonly usual: Totals | undefined;
}

export const rounded = (value: number): number => Number(value.toPrecision(3));
const percentilesOf = (totals: Totals): Record<'p50Ms' | 'p95Ms', number> => ({
  p50Ms: rounded(exceededMs(totals, 0.5)),
  p95Ms: rounded(exceededMs(totals, 0.05)),
});

export const figuresOf = ({ count, failed, redirected, refused, totals }: Sums): WorkFigures => ({
  count,
  failed,
  ...(redirected > 0 && { redirected }),
  ...(refused > 0 && { refused }),
  ...(totals.n > 0
    ? { meanMs: rounded(totals.ms / totals.n), ...percentilesOf(totals) }
    : { meanMs: null, p50Ms: null, p95Ms: null }),
});

/** They add up to the mean. */
export function partsOf(totals: Totals, nameOf: (url: string) => Named): TimePart[] {
  const { n, ms, uses } = totals;
  if (uses === undefined || n === 0 || ms === 0) return [];
  const { targets, eventLoopMs, otherMs } = splitTime(totals);
  const ofTargets = [...Map.groupBy(targets, ({ to }) => nameOf(to).name).values()].flatMap((own): TimePart[] => {
    const { isExternal: _, ...target } = nameOf(own[0]?.to ?? '');
    return [
      {
        kind: 'calls',
        ...target,
        ms: sumOf(own, (use) => use.callsMs),
        calls: rounded(sumOf(own, (use) => use.n) / n),
      },
      { kind: 'pool', ...target, ms: sumOf(own, (use) => use.poolMs) },
    ];
  });
  return [...ofTargets, { kind: 'event-loop', ms: eventLoopMs }, { kind: 'other', ms: otherMs }]
    .filter((part) => part.ms > 0)
    .map((part) => ({ ...part, ms: rounded(part.ms / n) }))
    .sort((a, b) => b.ms - a.ms);
}

export function rowOf(
  named: Named,
  all: readonly Measured[],
  seconds: number,
  nameOf: (url: string) => Named,
): PerformanceRow {
  const [sum, mix] = [noSums(), noTotals()];
  for (const { sums, usual } of all) {
    addSums(sum, sums);
    if (usual !== undefined && usual.n >= NOTABLE.count) addTotals(mix, usual, sums.totals.n / usual.n);
  }
  const figures = figuresOf(sum);
  const usual = mix.n > 0 ? percentilesOf(mix) : null;
  const isBeyond = (field: 'p50Ms' | 'p95Ms'): boolean =>
    (figures[field] ?? 0) >= beyond(usual?.[field] ?? Infinity, SLOW_FROM.strict);
  return {
    ...named,
    ...figures,
    perSecond: rounded(sum.count / Math.max(1, seconds)),
    usual,
    isSlow: isBeyond('p50Ms') || isBeyond('p95Ms'),
    parts: partsOf(sum.totals, nameOf),
  };
}

const failedShareOf = ({ count, failed }: PerformanceRow): number =>
  failed > NOTABLE.failedShare * count ? failed / count : 0;

/** A tail may be slow from a short incident that is over. */
export const isMostlySlow = ({ p50Ms, usual }: PerformanceRow): boolean =>
  (p50Ms ?? 0) >= beyond(usual?.p50Ms ?? Infinity, SLOW_FROM.strict);

export const worstFirst = (a: PerformanceRow, b: PerformanceRow): number =>
  Number(a.isExternal ?? 0) - Number(b.isExternal ?? 0) ||
  failedShareOf(b) - failedShareOf(a) ||
  Number(isMostlySlow(b)) - Number(isMostlySlow(a)) ||
  Number(b.isSlow) - Number(a.isSlow) ||
  (b.p95Ms ?? 0) - (a.p95Ms ?? 0) ||
  b.count - a.count;
