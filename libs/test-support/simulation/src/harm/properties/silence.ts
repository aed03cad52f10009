/** No loss of a quarter of a busy series is silent, whether its work is replaced, hanging or absent. */
import { formatLoss } from '../loss.js';
import { isSent, Play } from '../play.js';
import { drawBusyLoss, formatTime, loseUntilSent, type Property } from './property.js';

export const checkSilence: Property = (seed, random) => {
  const { system, loss } = drawBusyLoss(seed, random);
  const play = new Play(system);
  const dueAt = loseUntilSent(play, loss);
  const isSilent = !isSent(play) && dueAt < Infinity;
  return {
    plays: [play],
    isApplied: isSent(play) || isSilent,
    violation: isSilent ? `${formatLoss(loss)} was due ${formatTime(dueAt)}, and was not sent` : undefined,
  };
};
