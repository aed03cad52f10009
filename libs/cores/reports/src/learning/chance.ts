/**
 * This file holds the statistical tests that decide whether a count or a share differs from the usual by more than
 * chance. Each test computes a log-likelihood ratio, which grows with the strength of the evidence for a difference.
 */
import {
  CLEAR_SHARE,
  CLIENTS,
  CONFIRMS_FROM,
  ORDINARY_SHARE,
  RISE,
  SHARE_CHANGED_FROM,
  TRAFFIC_DRIFT,
  UNLIKELY,
  WIDESPREAD,
} from '../policy/index.js';

export interface Tally {
  readonly count: number;
  readonly failed: number;
}

export const computeTallyShare = ({ count, failed }: Tally): number => (count === 0 ? 0 : failed / count);

const computeLogTerm = (count: number, expected: number): number =>
  count <= 0 ? 0 : count * Math.log(count / expected);

const computePoissonRatio = (count: number, expected: number): number =>
  expected - count + computeLogTerm(count, expected);

const computeBinomialRatio = ({ count, failed }: Tally, share: number): number =>
  computeLogTerm(failed, share * count) + computeLogTerm(count - failed, (1 - share) * count);

export function sumTallies(tallies: readonly Tally[]): Tally {
  const sum = { count: 0, failed: 0 };
  for (const { count, failed } of tallies) {
    sum.count += count;
    sum.failed += failed;
  }
  return sum;
}

/**
 * Returns the share of failures that counts as clearly higher than the usual share. The result is at most halfway from
 * the usual share to 100%, so that even a high usual share can still be exceeded.
 */
export function computeGrownShare(usualShare: number): number {
  const whileHarmless = Math.min(RISE.harmlessTimes * usualShare, ORDINARY_SHARE);
  const grownShare = Math.max(RISE.times * usualShare, usualShare + RISE.more, whileHarmless);
  return Math.min(grownShare, (1 + usualShare) / 2);
}

/**
 * Returns the log-likelihood ratio for the two tallies having different shares of failures, rather than the same share.
 */
export function compareShares(first: Tally, second: Tally): number {
  const share = (first.failed + second.failed) / (first.count + second.count);
  return share > 0 && share < 1 ? computeBinomialRatio(first, share) + computeBinomialRatio(second, share) : 0;
}

/**
 * Returns the index of the step at which the share of failures has most likely changed. Returns 0 if the log-likelihood
 * ratio of every possible change is below `ratioMin`.
 */
export function findChange(steps: readonly Tally[], ratioMin: number): number {
  const total = sumTallies(steps);
  const before = { count: 0, failed: 0 };
  let best = { index: 0, ratio: ratioMin };
  for (const [index, step] of steps.entries()) {
    const after = { count: total.count - before.count, failed: total.failed - before.failed };
    const ratio = index === 0 ? 0 : compareShares(before, after);
    if (ratio >= best.ratio) best = { index, ratio };
    before.count += step.count;
    before.failed += step.failed;
  }
  return best.index;
}

/** True if the share of failures is clearly higher than the usual share, and a binomial test rules out chance. */
export function exceedsShare(tally: Tally, usualShare: number): boolean {
  const hasGrown = tally.failed >= computeGrownShare(usualShare) * tally.count;
  return hasGrown && computeBinomialRatio(tally, usualShare) >= UNLIKELY;
}

/**
 * True if the share of failures is clearly no small one, and clearly higher than in the history, which may be short.
 * Each failure of the history was a further chance for a false alarm, so a series that has had many needs more evidence.
 */
export function exceedsHistory(tally: Tally, history: Tally): boolean {
  const usualShare = computeTallyShare(history);
  const likelyShare = Math.min((history.failed + RISE.unseen) / history.count, usualShare + RISE.more);
  const needed = Math.min(UNLIKELY, CLIENTS.evidence + Math.log(1 + history.failed));
  return (
    tally.failed >= computeGrownShare(usualShare) * tally.count &&
    compareShares(tally, history) >= Math.min(needed, WIDESPREAD.historyFrom + history.failed) &&
    computeBinomialRatio(tally, WIDESPREAD.leastShare) >= WIDESPREAD.leastFrom &&
    computeBinomialRatio(tally, likelyShare) >= needed
  );
}

/**
 * True if a binomial test finds that more than half of the work fails. The threshold is low, because this test only
 * rates failures that are a problem already.
 */
export const isMostBeyondChance = (tally: Tally): boolean =>
  tally.failed > tally.count / 2 && computeBinomialRatio(tally, 1 / 2) >= CONFIRMS_FROM;

/** True if chance cannot explain the difference between the shares of failures in the two tallies. */
export const haveOtherShares = (first: Tally, second: Tally): boolean =>
  compareShares(first, second) >= SHARE_CHANGED_FROM;

/** Returns the variance of a count that drifts with the traffic, as a multiple of its mean. */
export const computeDriftVariance = (expected: number): number => 1 + TRAFFIC_DRIFT ** 2 * expected;

/**
 * Returns how strongly a count speaks against an expected count, as a log-likelihood ratio. Traffic drifts by a few
 * percent, so a large count proves less than a Poisson test alone would say.
 */
export const computeMisfit = (count: number, expected: number): number =>
  computePoissonRatio(count, expected) / computeDriftVariance(expected);

export const isFarBelow = (count: number, expected: number): boolean => count < CLEAR_SHARE * expected;

/**
 * True if a Poisson test finds the count lower than expected. The threshold is low, because this test
 * only confirms other evidence.
 */
export const fallsShort = (count: number, expected: number): boolean =>
  count < expected && computePoissonRatio(count, expected) >= CONFIRMS_FROM;

/**
 * True if a Poisson test finds the count higher than expected. The threshold is low, because this test
 * only confirms other evidence.
 */
export const exceedsCount = (count: number, expected: number): boolean =>
  count > expected && computePoissonRatio(count, expected) >= CONFIRMS_FROM;

/** True if the count is far below the expected count, and a Poisson test rules out chance. */
export const hasVanished = (count: number, expected: number): boolean =>
  isFarBelow(count, expected) && computePoissonRatio(count, expected) >= UNLIKELY;
