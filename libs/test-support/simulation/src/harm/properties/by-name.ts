/** Lists all properties under the names that `--property` takes. */
import { checkBrowsing } from './browsing.js';
import { checkCalm } from './calm.js';
import { checkDilution } from './dilution.js';
import { checkDisguise } from './disguise.js';
import { checkEpisode } from './episode.js';
import { checkMonotony } from './monotony.js';
import { checkOnce } from './once.js';
import { checkPatience } from './patience.js';
import type { Property } from './property.js';
import { checkQuiet } from './quiet.js';
import { checkRepair } from './repair.js';
import { checkRestraint } from './restraint.js';
import { checkReturn } from './return.js';
import { checkSilence } from './silence.js';
import { checkStretch } from './stretch.js';
import { checkTruth } from './truth.js';

export const PROPERTIES: Readonly<Record<string, Property>> = {
  browsing: checkBrowsing,
  calm: checkCalm,
  dilution: checkDilution,
  disguise: checkDisguise,
  episode: checkEpisode,
  monotony: checkMonotony,
  once: checkOnce,
  patience: checkPatience,
  quiet: checkQuiet,
  repair: checkRepair,
  restraint: checkRestraint,
  return: checkReturn,
  'no-silence': checkSilence,
  stretch: checkStretch,
  truth: checkTruth,
};
