/** Whether the latest samples of some work are slow, and since when. */
import { sumOf } from '../failing.js';
import { LEVELS, SLOW_COUNT, SLOW_INTERVALS, SLOW_UNTIL } from '../policy.js';
import { countAbove, exceededMs, type Totals } from './totals.js';

export type Level = (typeof LEVELS)[number];
export type Margins = Readonly<Record<'times' | 'moreMs', number>>;

export interface Source {
  readonly nodeId: string;
  /** When its first work was reported; -Infinity if this coordinator has not seen its start. */
  readonly firstWorkMs: number;
  lastSeenMs: number;
}

/** What one process has done between two of its reports. */
export interface Sample {
  readonly source: Source;
  readonly atMs: number;
  readonly totals: Totals;
  /** It is learned when it leaves the window, unless it turns out to be of an incident. */
  isPending: boolean;
}

export interface Judged {
  readonly sample: Sample;
  readonly slowCount: number;
}

export interface SlowPeriod<T> {
  /** The oldest first. */
  readonly judged: readonly T[];
  /** More than a burst. */
  readonly isLasting: boolean;
}

export const beyond = (usualMs: number, { times, moreMs }: Margins, isOpen = false): number =>
  usualMs + (isOpen ? SLOW_UNTIL : 1) * Math.max((times - 1) * usualMs, moreMs);

/** The duration from which work is slow at that level; Infinity while too little is known. */
export const limitMsOf = (usual: Totals, level: Level, margins: Margins, isOpen = false): number =>
  usual.n < level.learnedMin
    ? Infinity
    : Math.max(beyond(exceededMs(usual, level.share), margins, isOpen), exceededMs(usual, level.usualShare));

export const judge = (samples: readonly Sample[], limitMs: number): Judged[] =>
  samples.map((sample) => ({ sample, slowCount: countAbove(sample.totals, limitMs) }));

export const slowCountOf = (all: readonly Judged[]): number => sumOf(all, ({ slowCount }) => slowCount);
export const workCountOf = (all: readonly Judged[]): number => sumOf(all, ({ sample }) => sample.totals.n);

/** A part of a slow period may have half of its share by chance. */
export const isSlowPart = (all: readonly Judged[], { share }: Level): boolean =>
  slowCountOf(all) >= Math.max(1, share * workCountOf(all)) / 2;

/** The intervals up to the newest sample that are all slow. An open slowdown outlasts one that is not. */
export function slowPeriodOf<T extends Judged>(all: readonly T[], level: Level, isOpen: boolean): SlowPeriod<T> | null {
  const countMin = isOpen ? SLOW_COUNT.until : SLOW_COUNT.from;
  if (slowCountOf(all) < countMin) return null;
  const newestMs = all.at(-1)?.sample.atMs ?? 0;
  const intervals = [
    ...Map.groupBy(all, ({ sample }) => Math.floor((newestMs - sample.atMs) / SLOW_INTERVALS.ms)).values(),
  ];
  const isSlow = intervals.map((interval) => isSlowPart(interval, level));
  const lastQuick = isSlow.findLastIndex((one, at) => !one && !(isOpen && isSlow[at - 1]));
  // The many requests of a burst must not make a slow median of the intervals around it.
  const isWeak = (one: readonly Judged[]): boolean => slowCountOf(one) < level.share * workCountOf(one);
  const isStrict = level === LEVELS[0] && !isOpen;
  const lastWeak = isStrict ? intervals.findLastIndex(isWeak) : -1;
  const slow = intervals.filter((_, at) => at > Math.max(lastQuick, lastWeak) && isSlow[at]);
  const judged = slow.flat();
  judged.splice(
    0,
    judged.findIndex((one) => (isStrict ? !isWeak([one]) : isSlowPart([one], level))),
  );
  if (slowCountOf(judged) < Math.max(countMin, isOpen ? 0 : level.share * workCountOf(judged))) return null;
  return { judged, isLasting: isOpen || slow.length >= SLOW_INTERVALS.count };
}
