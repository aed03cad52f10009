/** A loss that may be intended never pages, and neither do fewer than twenty refusals, or ten if nearly all are refused. */
import { hasBusyCompanion, HURT_CLIENTS, LOST_MIN, mayBeIntended } from '../allowances.js';
import { drawLoss, formatLoss } from '../loss.js';
import { isPaged, Play } from '../play.js';
import { generateSystem, getLastHop } from '../system.js';
import { formatTime, type Property } from './property.js';

const SECONDS = 180;

export const checkRestraint: Property = (seed, random) => {
  const system = generateSystem(seed, random);
  const { hasHandlers } = getLastHop(system);
  const drawn = drawLoss(random, system, ['refusal', 'refusal', hasHandlers ? 'refusal' : 'redirect', 'absent'], 0.25);
  const loss = { ...drawn, evidence: undefined, names: drawn.names.slice(0, 1) };
  // Without other traffic, absent work is an entry without traffic, which pages.
  if (loss.form === 'absent' && !hasBusyCompanion(system, loss)) return { plays: [], isApplied: false };
  // The caller of a handler meets each error reply as an error, which may count as a new one.
  const isAlwaysWarning = mayBeIntended(loss) && !(hasHandlers && loss.form === 'refusal');
  const play = new Play(system).lose(loss);
  const countRefusals = (): number =>
    play.truths.reduce(
      (sum, { operation, lost, mistaken }) => sum + (operation === system.operations[0] ? lost + mistaken : 0),
      0,
    );
  const mayPage = (): boolean => !isAlwaysWarning && countRefusals() >= (loss.share >= 0.9 ? HURT_CLIENTS : LOST_MIN);
  play.runUntil(SECONDS, () => isPaged(play) || mayPage());
  const violation = `${formatLoss(loss)} pages ${formatTime(play.now)}, after ${countRefusals()} such requests`;
  return { plays: [play], isApplied: true, violation: isPaged(play) && !mayPage() ? violation : undefined };
};
