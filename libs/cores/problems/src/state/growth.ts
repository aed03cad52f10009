/**
 * Decides whether a problem has grown enough to be sent again. Growth is measured by factors, so that a fault which
 * keeps spreading causes only a few messages.
 */
import type { Problem } from '@muster/contracts';
import { GROWN_TIMES, WINDOW_MS, WORSE } from '@muster/reports';

/** The size of a problem: how many members it names, how many of them are down, and what share of requests fails. */
export interface Size {
  readonly memberCount: number;
  readonly downCount: number;
  readonly failedShare: number;
}

/** The share of failed requests that a problem had at one evaluation. */
export interface ShareSample {
  readonly atUnixMs: number;
  readonly share: number;
}

/** The latest shares of lost work of a problem, and the last time at which they have grown. */
export interface LossTrend {
  readonly samples: readonly ShareSample[];
  readonly grewAtUnixMs: number;
}

export const measureSize = ({ memberCount, downCount = 0, failedShare = 0 }: Problem): Size => ({
  memberCount,
  downCount,
  failedShare,
});

/** Combines two sizes by taking the larger value of each field. */
export const combineSizes = (first: Size, second: Size): Size => ({
  memberCount: Math.max(first.memberCount, second.memberCount),
  downCount: Math.max(first.downCount, second.downCount),
  failedShare: Math.max(first.failedShare, second.failedShare),
});

/**
 * True if clearly more members are down than before. The number of members that are down must also exceed the number of
 * members that the earlier problem named, because it is no news when a member that was reported as suspect goes down.
 */
export const haveManyMoreGoneDown = (current: Size, previous: Size): boolean =>
  current.downCount > previous.memberCount && current.downCount >= GROWN_TIMES * previous.downCount;

/**
 * True if the number of members or the share of failed requests has clearly grown. A value must grow both by a factor
 * and by a fixed amount, because small values can double by chance.
 */
export function hasSizeGrown(current: Size, previous: Size): boolean {
  // If the earlier problem named no members, their number was unknown, so a later number does not count as growth.
  const hasMoreMembers =
    previous.memberCount > 0 &&
    current.memberCount >= WORSE.times * previous.memberCount &&
    current.memberCount > previous.memberCount + 1;
  const hasHigherShare =
    current.failedShare >= WORSE.times * previous.failedShare &&
    current.failedShare >= previous.failedShare + WORSE.more;
  return hasMoreMembers || hasHigherShare;
}

/** Appends the current sample, and drops the old samples that are not needed to cover the last `WINDOW_MS`. */
export function addShareSample(samples: readonly ShareSample[], current: ShareSample): ShareSample[] {
  const earlier = samples.filter(({ atUnixMs }) => atUnixMs < current.atUnixMs);
  const firstNeeded = earlier.findLastIndex(({ atUnixMs }) => current.atUnixMs - atUnixMs >= WINDOW_MS);
  return [...earlier.slice(Math.max(0, firstNeeded)), current];
}

/**
 * Adds the current loss to a trend. Without an earlier trend, the loss counts as growing, because the figures of trouble
 * that has just begun or returned are not complete yet.
 */
export function followLoss(trend: LossTrend | undefined, current: ShareSample): LossTrend {
  if (trend === undefined) return { samples: [current], grewAtUnixMs: current.atUnixMs };
  const shares = trend.samples.map(({ share }) => share);
  const hasGrown = current.share > Math.max(...shares) && current.share >= GROWN_TIMES * Math.min(...shares);
  return {
    samples: addShareSample(trend.samples, current),
    grewAtUnixMs: hasGrown ? current.atUnixMs : trend.grewAtUnixMs,
  };
}

export const isLossGrowing = ({ grewAtUnixMs }: LossTrend, nowUnixMs: number): boolean =>
  Math.abs(nowUnixMs - grewAtUnixMs) < WINDOW_MS;
