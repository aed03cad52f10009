/** Plays the case of a seed through Muster and through a plain round robin, and checks all six properties. */
import type { SeedResult, SeedRun } from '../seeds-command.js';
import { StateHash } from '../state-hash.js';
import { drawCase, formatCase } from './case.js';
import { checkOwned, findSpell } from './owned.js';
import { playMuster, playTwin } from './play.js';
import {
  checkContained,
  checkGuest,
  checkNoWorse,
  checkOneAnswer,
  checkRightService,
  type Comparison,
  isExcusedByDown,
} from './properties.js';

export const PROPERTIES: Readonly<Record<string, (comparison: Comparison) => string | null>> = {
  'Right service': checkRightService,
  'No worse': checkNoWorse,
  Contained: checkContained,
  Guest: checkGuest,
  Owned: checkOwned,
  'One answer': checkOneAnswer,
};

export function simulateTwin({ seed, isTraced }: Pick<SeedRun, 'seed' | 'isTraced'>): SeedResult {
  const played = drawCase(seed);
  const muster = playMuster(played);
  const twin = playTwin(played, (request) => request.effect === 'crashes' && (muster.harmed.get(request) ?? 0) > 1);
  const comparison = { played, muster, twin };
  const broken = Object.entries(PROPERTIES).flatMap(([name, check]) => {
    const text = check(comparison);
    return text === null ? [] : [{ name, text }];
  });
  const violations = broken.map(({ name, text }) => `${name}: ${text}`);
  const countServed = ({ endings }: typeof twin): number =>
    endings.filter((ending) => ending.kind === 'answered' && ending.status === 200).length;
  return {
    seed,
    minutes: played.endMs / 60_000,
    hash: new StateHash().text(violations.join()).number(countServed(muster)).uint32().toString(16),
    violations,
    rerun: `npm run simulate -- twin --seed ${seed} --trace`,
    counts: {
      requests: played.requests.length,
      'served by Muster': countServed(muster),
      'served by the twin': countServed(twin),
      'cases in which a message of Muster about itself is due': findSpell(muster.seconds) === null ? 0 : 1,
      'cases that lose requests only while a member that stands still is DOWN': isExcusedByDown(comparison) ? 1 : 0,
      ...Object.fromEntries(broken.map(({ name }) => [name, 1])),
    },
    ...(isTraced && { trace: ['', `Seed ${seed}`, ...formatCase(played), ...formatLosses(comparison), ''] }),
  };
}

/** One line for each five seconds in which the two differ. */
function formatLosses({ played, muster, twin }: Comparison): string[] {
  const periods = Map.groupBy(played.requests.keys(), (index) => 5 * Math.floor(played.requests[index]!.atMs / 5000));
  return [...periods].flatMap(([second, indexes]) => {
    const [ours, theirs] = [muster, twin].map(({ endings }) => {
      const names = indexes
        .map((index) => endings[index]!)
        .map((ending) => (ending.kind === 'answered' ? ending.status : ending.kind));
      return [...Map.groupBy(names, String)]
        .map(([name, all]) => `${name}: ${all.length}`)
        .toSorted()
        .join(', ');
    });
    return ours === theirs ? [] : [`from ${second} s: Muster ${ours}; twin ${theirs}`];
  });
}
