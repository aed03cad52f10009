/** Generates the case of a seed, plays it, and checks one property. The same seed is the same case. */
import { SeededRandom } from '../seeded-random.js';
import type { SeedResult, SeedRun } from '../seeds-command.js';
import { StateHash } from '../state-hash.js';
import { CALM_SECONDS } from './play.js';
import { checkDilution } from './properties/dilution.js';
import { checkDisguise } from './properties/disguise.js';
import { checkMonotony } from './properties/monotony.js';
import type { Property } from './properties/property.js';
import { checkQuiet } from './properties/quiet.js';
import { checkRestraint } from './properties/restraint.js';
import { checkReturn } from './properties/return.js';
import { checkSilence } from './properties/silence.js';
import { checkTruth } from './properties/truth.js';

/** The last digit of a seed chooses its property. The two with the most kinds of case have two digits each. */
const PROPERTY_BY_DIGIT: readonly (readonly [string, Property])[] = [
  ['disguise', checkDisguise],
  ['disguise', checkDisguise],
  ['monotony', checkMonotony],
  ['dilution', checkDilution],
  ['return', checkReturn],
  ['quiet', checkQuiet],
  ['quiet', checkQuiet],
  ['truth', checkTruth],
  ['no silence', checkSilence],
  ['restraint', checkRestraint],
];

export const PROPERTY_NAMES = [...new Set(PROPERTY_BY_DIGIT.map(([name]) => name))];

export function simulateHarm({ seed, isTraced }: Pick<SeedRun, 'seed' | 'isTraced'>): SeedResult {
  const [name, check] = PROPERTY_BY_DIGIT[seed % PROPERTY_BY_DIGIT.length]!;
  const { plays, isApplied, violation } = check(seed, new SeededRandom(seed).fork('case'));
  const verdict = violation === undefined ? (isApplied ? 'holds' : 'does not apply') : 'is broken';
  const heard = plays.flatMap((play) => play.heard.map(({ second, problem }) => `${second} ${problem.title}`));
  return {
    seed,
    minutes: plays.reduce((sum, { now }) => sum + (CALM_SECONDS + now) / 60, 0),
    hash: new StateHash().text(heard.join()).uint32().toString(16),
    violations: violation === undefined ? [] : [`${name}: ${violation}`],
    rerun: `npm run simulate -- harm --seed ${seed} --trace`,
    counts: { [name]: Number(isApplied) },
    ...(isTraced && {
      trace: ['', `Seed ${seed}: "${name}" ${verdict}.`, ...plays.flatMap((play) => ['', ...play.format()]), ''],
    }),
  };
}
