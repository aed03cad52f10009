/**
 * This file compares each route before and after a rollout, to show on the performance page whether a route has got
 * worse. The comparison never sends a message, so it may point out smaller changes than those that open a problem.
 */
import type { RolloutComparison, RolloutMark, WorkFigures } from '@muster/contracts';
import { addMargins } from '@muster/reports';
import { addSums, createSums, type Sums } from './cells.js';
import { computeFigures } from './figures.js';
import { NOTABLE } from './notable.js';
import type { TimeSeries } from './time-series.js';

type SumsByVersion = Record<'before' | 'after', Sums>;
type RouteComparison = RolloutComparison['worse'][number];

const LISTED_MAX = 10;

const countKnown = ({ count, unknown = 0 }: WorkFigures): number => count - unknown;

export function* compareVersions(
  series: TimeSeries,
  key: string,
  mark: RolloutMark,
): Generator<void, RolloutComparison> {
  const sumsByRoute = yield* readRoutes(series, key, mark);
  const routes = Array.from(sumsByRoute, ([name, sums]) => compareRoute(name, sums));
  return {
    ...mark,
    comparedCount: routes.filter(
      ({ before, after }) => Math.min(countKnown(before), countKnown(after)) >= NOTABLE.count,
    ).length,
    worse: routes
      .filter(({ isSlower, failsMore }) => isSlower || failsMore)
      .sort(compareFailingFirst)
      .slice(0, LISTED_MAX),
  };
}

function* readRoutes(
  series: TimeSeries,
  key: string,
  { atUnixMs, version, previous }: RolloutMark,
): Generator<void, Map<string, SumsByVersion>> {
  const sumsByRoute = new Map<string, SumsByVersion>();
  const range = { fromUnixMs: atUnixMs - NOTABLE.aroundMs, untilUnixMs: atUnixMs + NOTABLE.aroundMs };
  for (const slot of series.slots(key, range)) {
    for (const cell of series.cellsOf(slot)) {
      const sums = sumsByRoute.get(cell.name) ?? { before: createSums(), after: createSums() };
      sumsByRoute.set(cell.name, sums);
      const versionAndRelease = cell.version.split('\n');
      if (versionAndRelease.includes(previous)) addSums(sums.before, cell);
      else if (versionAndRelease.includes(version) && cell.untilUnixMs > atUnixMs) addSums(sums.after, cell);
    }
    yield;
  }
  return sumsByRoute;
}

function compareRoute(name: string, sums: SumsByVersion): RouteComparison {
  const before = computeFigures(sums.before);
  const after = computeFigures(sums.after);
  const hasEnoughDurations = Math.min(sums.before.totals.n, sums.after.totals.n) >= NOTABLE.count;
  const isSlower = hasEnoughDurations && (after.p50Ms ?? 0) >= addMargins(before.p50Ms ?? 0, NOTABLE);
  // One failure is added to those of the old version, because the old version may have had few failures by luck.
  const grownShare = (NOTABLE.failedTimes * (before.failed + 1)) / Math.max(NOTABLE.count, countKnown(before));
  const shareMin = Math.max(NOTABLE.failedShare, grownShare);
  const failsMore = after.failed >= Math.max(NOTABLE.failed, shareMin * after.count);
  return { name, before, after, isSlower, failsMore };
}

function compareFailingFirst(a: RouteComparison, b: RouteComparison): number {
  if (a.failsMore !== b.failsMore) return a.failsMore ? -1 : 1;
  return b.after.count - a.after.count;
}
