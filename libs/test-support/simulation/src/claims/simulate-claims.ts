/** Generates the case of a seed, and checks one property. Even seeds check Bystander, and odd ones Forgetting. */
import { SeededRandom } from '../seeded-random.js';
import type { SeedResult, SeedRun } from '../seeds-command.js';
import { StateHash } from '../state-hash.js';
import { checkBystander } from './bystander.js';
import { checkForgetting } from './forgetting.js';
import { createChain, createFleet, createShop } from './worlds.js';

/** The chains have the most kinds of fault, and all transports. */
const WORLDS = [createChain, createChain, createChain, createShop, createFleet];

export function simulateClaims({ seed, isTraced }: Pick<SeedRun, 'seed' | 'isTraced'>): SeedResult {
  const [name, check] = seed % 2 === 0 ? ['bystander', checkBystander] : ['forgetting', checkForgetting];
  const createWorld = WORLDS[Math.floor(seed / 2) % WORLDS.length]!;
  const { kind, violations, counted, seconds, trace } = check(seed, createWorld, new SeededRandom(seed).fork('claims'));
  const isInnocentRolledBack = violations.some((text) => text.includes('rollback of an innocent release'));
  const totals = [name, `${name}: ${kind}`, ...counted, ...(isInnocentRolledBack ? ['innocent rollbacks'] : [])];
  return {
    seed,
    minutes: seconds / 60,
    hash: new StateHash().text(violations.join()).uint32().toString(16),
    violations: violations.map((text) => `${name}: ${kind}: ${text}`),
    rerun: `npm run simulate -- claims --seed ${seed} --trace`,
    counts: Object.fromEntries(totals.map((total) => [total, 1])),
    ...(isTraced && { trace: ['', `Seed ${seed}: ${name}`, ...trace(), ''] }),
  };
}
