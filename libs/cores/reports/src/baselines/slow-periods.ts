/**
 * This file decides whether the latest samples of a route, handler or job are slow, and since when. It counts the
 * requests in each sample that exceed a limit, and groups the samples into intervals of ten seconds. The slow period is
 * the run of slow intervals that ends with the newest sample.
 */
import { sumBy } from '../ledger/window.js';
import { HANDFUL, LEVELS, SLOW_COUNT, SLOW_INTERVALS, SLOW_UNTIL, SURGE_TIMES } from '../policy/index.js';
import { countAbove, exceededMs, type Totals } from './totals.js';

/** A level says which share of the requests must be slow: half of them, the slowest 10%, or the slowest 1%. */
export type Level = (typeof LEVELS)[number];
/**
 * A request is slow if its duration exceeds the usual duration by two margins. `times` is the required multiple of the
 * usual duration. `moreMs` is the required extra time.
 */
export type Margins = Readonly<Record<'times' | 'moreMs', number>>;

/** A source is the process that a sample comes from. */
export interface Source {
  readonly nodeId: string;
  /**
   * This is the time of the first request, message or job of the process, or -Infinity if this coordinator has not
   * seen the process start.
   */
  readonly firstWorkMs: number;
  /** This is the start of a process whose first heartbeats were missed, since it may have worked in that time. */
  readonly unheardFromMs?: number | undefined;
  lastSeenMs: number;
}

/** Tells whether a process still sends heartbeats. */
export type IsPresent = (source: Source) => boolean;

/** A sample holds the requests, messages, jobs or calls that one process has ended between two of its reports. */
export interface Sample {
  readonly source: Source;
  readonly atMs: number;
  readonly totals: Totals;
  /**
   * True while the sample may still be learned. It is false from the start for work that failed or that started a
   * process, and is cleared once the sample has been learned or discarded.
   */
  isPending: boolean;
}

/** A judged sample is a sample together with the number of its requests that were slow. */
export interface Judged {
  readonly sample: Sample;
  readonly slowCount: number;
}

export interface SlowPeriod<T> {
  /** These are the samples of the slow period, with the oldest sample first. */
  readonly judged: readonly T[];
  /** True if the slow period has lasted longer than a single burst of requests could. */
  readonly isLasting: boolean;
}

export const [MEDIAN] = LEVELS;

/**
 * Returns the duration above which a request is slow. An established slowdown needs only a part of the margins.
 */
export function addMargins(usualMs: number, { times, moreMs }: Margins, isEstablished = false): number {
  const marginMs = Math.max((times - 1) * usualMs, moreMs);
  return usualMs + (isEstablished ? SLOW_UNTIL : 1) * marginMs;
}

/**
 * Returns the duration above which a request is slow at the given level, or Infinity while the baseline
 * has too few requests.
 */
export function computeLimitMs(usual: Totals, level: Level, margins: Margins, isEstablished = false): number {
  if (usual.n < level.learnedMin) return Infinity;
  const withMarginsMs = addMargins(exceededMs(usual, level.share), margins, isEstablished);
  const rarelyExceededMs = exceededMs(usual, level.usualShare);
  return Math.max(withMarginsMs, rarelyExceededMs);
}

export const judge = (samples: readonly Sample[], limitMs: number): Judged[] =>
  samples.map((sample) => ({ sample, slowCount: countAbove(sample.totals, limitMs) }));

export const countSlowWork = (judged: readonly Judged[]): number => sumBy(judged, ({ slowCount }) => slowCount);
export const countWork = (judged: readonly Judged[]): number => sumBy(judged, ({ sample }) => sample.totals.n);

/** Groups samples by their process. If `isPresent` is given, processes that no longer send heartbeats are left out. */
export function groupBySource<T extends Judged>(judged: readonly T[], isPresent?: IsPresent): T[][] {
  const selected = isPresent === undefined ? judged : judged.filter(({ sample }) => isPresent(sample.source));
  return [...Map.groupBy(selected, ({ sample }) => sample.source).values()];
}

/**
 * True if the samples are slow enough to be a part of a slow period. Their share of slow requests needs to be only half
 * of the share that the level requires, because a short part of the period may have fewer slow requests by chance.
 */
export const isSlowPart = (judged: readonly Judged[], { share }: Level): boolean =>
  countSlowWork(judged) >= Math.max(1, share * countWork(judged)) / 2;

const hasFullShare = (judged: readonly Judged[], { share }: Level): boolean =>
  countSlowWork(judged) >= share * countWork(judged);

/**
 * Finds the run of slow intervals that ends with the newest sample, or returns null if too few requests are slow. A
 * slowdown that is already a problem needs fewer slow requests, and is not ended by a single fast interval.
 */
export function findSlowPeriod<T extends Judged>(
  samples: readonly T[],
  level: Level,
  isEstablished: boolean,
): SlowPeriod<T> | null {
  const countMin = isEstablished ? SLOW_COUNT.until : SLOW_COUNT.from;
  if (countSlowWork(samples) < countMin) return null;
  const intervals = groupIntoIntervals(samples);
  const isSlowAt = intervals.map((interval) => isSlowPart(interval, level));
  const isTolerated = (index: number): boolean => isEstablished && isSlowAt[index - 1] === true;
  const lastFastIndex = isSlowAt.findLastIndex((isSlow, index) => !isSlow && !isTolerated(index));
  // To open a slowdown of the median, at least half of the requests in every interval must be slow. Otherwise the many
  // requests of one burst could make the intervals around the burst count as slow too.
  const needsFullShare = level === MEDIAN && !isEstablished;
  const lastWeakIndex = needsFullShare ? intervals.findLastIndex((interval) => !hasFullShare(interval, level)) : -1;
  const slowIntervals = intervals.filter(
    (_, index) => index > Math.max(lastFastIndex, lastWeakIndex) && isSlowAt[index],
  );

  const judged = slowIntervals.flat();
  const isSlowEnough = needsFullShare ? hasFullShare : isSlowPart;
  const firstSlowIndex = judged.findIndex((entry) => isSlowEnough([entry], level));
  judged.splice(0, firstSlowIndex);
  const hasEnoughSlowWork = countSlowWork(judged) >= countMin && (isEstablished || hasFullShare(judged, level));
  if (!hasEnoughSlowWork) return null;
  return { judged, isLasting: isEstablished || slowIntervals.length >= SLOW_INTERVALS.count };
}

/** True if the latest sample of most of these members has too few slow requests for the level. */
export function areMostQuickAgain(judged: readonly Judged[], nodeIds: ReadonlySet<string>, level: Level): boolean {
  const members = groupBySource(judged.filter(({ sample }) => nodeIds.has(sample.source.nodeId)));
  return members.filter((samples) => !hasFullShare(samples.slice(-1), level)).length > members.length / 2;
}

/**
 * Leaves out the samples from before a slowdown has eased to a fraction of its durations. One of its causes has then
 * been repaired, and the figures of that cause must not be blamed on the one that remains.
 */
export function keepSinceEasing(judged: readonly Judged[]): readonly Judged[] {
  const latest = groupIntoIntervals(judged).at(-1) ?? [];
  if (countSlowWork(latest) < SLOW_COUNT.from || !hasFullShare(latest, MEDIAN)) return judged;
  const limitMs = SURGE_TIMES * computeMeanMs(latest);
  const isFarWorse = (entry: Judged): boolean => entry.slowCount >= HANDFUL && computeMeanMs([entry]) > limitMs;
  // A member that is still far slower than the others shows that nothing has been repaired.
  return latest.some(isFarWorse) ? judged : judged.slice(judged.findLastIndex(isFarWorse) + 1);
}

const computeMeanMs = (judged: readonly Judged[]): number =>
  sumBy(judged, ({ sample }) => sample.totals.ms) / countWork(judged);

function groupIntoIntervals<T extends Judged>(samples: readonly T[]): T[][] {
  const newestMs = samples.at(-1)?.sample.atMs ?? 0;
  return [...Map.groupBy(samples, ({ sample }) => Math.floor((newestMs - sample.atMs) / SLOW_INTERVALS.ms)).values()];
}
