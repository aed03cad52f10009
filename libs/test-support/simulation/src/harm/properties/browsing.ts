/**
 * More good work on other routes never makes a loss milder. A tenth of a whole service pages within seconds, and the
 * same loss as a part of one route only once it has lasted, so the message may come a minute after the onset.
 */
import { LATER_SECONDS } from '../allowances.js';
import { compareLostPieces } from '../scripted/compare.js';
import { drawScript } from '../scripted/script.js';
import { ScriptedPlay } from '../scripted/scripted-play.js';
import { STAGES } from '../scripted/stages.js';
import { drawMagnitude, pick } from '../system.js';
import type { Property } from './property.js';

export const checkBrowsing: Property = (seed, random) => {
  const setting = STAGES[seed % STAGES.length]!(seed, random);
  const script = drawScript(random, setting.shares, drawMagnitude(random, 0.1, 2));
  const times = pick(random, [3, 10, 30]);
  const text = `the same beside ${times} times its work on other routes`;
  const busier = { ...script, text, browsingPerSecond: script.browsingPerSecond + times * script.perSecond };
  return compareLostPieces(new ScriptedPlay(setting, script), new ScriptedPlay(setting, busier), LATER_SECONDS);
};
