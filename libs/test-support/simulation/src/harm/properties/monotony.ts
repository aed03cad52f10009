/**
 * A larger loss on the same series is never sent later or milder. The larger loss contains every request of the smaller
 * one, so the only chance is that of the turns and steps in which the work is reported.
 */
import { computeReportSeconds } from '../allowances.js';
import { drawLoss, formatLoss, listPresentForms, SHARES } from '../loss.js';
import { isPaged, isSent, Play } from '../play.js';
import { generateSystem } from '../system.js';
import { formatTime, type Property } from './property.js';

const SMALLER_SECONDS_MAX = 120;
/** With less traffic, the smaller loss is rarely sent in that time, and the case would show nothing. */
const PER_SECOND_MIN = 0.5;

export const checkMonotony: Property = (seed, random) => {
  const system = generateSystem(seed, random, PER_SECOND_MIN);
  const drawn = drawLoss(random, system, listPresentForms(system), 0);
  const [smallerShare = 0, largerShare = 0] = random.sample(SHARES, 2).sort((a, b) => a - b);
  const smaller = new Play(system).lose({ ...drawn, share: smallerShare }).runUntil(SMALLER_SECONDS_MAX, isPaged);
  if (smaller.findSentAt('warning') === Infinity) return { plays: [smaller], isApplied: false };

  const loss = { ...drawn, share: largerShare };
  const larger = new Play(system).lose(loss);
  const plays = [smaller, larger];
  for (const [level, isReached, verb] of [
    ['warning', isSent, 'is sent'],
    ['page', isPaged, 'pages'],
  ] as const) {
    const sentAt = smaller.findSentAt(level);
    const dueAt = sentAt + computeReportSeconds(system, loss);
    if (dueAt === Infinity || isReached(larger.runUntil(dueAt, isReached))) continue;
    const violation = `${Math.round(100 * smallerShare)}% ${verb} ${formatTime(sentAt)}, but not by ${larger.now} s with ${formatLoss(loss)}`;
    return { plays, isApplied: true, violation };
  }
  return { plays, isApplied: true };
};
