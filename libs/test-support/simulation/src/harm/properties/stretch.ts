/** The same outcomes, up to thirty times slower or in bursts, are sent and paged after at most five more lost pieces. */
import { LATER_SECONDS } from '../allowances.js';
import { compareLostPieces } from '../scripted/compare.js';
import { drawScript, gatherInBursts, slowDown } from '../scripted/script.js';
import { ScriptedPlay } from '../scripted/scripted-play.js';
import { STAGES } from '../scripted/stages.js';
import { drawMagnitude, pick } from '../system.js';
import type { Property } from './property.js';

export const checkStretch: Property = (seed, random) => {
  const setting = STAGES[seed % STAGES.length]!(seed, random);
  const script = drawScript(random, setting.shares, drawMagnitude(random, 0.3, 2));
  const slower = slowDown(script, pick(random, [3, 10, 30]));
  const stretched = random.chance(0.4) ? gatherInBursts(slower, pick(random, [3, 6])) : slower;
  // A loss of a few seconds need not page, so a loss that has only just begun is not due.
  return compareLostPieces(new ScriptedPlay(setting, script), new ScriptedPlay(setting, stretched), LATER_SECONDS / 2);
};
