/**
 * This file weighs whether redirects, refusals and error replies have replaced good work, or have come in addition to
 * it. If they replace it, the total stays as usual and the good work falls. If they come in addition, as those of a
 * scanner do, the good work stays. Failures count with the good work here, because other rules report them.
 */
import { compareShares, computeMisfit, hasVanished } from '../learning/chance.js';
import { REPLACED, RISE, UNLIKELY } from '../policy/index.js';
import { type AnswerCounts, type Answers, countEnded, type UsualAnswers } from './usual-answers.js';

export interface Replacement {
  /** Counts the rejections beyond their usual number. */
  readonly rejected: number;
  /** This much work would usually not have been rejected. */
  readonly expected: number;
  /** True if the rejections have grown by more than chance and their ordinary drift. */
  readonly hasGrown: boolean;
  /** True if nearly all good work is gone, and rejections make up for at least half of it. */
  readonly isTotal: boolean;
  /** True if the good work has clearly fallen, and the rejections are several times as many, as when clients retry. */
  readonly isRetried: boolean;
  /** This log-likelihood ratio is positive for replaced work, and negative for additional requests. */
  readonly evidence: number;
  /** The expectations differ by this share, because the traffic has lately varied by that much. */
  readonly variation: number;
}

/** Returns the share of the good work that is lost, if all rejections beyond the usual have replaced good work. */
export function computeRejectedShare(answers: AnswerCounts, usual: UsualAnswers): number {
  const rejected = usual.countRejected(answers);
  if (rejected === 0) return 0;
  const usualShare = usual.findUsualShare();
  return usualShare === 1 ? 0 : Math.max(0, (rejected / countEnded(answers) - usualShare) / (1 - usualShare));
}

export function weighReplacement(answers: Answers, usual: UsualAnswers): Replacement {
  const served = countEnded(answers) - usual.countRejected(answers);
  const share = computeRejectedShare(answers, usual);
  const rejected = share * countEnded(answers) * (1 - usual.findUsualShare());
  const expectations = listExpectations(answers, usual);
  const least = Math.min(...expectations);
  const findBestFit = (count: number): number => Math.min(...expectations.map((value) => computeMisfit(count, value)));
  const expected = expectations.reduce((best, value) =>
    computeMisfit(served + rejected, value) < computeMisfit(served + rejected, best) ? value : best,
  );
  const missing = least - served;
  const hasFallen = missing >= REPLACED.familiarShare * least && findBestFit(served) >= UNLIKELY;
  // A fall of the traffic that is much larger than the rejections is no evidence about them.
  const explainsFall = rejected >= (expected - served) / 2;
  return {
    rejected,
    expected,
    hasGrown: hasGrown(answers, share, usual),
    isTotal: hasVanished(served, least) && countAddedRejections(answers, usual) >= least / 2,
    isRetried: hasFallen && rejected > 2 * missing && rejected <= REPLACED.retriesMax * missing,
    variation: 1 - least / Math.max(...expectations),
    evidence: (explainsFall ? 1 : -1) * findBestFit(served) - findBestFit(served + rejected),
  };
}

/**
 * Lists how much work would not have been rejected, by the usual rate, by the latest rate, by the rate between
 * bursts, and by the rest of the service. It is not known which of them holds, so each explanation is judged by the one that fits it best.
 */
function listExpectations(answers: Answers, usual: UsualAnswers): number[] {
  const { lately, references } = usual;
  const countServed = (counts: AnswerCounts): number => countEnded(counts) - usual.countRejected(counts);
  const byRate = references.map((counts) => (countServed(counts) * answers.ms) / counts.ms);
  if (usual.calmRate < Infinity) byRate.push(usual.calmRate * answers.ms);
  const usualOthers = lately.ofService - usual.countGood(lately);
  const others = answers.ofService - usual.countGood(answers);
  const hasCompany = references.includes(lately) && usualOthers >= countServed(lately) && others > 0;
  const all = hasCompany ? [...byRate, (countServed(lately) * others) / usualOthers] : byRate;
  return all.map((value) => Math.max(value, Number.EPSILON));
}

/** Rejections that have gone on at their usual rate have replaced nothing, even if they are all that is left. */
export const countAddedRejections = (answers: Answers, usual: UsualAnswers): number =>
  usual.countRejected(answers) - usual.expectAtLeast((counts) => usual.countRejected(counts), answers.ms);

function hasGrown(answers: Answers, share: number, usual: UsualAnswers): boolean {
  const rejected = usual.countRejected(answers);
  const hasDoubled = rejected >= RISE.times * usual.findUsualShare() * countEnded(answers);
  const isBeyondChance = usual.references.some(
    (counts) =>
      usual.countRejected(counts) * countEnded(answers) < rejected * countEnded(counts) &&
      compareShares(usual.tallyRejections(answers), usual.tallyRejections(counts)) >= UNLIKELY,
  );
  const isMoreThanBefore = countAddedRejections(answers, usual) >= (share * rejected) / 2;
  return isBeyondChance && isMoreThanBefore && (hasDoubled || share >= REPLACED.familiarShare);
}
