/**
 * This file detects a slowdown that is spread over many routes, each of which has too little traffic to show the
 * slowdown by itself. Each request is compared with the baseline of its own route, and the slow requests of all routes
 * are then counted together: first for the whole service, and then for each member.
 */
import { CLEAR_SHARE, SLOW_WINDOW } from '../policy/index.js';
import type { Load } from './load.js';
import type { Detection, Series } from './series.js';
import {
  countSlowWork,
  findSlowPeriod,
  groupBySource,
  type IsPresent,
  isSlowPart,
  type Judged,
  type Margins,
  MEDIAN,
} from './slow-periods.js';

interface Review {
  readonly margins: Margins;
  readonly load: Load;
  readonly isPresent: IsPresent;
  readonly nowMs: number;
}

interface JudgedOnRoute extends Judged {
  readonly series: Series;
}

/**
 * When a slowdown is detected over several routes together, a route is included only if this many of its latest
 * samples, taken together, are still slow.
 */
const LATEST_SAMPLES = 3;

export function detectAcrossRoutes(routes: readonly Series[], review: Review): Map<Series, Detection> {
  if (routes.length < 2) return new Map();
  const { margins, load, isPresent, nowMs } = review;
  const judged = routes
    .flatMap((series) =>
      series.judgeSamples(MEDIAN, margins).map(({ sample, slowCount }) => ({ sample, slowCount, series })),
    )
    .filter(({ sample }) => nowMs - sample.atMs < SLOW_WINDOW.ms)
    .sort((a, b) => a.sample.atMs - b.sample.atMs);
  const isEstablished = routes.some((series) => series.isEstablished && series.slow?.level === MEDIAN);

  const ofService = detectInGroup(judged, 'service', isEstablished, load);
  if (ofService !== undefined) return new Map(ofService);
  return new Map(
    groupBySource(judged, isPresent).flatMap((group) => detectInGroup(group, 'member', isEstablished, load) ?? []),
  );
}

/**
 * Looks for a lasting slow period in the samples of a whole service or of one member, and lists the routes that are
 * slow in that period. Returns undefined if there is no such period, or if the slow requests are a small part of all
 * requests, messages and jobs.
 */
function detectInGroup(
  group: readonly JudgedOnRoute[],
  scope: 'service' | 'member',
  isEstablished: boolean,
  load: Load,
): [Series, Detection][] | undefined {
  const { judged = [], isLasting } = findSlowPeriod(group, MEDIAN, isEstablished) ?? {};
  const first = judged[0]?.sample;
  if (first === undefined || !isLasting) return undefined;
  const allWork = load.sumSince(first.atMs, scope === 'member' ? new Set([first.source.nodeId]) : undefined);
  if (countSlowWork(judged) < CLEAR_SHARE * allWork.n) return undefined;

  const judgedByRoute = Map.groupBy(judged, ({ series }) => series);
  const sharedStartMs = Math.max(first.atMs, findSharedStartMs([...judgedByRoute.values()]));
  return [...judgedByRoute]
    .filter(([, routeSamples]) => isStillSlow(routeSamples))
    .map(([series, routeSamples]) => {
      const fromMs = series.isEstablished ? sharedStartMs : Math.max(sharedStartMs, findLastFastMs(routeSamples));
      return [series, { level: MEDIAN, usual: series.usual, fromMs }];
    });
}

const isStillSlow = (judged: readonly Judged[]): boolean =>
  countSlowWork(judged) > 1 && isSlowPart(judged, MEDIAN) && isSlowPart(judged.slice(-LATEST_SAMPLES), MEDIAN);

const findLastFastMs = (judged: readonly Judged[]): number =>
  judged.findLast((entry) => !isSlowPart([entry], MEDIAN))?.sample.atMs ?? computeStartMs(judged);

/** Returns the beginning of the time that the first of these samples covers. */
const computeStartMs = ([first]: readonly Judged[]): number =>
  first ? first.sample.atMs - first.sample.totals.spanMs : 0;

/**
 * Returns the start of a slowdown that several routes share. That is the time by which enough routes had become slow to
 * account for half of the slow requests. The very first slow request is not used as the start, because a few large
 * requests may happen to come before a short burst.
 */
function findSharedStartMs(routes: readonly (readonly Judged[])[]): number {
  let remainingCount = countSlowWork(routes.flat()) / 2;
  for (const route of routes.toSorted((a, b) => computeStartMs(a) - computeStartMs(b))) {
    remainingCount -= countSlowWork(route);
    if (remainingCount <= 0) return computeStartMs(route);
  }
  return 0;
}
