/** The figures that go with a problem. */
import type { Performance, PerformanceRow, Problem } from '@muster/contracts';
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
  const harmed = harmedOf(during, problem);
  const row = harmed.length < during.rows.length / 2 ? harmed[0]?.name : undefined;
  return yield* performanceOf({ key, row, ...range }, facts);
}

/** The rows that show the problem, the worst first. */
function harmedOf({ rows }: Performance, { fault = '' }: Problem): PerformanceRow[] {
  if (fault === 'slow-traffic' || fault === 'no-traffic') return rows;
  if (fault.startsWith('slow-')) return rows.filter(rows.some(isMostlySlow) ? isMostlySlow : ({ isSlow }) => isSlow);
  if (fault === 'rejected') {
    // Some routes always redirect, so only a single one is certain.
    const rejecting = rows.filter(({ count, refused = 0, redirected = 0 }) => refused + redirected > count / 2);
    return rejecting.length === 1 ? rejecting : rows;
  }
  // A stray failure must not pick the route while others wait.
  const [first] = rows;
  return rows.some(({ waiting }) => waiting) && !first?.waiting
    ? rows
    : rows.filter(({ failed, waiting }) => failed > 0 || waiting);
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
