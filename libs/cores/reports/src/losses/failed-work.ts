/**
 * This file measures the good work that failures have replaced. It asks for the same count, share and time as
 * `rejections.ts`, so that a loss is not sent later as 500s than as 404s.
 */
import { computeMisfit, exceedsShare } from '../learning/chance.js';
import { computeTallyShare, type Period } from '../learning/plateau.js';
import { REPLACED } from '../policy.js';
import type { Loss } from './loss.js';

/**
 * `sinceOnset` counts the work since its share of failures last changed. `usualGood` is the work that usually ends well
 * in that time. Returns undefined unless the failures exceed chance, and have come in place of good work.
 */
export function measureFailedWork(sinceOnset: Period, usualShare: number, usualGood: number): Loss | undefined {
  const { count, failed, ms } = sinceOnset;
  const [good, expected] = [count - failed, count * (1 - usualShare)];
  const share = (computeTallyShare(sinceOnset) - usualShare) / (1 - usualShare);
  const isLargeEnough = expected - good >= REPLACED.count && share >= REPLACED.share;
  if (!isLargeEnough || usualGood === 0 || !exceedsShare(sinceOnset, usualShare)) return undefined;
  // Failures of additional requests leave the good work as it was, so the usual number fits the successes better.
  const areAdditional = computeMisfit(good, usualGood) <= computeMisfit(expected, usualGood);
  return areAdditional ? undefined : { sinceMs: ms, good, expected, share, isLasting: ms >= REPLACED.doubtfulMs };
}
