/**
 * Decides whether a problem has grown enough to be sent again. Growth is measured by factors, so that a fault which
 * keeps spreading causes only a few messages.
 */
import type { Problem } from '@muster/contracts';
import { DOWN_TIMES, MEMBER_TIMES, WINDOW_MS, WORSE_SHARE } from '@muster/reports';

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
  current.downCount > previous.memberCount && current.downCount >= DOWN_TIMES * previous.downCount;

/**
 * True if the number of members or the share of failed requests has clearly grown. A value must grow both by a factor
 * and by a fixed amount, because small values can double by chance.
 */
export function hasSizeGrown(current: Size, previous: Size): boolean {
  // If the earlier problem named no members, their number was unknown, so a later number does not count as growth.
  const hasMoreMembers =
    previous.memberCount > 0 &&
    current.memberCount >= MEMBER_TIMES * previous.memberCount &&
    current.memberCount > previous.memberCount + 1;
  const hasHigherShare =
    current.failedShare >= WORSE_SHARE.times * previous.failedShare &&
    current.failedShare >= previous.failedShare + WORSE_SHARE.more;
  return hasMoreMembers || hasHigherShare;
}

/** Appends the current sample, and drops the old samples that are not needed to cover the last `WINDOW_MS`. */
export function addShareSample(samples: readonly ShareSample[], current: ShareSample): ShareSample[] {
  const earlier = samples.filter(({ atUnixMs }) => atUnixMs < current.atUnixMs);
  const firstNeeded = earlier.findLastIndex(({ atUnixMs }) => current.atUnixMs - atUnixMs >= WINDOW_MS);
  return [...earlier.slice(Math.max(0, firstNeeded)), current];
}
