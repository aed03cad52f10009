/** The figures that go with a problem. */
import type { Performance, Problem } from '@muster/contracts';
import { isMostlySlow } from './figures.js';
import type { PerformanceHistory } from './history.js';
import { type PerformanceFacts, performanceOf } from './query.js';

const MARGIN_MS = { before: 600_000, after: 180_000 };
/** A snapshot holds the worst rows. */
const ROWS_MAX = 5;

export const snapshotIdOf = ({ key, openedAtUnixMs }: Pick<Problem, 'key' | 'openedAtUnixMs'>): string =>
  `${openedAtUnixMs} ${key}`;

/** Of its cause, or if that has none, of the nearest service. Of many routes, the one that shows it is charted. */
export function* performanceOfProblem(problem: Problem, facts: PerformanceFacts): Generator<void, Performance> {
  const { key: own, service, affected = [], openedAtUnixMs, closedAtUnixMs = Infinity } = problem;
  const { snapshots, series } = facts.history;
  const snapshot = closedAtUnixMs < Infinity ? snapshots.get(snapshotIdOf(problem)) : undefined;
  if (snapshot !== undefined) return snapshot.performance;
  const range = {
    fromUnixMs: Math.max(0, openedAtUnixMs - MARGIN_MS.before),
    untilUnixMs: closedAtUnixMs + MARGIN_MS.after,
  };
  const key =
    [own, `service/${service ?? ''}`, ...affected.map((one) => one.key)].find(
      (one) => series.slots(one, range).length > 0,
    ) ?? own;
  const during = yield* performanceOf({ key, fromUnixMs: openedAtUnixMs, untilUnixMs: closedAtUnixMs }, facts);
  const isSlowdown = problem.fault?.startsWith('slow-') === true;
  const mostly = during.rows.filter((one) => isSlowdown && isMostlySlow(one));
  const harmed =
    mostly.length > 0 ? mostly : during.rows.filter(({ isSlow, failed }) => (isSlowdown ? isSlow : failed > 0));
  const { failed: failedCount, refused = 0, redirected = 0 } = during.total;
  // A stray failure must not pick the route while others wait or refuse.
  const isOfAll = isSlowdown
    ? problem.fault === 'slow-traffic'
    : during.lines.waiting !== undefined || refused + redirected > failedCount;
  const row = harmed.length < during.rows.length / 2 && !isOfAll ? harmed[0]?.name : undefined;
  return yield* performanceOf({ key, row, ...range }, facts);
}

/** Forgets the snapshots of other problems than these, and returns one that is due for its own. */
export function dueForSnapshot(
  { snapshots }: PerformanceHistory,
  closed: readonly Problem[],
  nowUnixMs: number,
): Problem | undefined {
  const due = closed.find(
    (one) => !snapshots.has(snapshotIdOf(one)) && nowUnixMs > (one.closedAtUnixMs ?? Infinity) + MARGIN_MS.after,
  );
  // A coordinator that has just started knows no problem yet.
  if (due === undefined) return undefined;
  const ids = new Set(closed.map(snapshotIdOf));
  for (const id of snapshots.keys()) if (!ids.has(id)) snapshots.delete(id);
  return due;
}

export function keepSnapshot({ snapshots }: PerformanceHistory, problem: Problem, all: Performance): void {
  const id = snapshotIdOf(problem);
  snapshots.set(id, {
    id,
    performance: { ...all, rows: all.rows.slice(0, ROWS_MAX), calls: all.calls.slice(0, ROWS_MAX), errors: [] },
  });
}
