/**
 * This file chooses the chart and the figures that are shown with a problem, and keeps a snapshot
 * after the problem closes.
 */
import type { Performance, PerformanceRow, Problem } from '@muster/contracts';
import { isMostlySlow } from './figures.js';
import type { PerformanceHistory } from './history.js';
import { type PerformanceFacts, performanceOf } from './query.js';

const MARGIN_MS = { before: 600_000, after: 180_000 };
/**
 * A snapshot keeps only this many rows of each list. Those are the worst rows, because the lists
 * are sorted worst first.
 */
const ROWS_MAX = 5;

/** The first failures of a problem may come this long before it opens. */
const ONSET_MS = 30_000;

const buildSnapshotId = ({ key, openedAtUnixMs }: Problem): string => `${openedAtUnixMs} ${key}`;

/**
 * Returns the figures of the service or dependency that the problem blames. If there are none, the figures of the
 * problem's service or of an affected service are returned. If only a minority of the routes shows the problem, the
 * chart shows just the worst of those routes.
 */
export function* performanceOfProblem(problem: Problem, facts: PerformanceFacts): Generator<void, Performance> {
  const { service, affected = [], openedAtUnixMs, closedAtUnixMs = Infinity } = problem;
  const { snapshots, series } = facts.history;
  const snapshot = closedAtUnixMs < Infinity ? snapshots.get(buildSnapshotId(problem)) : undefined;
  if (snapshot !== undefined) return snapshot.performance;
  const range = {
    fromUnixMs: Math.max(0, openedAtUnixMs - MARGIN_MS.before),
    untilUnixMs: closedAtUnixMs + MARGIN_MS.after,
  };
  const candidateKeys = [problem.key, `service/${service ?? ''}`, ...affected.map(({ key }) => key)];
  const key = candidateKeys.find((candidate) => series.slots(candidate, range).length > 0) ?? problem.key;
  const { rows } = yield* performanceOf({ key, fromUnixMs: openedAtUnixMs, untilUnixMs: closedAtUnixMs }, facts);
  const before = yield* performanceOf(
    { key, fromUnixMs: range.fromUnixMs, untilUnixMs: openedAtUnixMs - ONSET_MS },
    facts,
  );
  const harmedRows = listHarmedRows(rows, before.rows, problem);
  const row = harmedRows.length < rows.length / 2 ? harmedRows[0]?.name : undefined;
  return yield* performanceOf({ key, row, ...range }, facts);
}

/**
 * Lists the rows that show the problem, with the worst row first. If no rows can be singled out, all rows are returned.
 */
function listHarmedRows(
  rows: PerformanceRow[],
  before: PerformanceRow[],
  { key, fault = '', downCount }: Problem,
): PerformanceRow[] {
  // Lost members answer on no route.
  if (downCount !== undefined && key.startsWith('service/')) return rows;
  if (fault === 'slow-traffic' || fault === 'no-traffic') return rows;
  if (fault.startsWith('slow-')) return listSlowRows(rows);
  return fault === 'rejected' ? listRejectingRows(rows) : listFailingRows(rows, before);
}

function listSlowRows(rows: PerformanceRow[]): PerformanceRow[] {
  const mostlySlow = rows.filter(isMostlySlow);
  return mostlySlow.length > 0 ? mostlySlow : rows.filter(({ isSlow }) => isSlow);
}

function listRejectingRows(rows: PerformanceRow[]): PerformanceRow[] {
  const rejecting = rows.filter(({ count, refused = 0, redirected = 0 }) => refused + redirected > count / 2);
  // A route is singled out only if it is the only route that rejects requests, because some routes always redirect.
  return rejecting.length === 1 ? rejecting : rows;
}

/** A route that fails no more than twice as often as before the problem has only its usual errors. */
function listFailingRows(rows: PerformanceRow[], before: PerformanceRow[]): PerformanceRow[] {
  const failsMore = ({ name, count, failed }: PerformanceRow): boolean => {
    const earlier = before.find((row) => row.name === name);
    return failed > (earlier?.count ? Math.min(0.9, (2 * earlier.failed) / earlier.count) * count : 0);
  };
  // No route is singled out if requests wait on other routes but not on the worst route. The failures of the worst
  // route may then be unrelated to the problem.
  const waitsOnlyElsewhere = !rows[0]?.waiting && rows.some(({ waiting }) => waiting);
  return waitsOnlyElsewhere ? rows : rows.filter((row) => failsMore(row) || row.waiting);
}

/**
 * Returns a closed problem that still needs a snapshot, if there is one. In that case, the function also deletes the
 * snapshots of all problems that are no longer in the list `closed`.
 */
export function dueForSnapshot(
  { snapshots }: PerformanceHistory,
  closed: readonly Problem[],
  nowUnixMs: number,
): Problem | undefined {
  const due = closed.find((problem) => {
    const hasMarginPassed = nowUnixMs > (problem.closedAtUnixMs ?? Infinity) + MARGIN_MS.after;
    return hasMarginPassed && !snapshots.has(buildSnapshotId(problem));
  });
  // Snapshots are deleted only when a closed problem needs a new one. A coordinator that has just started knows no
  // problems yet, and would otherwise delete all snapshots.
  if (due === undefined) return undefined;
  const keptIds = new Set(closed.map(buildSnapshotId));
  for (const id of snapshots.keys()) {
    if (!keptIds.has(id)) snapshots.delete(id);
  }
  return due;
}

export function keepSnapshot({ snapshots }: PerformanceHistory, problem: Problem, figures: Performance): void {
  const id = buildSnapshotId(problem);
  const rows = figures.rows.slice(0, ROWS_MAX);
  const calls = figures.calls.slice(0, ROWS_MAX);
  snapshots.set(id, { id, performance: { ...figures, rows, calls, errors: [], jobs: undefined } });
}
