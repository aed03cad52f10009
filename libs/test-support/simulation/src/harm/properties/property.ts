/** Declares what a property gets and returns, and holds what several properties share. */
import type { SeededRandom } from '../../seeded-random.js';
import { ALWAYS_BUSY_PER_SECOND, findDueAt, hasBusyCompanion, LOSS_SECONDS_MAX } from '../allowances.js';
import { drawLoss, listPresentForms, type Loss } from '../loss.js';
import { isSent, type Play } from '../play.js';
import { generateSystem, type System } from '../system.js';

/** A property may bring a play of its own, if that has these parts. */
export type Played = Pick<Play, 'now' | 'heard' | 'format'>;

export interface Outcome {
  readonly plays: readonly Played[];
  /** False if the premise of the property did not hold, so the case shows nothing. */
  readonly isApplied: boolean;
  readonly violation?: string | undefined;
}

/** Draws one case from the random numbers, plays it, and judges it. */
export type Property = (seed: number, random: SeededRandom) => Outcome;

export const formatTime = (second: number): string => (second === Infinity ? 'never' : `at ${Math.round(second)} s`);

/** Draws a loss of at least a quarter of a busy series, in any form that can be seen in that system. */
export function drawBusyLoss(seed: number, random: SeededRandom): { readonly system: System; readonly loss: Loss } {
  const system = generateSystem(seed, random, ALWAYS_BUSY_PER_SECOND);
  const loss = drawLoss(random, system, [...listPresentForms(system), 'absent'], 0.25);
  const isVisible = loss.form !== 'absent' || hasBusyCompanion(system, loss);
  return { system, loss: isVisible ? loss : drawLoss(random, system, listPresentForms(system), 0.25) };
}

/** Begins the loss, and plays until it is sent or overdue. Returns when it was due, or Infinity if it never was. */
export function loseUntilSent(play: Play, loss: Loss, isEnough = isSent): number {
  const from = play.now;
  play.lose(loss).runUntil(from + LOSS_SECONDS_MAX, () => isEnough(play) || play.now >= findDueAt(play, loss, from));
  const dueAt = findDueAt(play, loss, from);
  return dueAt <= play.now ? dueAt : Infinity;
}
