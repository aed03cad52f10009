/**
 * This file learns how reliably a route or handler is used while the rest of its service is. Only the absence of a
 * reliable one is a loss. That of a campaign, a batch or a route for office hours is not.
 */
import { computeKeptShare } from '../learning/fading-sum.js';
import { DRY, HALF_LIFE_MS, LATELY, STEADY } from '../policy/index.js';
import { type Answers, countEnded } from './usual-answers.js';

export interface Steadiness {
  /** The series must be used for this much longer before its absence counts. */
  unprovenMs: number;
  /** This is the longest recent pause that was no fault, while the rest of the service was used. */
  longestGapMs: number;
  /** The series has lately had at least this much work for each thousand good pieces of work of its service. */
  leastPerMille: number;
}

const PER_MILLE = 1000;

/** A series that begins long after its service may be a batch or a campaign, so it must prove itself for hours. */
export const createSteadiness = (isFromStart: boolean): Steadiness => ({
  unprovenMs: isFromStart ? DRY.steadyMs : STEADY.historyMs,
  longestGapMs: 0,
  leastPerMille: PER_MILLE,
});

/** Takes `ms` milliseconds of ordinary use. `lately` holds the latest answers, which include that time. */
export function learnUse(steadiness: Steadiness, lately: Answers, ms: number): void {
  steadiness.unprovenMs = Math.max(0, steadiness.unprovenMs - ms);
  steadiness.longestGapMs *= computeKeptShare(ms, HALF_LIFE_MS.rises);
  if (lately.ofService < LATELY.count / 2) return;
  const perMille = (PER_MILLE * countEnded(lately)) / lately.ofService;
  const keptShare = computeKeptShare(ms, HALF_LIFE_MS.durations);
  steadiness.leastPerMille = Math.min(perMille, keptShare * steadiness.leastPerMille + (1 - keptShare) * perMille);
}

/** Returns how much work the series has at least, while the rest of its service has that much. */
export const expectBeside = ({ leastPerMille }: Steadiness, others: number): number =>
  (others * leastPerMille) / PER_MILLE;
