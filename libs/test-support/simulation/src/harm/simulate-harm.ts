/** Generates the case of a seed, plays it, and checks one property. The same seed is the same case. */
import { SeededRandom } from '../seeded-random.js';
import type { SeedResult, SeedRun } from '../seeds-command.js';
import { StateHash } from '../state-hash.js';
import { CALM_SECONDS } from './play.js';
import { PROPERTIES } from './properties/by-name.js';

/** Unless a property is named, the last digit of a seed chooses it. The two with the most kinds of case have two digits. */
const PROPERTY_BY_DIGIT = [
  'disguise',
  'disguise',
  'monotony',
  'dilution',
  'return',
  'quiet',
  'quiet',
  'truth',
  'no-silence',
  'restraint',
];

export const PROPERTY_NAMES = Object.keys(PROPERTIES);

export function simulateHarm(run: Pick<SeedRun, 'seed' | 'isTraced' | 'property'>): SeedResult {
  const { seed, isTraced, property } = run;
  const name = property ?? PROPERTY_BY_DIGIT[seed % PROPERTY_BY_DIGIT.length]!;
  const check = PROPERTIES[name]!;
  const { plays, isApplied, violation } = check(seed, new SeededRandom(seed).fork('case'));
  const verdict = violation === undefined ? (isApplied ? 'holds' : 'does not apply') : 'is broken';
  const heard = plays.flatMap((play) => play.heard.map(({ second, problem }) => `${second} ${problem.title}`));
  return {
    seed,
    minutes: plays.reduce((sum, { now }) => sum + (CALM_SECONDS + now) / 60, 0),
    hash: new StateHash().text(heard.join()).uint32().toString(16),
    violations: violation === undefined ? [] : [`${name}: ${violation}`],
    rerun: `npm run simulate -- harm${property ? ` --property ${property}` : ''} --seed ${seed} --trace`,
    counts: { [name]: Number(isApplied) },
    ...(isTraced && {
      trace: ['', `Seed ${seed}: "${name}" ${verdict}.`, ...plays.flatMap((play) => ['', ...play.format()]), ''],
    }),
  };
}
