/** This file turns sums into the rows of the performance page, with rates, percentiles and a breakdown of the time. */
import type { PerformanceRow, TimePart, WorkFigures } from '@muster/contracts';
import { addMargins, addTotals, exceededMs, noTotals, SLOW_FROM, sumBy, type Totals } from '@muster/reports';
import { addSums, createSums, type Sums } from './cells.js';
import { NOTABLE } from './notable.js';
import { splitTime } from './time-split.js';

/**
 * A label names a row on the performance page. If the row stands for a service or dependency, the label
 * has its key too.
 */
export interface Label {
  readonly key?: string;
  readonly name: string;
  readonly isExternal?: boolean;
}

export type LabelTarget = (url: string) => Label;

/** Pairs the measured figures of one route or target with its baseline, if there is a baseline. */
export interface Measured {
  readonly sums: Sums;
  readonly usual: Totals | undefined;
}

export const roundFigure = (value: number): number => Number(value.toPrecision(3));

const computePercentiles = (totals: Totals): Record<'p50Ms' | 'p95Ms', number> => ({
  p50Ms: roundFigure(exceededMs(totals, 0.5)),
  p95Ms: roundFigure(exceededMs(totals, 0.05)),
});

export const computeFigures = ({ count, failed, unknown, redirected, refused, totals }: Sums): WorkFigures => ({
  count,
  failed,
  ...(unknown > 0 && { unknown }),
  ...(redirected > 0 && { redirected }),
  ...(refused > 0 && { refused }),
  ...(totals.n > 0
    ? { meanMs: roundFigure(totals.ms / totals.n), ...computePercentiles(totals) }
    : { meanMs: null, p50Ms: null, p95Ms: null }),
});

/**
 * Lists where an average request spends its time, with the largest part first. The parts add up to the mean duration.
 */
export function listTimeParts(totals: Totals, labelTarget: LabelTarget): TimePart[] {
  const { n, ms, uses } = totals;
  if (uses === undefined || n === 0 || ms === 0) return [];
  const { targets, eventLoopMs, otherMs } = splitTime(totals);
  const waitsByName = Map.groupBy(targets, ({ to }) => labelTarget(to).name);
  const targetParts = [...waitsByName.values()].flatMap((waits): TimePart[] => {
    const { isExternal: _, ...label } = labelTarget(waits[0]?.to ?? '');
    const callsPerRequest = roundFigure(sumBy(waits, (wait) => wait.n) / n);
    return [
      { kind: 'calls', ...label, ms: sumBy(waits, (wait) => wait.callsMs), calls: callsPerRequest },
      { kind: 'pool', ...label, ms: sumBy(waits, (wait) => wait.poolMs) },
    ];
  });
  return [...targetParts, { kind: 'event-loop', ms: eventLoopMs }, { kind: 'other', ms: otherMs }]
    .filter((part) => part.ms > 0)
    .map((part) => ({ ...part, ms: roundFigure(part.ms / n) }))
    .sort((a, b) => b.ms - a.ms);
}

/**
 * Builds one row from the figures of one or more routes or targets. The baseline of each is weighted by its measured
 * number of requests or calls, so that the usual and the measured durations describe the same mix of routes or targets.
 */
export function buildRow(
  label: Label,
  measured: readonly Measured[],
  seconds: number,
  labelTarget: LabelTarget,
): PerformanceRow {
  const total = createSums();
  const usualMix = noTotals();
  for (const { sums, usual } of measured) {
    addSums(total, sums);
    if (usual !== undefined && usual.n >= NOTABLE.count) addTotals(usualMix, usual, sums.totals.n / usual.n);
  }
  const figures = computeFigures(total);
  const usual = usualMix.n > 0 ? computePercentiles(usualMix) : null;
  return {
    ...label,
    ...figures,
    perSecond: roundFigure(total.count / Math.max(1, seconds)),
    usual,
    isSlow: isSlowerThanUsual(figures.p50Ms, usual?.p50Ms) || isSlowerThanUsual(figures.p95Ms, usual?.p95Ms),
    parts: listTimeParts(total.totals, labelTarget),
  };
}

const isSlowerThanUsual = (ms: number | null, usualMs: number | undefined): boolean =>
  (ms ?? 0) >= addMargins(usualMs ?? Infinity, SLOW_FROM.strict);

/**
 * True if the median of the row is slow. That is stronger evidence than a slow 95th percentile, which may come from a
 * short incident that is already over.
 */
export const isMostlySlow = ({ p50Ms, usual }: PerformanceRow): boolean => isSlowerThanUsual(p50Ms, usual?.p50Ms);

const computeNotableFailedShare = ({ count, failed }: PerformanceRow): number =>
  failed > NOTABLE.failedShare * count ? failed / count : 0;

/** Each function scores how bad a row is. Rows are compared by the first score, and later scores only break ties. */
const ROW_SCORES: readonly ((row: PerformanceRow) => number)[] = [
  ({ isExternal }) => (isExternal ? 0 : 1),
  computeNotableFailedShare,
  (row) => (isMostlySlow(row) ? 1 : 0),
  ({ isSlow }) => (isSlow ? 1 : 0),
  ({ p95Ms }) => p95Ms ?? 0,
  ({ count }) => count,
];

export function compareWorstFirst(a: PerformanceRow, b: PerformanceRow): number {
  for (const computeScore of ROW_SCORES) {
    const difference = computeScore(b) - computeScore(a);
    if (difference) return difference;
  }
  return 0;
}
