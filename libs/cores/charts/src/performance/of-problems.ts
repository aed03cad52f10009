/** This file chooses the chart and the figures that are shown with a problem, and what its record keeps of them. */
import type { Performance, PerformanceRow, Problem } from '@muster/contracts';
import { isMostlySlow } from './figures.js';
import { type PerformanceFacts, performanceOf } from './query.js';

const MARGIN_MS = { before: 600_000, after: 180_000 };
/**
 * A record keeps only this many rows of each list. Those are the worst rows, because the lists
 * are sorted worst first.
 */
const ROWS_MAX = 5;

/** The first failures of a problem may come this long before it opens. */
const ONSET_MS = 30_000;

/**
 * Returns the figures of the service or dependency that the problem blames. If there are none, the figures of the
 * problem's service or of an affected service are returned. If only a minority of the routes shows the problem, the
 * chart shows just the worst of those routes.
 */
export function* performanceOfProblem(problem: Problem, facts: PerformanceFacts): Generator<void, Performance> {
  const { service, affected = [], openedAtUnixMs, closedAtUnixMs = Infinity } = problem;
  const { series } = facts.history;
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

/** True once the charts of a closed problem include the minutes after its end. */
export const areChartsComplete = (
  { closedAtUnixMs = Infinity }: Pick<Problem, 'closedAtUnixMs'>,
  nowUnixMs: number,
): boolean => nowUnixMs > closedAtUnixMs + MARGIN_MS.after;

const countChartedSteps = ({ lines: { meanMs, waiting } }: Performance): number =>
  meanMs.filter((ms, step) => ms !== null || (waiting?.[step] ?? 0) > 0).length;

/**
 * Returns the charts with the fewest gaps, without what a record does not keep: the texts of errors, and all but the
 * worst rows. Returns undefined if none has any figures.
 */
export function chooseChartsToKeep(candidates: readonly Performance[]): Performance | undefined {
  const [best] = candidates
    .filter((charts) => charts.total.count > 0 || countChartedSteps(charts) > 0)
    .sort((a, b) => countChartedSteps(b) - countChartedSteps(a));
  if (best === undefined) return undefined;
  const { jobs: _jobs, rows, calls, ...figures } = best;
  return { ...figures, rows: rows.slice(0, ROWS_MAX), calls: calls.slice(0, ROWS_MAX), errors: [] };
}
