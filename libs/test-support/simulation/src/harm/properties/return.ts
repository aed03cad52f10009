/**
 * After "Resolved" or "no longer critical", the same loss is sent again. Neither is said while the loss goes on or
 * grows. Only the first return is played, because later ones may be damped as flapping.
 */
import type { SeededRandom } from '../../seeded-random.js';
import { computeReportSeconds, LATER_SECONDS } from '../allowances.js';
import { formatLoss, type Loss, SHARES } from '../loss.js';
import { isPaged, isSent, type Level, Play } from '../play.js';
import { pick } from '../system.js';
import { drawBusyLoss, formatTime, loseUntilSent, type Outcome, type Property } from './property.js';

const RANKS: Readonly<Record<Level, number>> = { nothing: 0, warning: 1, page: 2 };
const GROWTH_STEP_SECONDS = 40;
/** A problem that is still open this long after its repair gives no case of a return. */
const RESOLVED_SECONDS_MAX = 400;

export const checkReturn: Property = (seed, random) => {
  const { system, loss } = drawBusyLoss(seed, random);
  const play = new Play(system);
  loseUntilSent(play, loss);
  if (!isSent(play)) return { plays: [play], isApplied: false };
  const isGrowing = loss.share < 1 && random.chance(0.3);
  if (isGrowing)
    for (const share of SHARES.filter((larger) => larger > loss.share))
      play.lose({ ...loss, share }).runUntil(play.now + GROWTH_STEP_SECONDS);
  else play.runUntil(play.now + pick(random, [10, 30, 90]));
  const relief = play.heard.find(({ level }, at) => RANKS[level] < RANKS[play.heard[at - 1]?.level ?? 'nothing']);
  if (relief === undefined) return isGrowing ? { plays: [play], isApplied: true } : repairAndReturn(play, loss, random);
  const said = relief.level === 'nothing' ? 'resolved' : 'no longer critical';
  const violation = `${formatLoss(loss)} is called ${said} ${formatTime(relief.second)}, while it ${isGrowing ? 'grows' : 'goes on'}`;
  return { plays: [play], isApplied: true, violation };
};

function repairAndReturn(play: Play, loss: Loss, random: SeededRandom): Outcome {
  const plays = [play];
  const { level } = play;
  const firstSeconds = play.findSentAt(level === 'page' ? 'page' : 'warning');
  const isRelieved = (): boolean => RANKS[play.level] < RANKS[level];
  play.repair().runUntil(play.now + RESOLVED_SECONDS_MAX, isRelieved);
  if (!isRelieved()) return { plays, isApplied: false };

  const returnedAt = play.runUntil(play.now + pick(random, [0, 10, 120])).now;
  // A release does not come a second time, so the refusals that return without one may be intended.
  const isEnough = level === 'page' && loss.evidence !== 'release' ? isPaged : isSent;
  const provenDueAt = loseUntilSent(play, loss, isEnough);
  if (provenDueAt === Infinity) return { plays, isApplied: isEnough(play) };
  const laterSeconds = Math.max(LATER_SECONDS, computeReportSeconds(play.system, loss));
  play.runUntil(returnedAt + firstSeconds + laterSeconds, isEnough);
  const violation = `${formatLoss(loss)} was a ${level}, returned ${formatTime(returnedAt)}, and is ${play.level === 'nothing' ? 'not sent' : 'only a warning'} by ${play.now} s`;
  return { plays, isApplied: true, violation: isEnough(play) ? undefined : violation };
}
