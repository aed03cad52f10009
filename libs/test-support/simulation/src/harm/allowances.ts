/**
 * States what the properties allow for chance and for the time that reports take, each with its reason. No number here
 * comes from the detectors, so that a change of theirs cannot move the goal.
 */
import { computeRhythm } from './demand.js';
import { isAnswered, isHit, type Loss } from './loss.js';
import { CALM_SECONDS, type Play } from './play.js';
import type { Operation, System } from './system.js';

/**
 * A series is busy from this many successes a second on. At that rate, the loss of a quarter can be told from chance
 * within about five minutes.
 */
export const BUSY_PER_SECOND = 3;
/** An operation with this rate is busy at the quietest time of day, even if a fifth of its requests are mistakes. */
export const ALWAYS_BUSY_PER_SECOND = BUSY_PER_SECOND / (0.4 * 0.8);
/** The design asks nothing of a loss of fewer pieces of work. */
export const LOST_MIN = 20;
/** The design pages once so many clients are hurt by the loss of a tenth of a series. */
export const HURT_CLIENTS = 10;
/** The design lets a disguised loss be sent this much later. The same time is given wherever it names no other. */
export const LATER_SECONDS = 60;
/** No loss is played for longer. One that is not due by then is no case. */
export const LOSS_SECONDS_MAX = 420;
/**
 * Successes are provably missing from this log-likelihood ratio on. Chance reaches it in about one test of a billion,
 * which is what a thousand series need that are tested every few seconds for weeks.
 */
const PROVEN_FROM = 18;
/** A pause of one client looks like absent work, so absent work may take this much longer to be sent. */
const PAUSE_SECONDS = 120;
/** Work that hangs is only known to be lost once its caller or the agent gives up on it. */
const GIVE_UP_SECONDS = 10;
/** A notification waits 5 s for others, and a step of the play takes up to 5 s. */
const SENDING_SECONDS = 10;

/** The design pages from these shares on: a tenth of the work of a service, and over half of that of one series. */
const PAGING_SHARES = { ofService: 0.1, ofSeries: 0.5 };
/** A count strays further than this many standard deviations in about one window of 400. */
const DEVIATIONS = 3;
/** The share of 500s is first measured in the agent's window. */
const WINDOW_SECONDS = 10;

/** Returns the usual successes a second, without bursts. Of the calm time and the present, the quieter one counts. */
export function computeUsualRate(system: System, { perSecond, refusedShare }: Operation, second = 0): number {
  const rhythm = Math.min(computeRhythm(system, -CALM_SECONDS), computeRhythm(system, second));
  return perSecond * (1 - refusedShare) * rhythm;
}

/** Returns the time from a piece of work to the earliest message that can count it. */
export function computeReportSeconds({ operations }: System, { form }: Loss): number {
  // Two of three turns go to the histogram that has waited longest, and there are 1.25 turns a second.
  const turnSeconds = Math.max(5, (1.5 * operations.length) / 1.25);
  return turnSeconds + SENDING_SECONDS + (form === 'hanging' || form === 'missing-reply' ? GIVE_UP_SECONDS : 0);
}

/** Compares the successes since the onset with those of the calm time, which are a sample too. */
function areSuccessesMissing(succeeded: number, seconds: number, usualPerSecond: number): boolean {
  const usual = usualPerSecond * CALM_SECONDS;
  const pooledPerSecond = (succeeded + usual) / (seconds + CALM_SECONDS);
  const term = (count: number, time: number): number => count && count * Math.log(count / (time * pooledPerSecond));
  return succeeded < usualPerSecond * seconds && term(succeeded, seconds) + term(usual, CALM_SECONDS) >= PROVEN_FROM;
}

/**
 * Returns when the loss of one operation was proven, or Infinity. A failure proves itself. Refusals and redirects might
 * be extra requests, and absent work might be chance, so for those the successes must be provably missing. The real
 * counts are used, so a burst that makes up for the lost successes postpones the proof.
 */
export function findProvenAt(play: Play, loss: Loss, operation: Operation, from = 0): number {
  const needsMissingSuccesses = isAnswered(loss) || loss.form === 'absent';
  let [succeeded, lost] = [0, 0];
  for (const truth of play.truths) {
    if (truth.operation !== operation || truth.from < from) continue;
    succeeded += truth.succeeded;
    lost += truth.lost;
    if (lost < LOST_MIN) continue;
    const usualPerSecond = computeUsualRate(play.system, operation, truth.until);
    if (!needsMissingSuccesses || areSuccessesMissing(succeeded, truth.until - from, usualPerSecond))
      return truth.until;
  }
  return Infinity;
}

/** Returns the times at which the losses of the single operations were proven, the earliest first. */
export const listProvenAt = (play: Play, loss: Loss, from = 0): number[] =>
  play.system.operations
    .filter((operation) => isHit(loss, operation))
    .map((operation) => findProvenAt(play, loss, operation, from))
    .sort((a, b) => a - b || 0);

/** Returns the time by which a loss of the busy operation must have been sent, or Infinity if it is not proven yet. */
export function findDueAt(play: Play, loss: Loss, from = 0): number {
  const busy = play.system.operations.find(({ name }) => name === loss.names[0])!;
  const waitSeconds = Math.max(LATER_SECONDS, SENDING_SECONDS + computeReportSeconds(play.system, loss));
  return findProvenAt(play, loss, busy, from) + waitSeconds + (loss.form === 'absent' ? PAUSE_SECONDS : 0);
}

/** Absent work can be told from the night only if other work goes on, and enough of it to show that. */
export const hasBusyCompanion = (system: System, loss: Loss): boolean =>
  system.operations.some((other) => !isHit(loss, other) && computeUsualRate(system, other) >= BUSY_PER_SECOND);

/** True if the design makes the loss a warning, because it may be intended. */
export function mayBeIntended(loss: Loss): boolean {
  if (loss.form === 'absent' || (loss.form === 'redirect' && loss.status === 301)) return true;
  return isAnswered(loss) && loss.share < 0.75 && loss.names.length === 1 && loss.evidence === undefined;
}

/** Returns by how many standard deviations the lost share of the whole service lies above its limit since that time. */
function measureExcess({ truths }: Play, from: number): number {
  const counted = truths.filter(({ until }) => until > from);
  const lost = counted.reduce((sum, truth) => sum + truth.lost, 0);
  const count = counted.reduce((sum, truth) => sum + truth.succeeded + truth.mistaken, lost);
  const limit = PAGING_SHARES.ofService;
  return (lost - limit * count) / Math.sqrt(count * limit * (1 - limit));
}

/**
 * True if the loss has paged as 500s only because it lies at a limit, where chance decides. `plain` ends with that page.
 * One window in which 9% look like 10% is enough for 500s, while a measure over a longer time rightly finds 9%. A loss
 * that is far below both limits is not excused, because its page as 500s is false.
 */
export function pagesByChance(plain: Play, disguised: Play, loss: Loss): boolean {
  if (loss.share > PAGING_SHARES.ofSeries || measureExcess(disguised, 0) > DEVIATIONS) return false;
  return loss.share === PAGING_SHARES.ofSeries || measureExcess(plain, plain.now - WINDOW_SECONDS) > -DEVIATIONS;
}
