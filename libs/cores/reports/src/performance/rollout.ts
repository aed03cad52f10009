/** Whether a rollout has made any route worse. It sends no message, so it shows smaller changes than a problem does. */
import type { RolloutComparison, RolloutMark } from '@muster/contracts';
import { beyond } from '../baselines/slow-periods.js';
import { NOTABLE } from '../policy.js';
import { addSums, noSums, type Sums } from './cells.js';
import { figuresOf } from './figures.js';
import type { TimeSeries } from './time-series.js';

const LISTED_MAX = 10;

export function* comparisonOf(series: TimeSeries, key: string, mark: RolloutMark): Generator<void, RolloutComparison> {
  const routes = new Map<string, Record<'before' | 'after', Sums>>();
  const { atUnixMs, version, previous } = mark;
  for (const slot of series.slots(key, {
    fromUnixMs: atUnixMs - NOTABLE.aroundMs,
    untilUnixMs: atUnixMs + NOTABLE.aroundMs,
  })) {
    for (const cell of series.cellsOf(slot)) {
      const own = routes.get(cell.name) ?? { before: noSums(), after: noSums() };
      routes.set(cell.name, own);
      const names = cell.version.split('\n');
      if (names.includes(previous)) addSums(own.before, cell);
      else if (names.includes(version) && cell.untilUnixMs > atUnixMs) addSums(own.after, cell);
    }
    yield;
  }
  const all = Array.from(routes, ([name, sums]) => {
    const [before, after] = [figuresOf(sums.before), figuresOf(sums.after)];
    const isTimed = Math.min(sums.before.totals.n, sums.after.totals.n) >= NOTABLE.count;
    const isSlower = isTimed && (after.p50Ms ?? 0) >= beyond(before.p50Ms ?? 0, NOTABLE);
    // The old version may have been lucky, so it gets one failure more.
    const shareMin = Math.max(
      NOTABLE.failedShare,
      (NOTABLE.failedTimes * (before.failed + 1)) / Math.max(NOTABLE.count, before.count),
    );
    return {
      name,
      before,
      after,
      isSlower,
      failsMore: after.failed >= Math.max(NOTABLE.failed, shareMin * after.count),
    };
  });
  return {
    ...mark,
    comparedCount: all.filter(({ before, after }) => Math.min(before.count, after.count) >= NOTABLE.count).length,
    worse: all
      .filter(({ isSlower, failsMore }) => isSlower || failsMore)
      .sort((a, b) => Number(b.failsMore) - Number(a.failsMore) || b.after.count - a.after.count)
      .slice(0, LISTED_MAX),
  };
}
