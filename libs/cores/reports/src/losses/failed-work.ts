/**
 * This file measures the good work that failures have replaced. It asks for the same count, share and time as
 * `rejections.ts`, so that a loss is not sent later as 500s than as 404s.
 */
import { computeMisfit, exceedsShare } from '../learning/chance.js';
import { computeTallyShare, type Period } from '../learning/plateau.js';
import { HANDFUL, REPLACED } from '../policy.js';
import type { Loss } from './loss.js';

/**
 * `sinceOnset` counts the work since its share of failures last changed. Returns undefined unless more of it fails than
 * the usual share and chance explain.
 */
export function measureAddedFailures(sinceOnset: Period, usualShare: number): Loss | undefined {
  const { count, failed, ms } = sinceOnset;
  const [good, expected] = [count - failed, count * (1 - usualShare)];
  const share = (computeTallyShare(sinceOnset) - usualShare) / (1 - usualShare);
  const isAdded = expected - good >= HANDFUL && share >= REPLACED.share && exceedsShare(sinceOnset, usualShare);
  const isLasting = expected - good >= REPLACED.count && ms >= REPLACED.doubtfulMs;
  return isAdded ? { sinceMs: ms, good, expected, share, isLasting } : undefined;
}

/**
 * True if the failures have come in place of good work. `usualGood` is the work that usually ends well in the time of
 * the loss. Failures of additional requests leave the good work as it was, so that number then fits the successes.
 */
export const replacesGoodWork = ({ good, expected }: Loss, usualGood: number): boolean =>
  usualGood > 0 && computeMisfit(good, usualGood) > computeMisfit(expected, usualGood);
