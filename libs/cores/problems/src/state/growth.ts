/** Decides whether the size of a problem has clearly grown. Factors keep a spreading fault to a few messages. */
import type { Problem } from '@muster/contracts';
import { DOWN_TIMES, MEMBER_TIMES, WINDOW_MS, WORSE_SHARE } from '@muster/reports';

export interface Size {
  readonly memberCount: number;
  readonly downCount: number;
  readonly failedShare: number;
}

export const sizeOf = ({ memberCount, downCount = 0, failedShare = 0 }: Problem): Size => ({
  memberCount,
  downCount,
  failedShare,
});

/** Members that were already named, for example as suspects, do not count when they go down. */
export const haveManyMoreGoneDown = (now: Size, before: Size): boolean =>
  now.downCount > before.memberCount && now.downCount >= DOWN_TIMES * before.downCount;

/** Each figure must grow both by a factor and by an amount, because small figures double by chance. */
export function hasSizeGrown(now: Size, before: Size): boolean {
  // A verdict that names no members, as that on a rise, says nothing about their number.
  const hasMoreMembers =
    before.memberCount > 0 &&
    now.memberCount >= MEMBER_TIMES * before.memberCount &&
    now.memberCount > before.memberCount + 1;
  const hasHigherShare =
    now.failedShare >= WORSE_SHARE.times * before.failedShare &&
    now.failedShare >= before.failedShare + WORSE_SHARE.more;
  return hasMoreMembers || hasHigherShare;
}

/** The share of failures at one evaluation. */
export interface ShareSample {
  readonly atUnixMs: number;
  readonly share: number;
}

/** Adds the current share, and keeps the samples that are needed to cover one window of the figures. */
export function addShareSample(samples: readonly ShareSample[], current: ShareSample): ShareSample[] {
  const past = samples.filter(({ atUnixMs }) => atUnixMs < current.atUnixMs);
  const firstNeeded = past.findLastIndex(({ atUnixMs }) => current.atUnixMs - atUnixMs >= WINDOW_MS);
  return [...past.slice(Math.max(0, firstNeeded)), current];
}

export const largerOf = (a: Size, b: Size): Size => ({
  memberCount: Math.max(a.memberCount, b.memberCount),
  downCount: Math.max(a.downCount, b.downCount),
  failedShare: Math.max(a.failedShare, b.failedShare),
});
