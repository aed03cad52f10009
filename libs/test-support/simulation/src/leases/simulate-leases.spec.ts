/**
 * Short runs of leases in every test run; longer ones by `npm run simulate -- leases --seeds N`.
 *
 * @slow
 */
import type { SeedResult } from '../seeds-command.js';
import type { LeaseSettings } from './lease-settings.js';
import { simulateLeases } from './simulate-leases.js';

const LIMIT_MS = 120_000;
const NO_NOISE = { loss: 0, late: 0, duplicates: 0, pauseAtAnswer: 0, commitMsMean: 5, followerLagMsMean: 50 };
const CONTENDED = {
  holders: 4,
  names: 1,
  forms: ['lease', 'tryLease', 'lead'],
  freeOnCrash: false,
  namesGroup: true,
  fenced: 0,
} as const;

const BEHIND_FIREWALLS = { ...CONTENDED, everyMs: { firewalls: 2000, holderKills: 8000, handOvers: 20_000 } };

/** Fails at the first broken promise. Resolves with the sums of the counters. */
async function run(seeds: number, settings: Partial<LeaseSettings> = {}): Promise<SeedResult['counts']> {
  const sums: Record<string, number> = {};
  for (let seed = 1; seed <= seeds; seed++) {
    const { violations, counts } = await simulateLeases({ seed, minutes: 1, settings });
    expect({ seed, violations }).toEqual({ seed, violations: [] });
    for (const [what, count] of Object.entries(counts)) sums[what] = (sums[what] ?? 0) + count;
  }
  return sums;
}

const CASES: readonly (readonly [string, number, Partial<LeaseSettings>, readonly string[]])[] = [
  ['under every mix of faults', 30, {}, ['ticks', 'snapshots', 'duplicates', 'pausesAtAnswers', 'lostMajorities']],
  [
    'when messages are late or lost, and holders are cut off and paused',
    12,
    {
      ...CONTENDED,
      ttlsMs: [1000, 2000],
      loss: 0.2,
      late: 0.3,
      commitMsMean: 200,
      awayMsMean: 1500,
      everyMs: { holderCuts: 1500, holderPauses: 3000, verdicts: 2000 },
    },
    ['losses', 'holderCuts', 'holderPauses', 'verdicts'],
  ],
  [
    'when firewalls reset and refuse the connections of running holders',
    12,
    BEHIND_FIREWALLS,
    ['firewalls', 'exitReports', 'losses'],
  ],
  [
    'when witnesses die, lose their connection to a running holder, meet strangers, or report the wrong process',
    12,
    {
      ...CONTENDED,
      ...NO_NOISE,
      holders: 6,
      namespaces: 3,
      everyMs: { holderKills: 3000, coordinatorKills: 20_000, hangUps: 1000, strangers: 1000, misreports: 1000 },
    },
    ['exitsWitnessed', 'witnessDeaths', 'namesStillBound', 'hangUps', 'strangers', 'misreports'],
  ],
  [
    'unless all its holders are fenced, whose stale writes are refused, behind firewalls',
    12,
    { ...BEHIND_FIREWALLS, fenced: 0.7 },
    ['fencedOverlaps', 'staleWritesRefused'],
  ],
  [
    'when impaired holders give way, and are cut off or paused in their grace period',
    10,
    {
      ...CONTENDED,
      forms: ['schedule'],
      ttlsMs: [2000, 4000],
      everyMs: { impairments: 3000, holderCuts: 8000, holderPauses: 8000, holderLeaves: 30_000, handOvers: 20_000 },
    },
    ['givenWay', 'runsInGrace', 'losses', 'impairments', 'holderLeaves'],
  ],
  [
    'when commits are slow, so that repeated requests meet the expiry of their grants',
    10,
    {
      ...CONTENDED,
      ...NO_NOISE,
      forms: ['tryLease', 'lockStore'],
      holders: 12,
      names: 4,
      ttlsMs: [1000],
      loss: 0.3,
      commitMsMean: 500,
      everyMs: {},
    },
    ['losses'],
  ],
  [
    'across recoveries that no holder tells of',
    8,
    {
      ...CONTENDED,
      ...NO_NOISE,
      holders: 5,
      names: 2,
      ttlsMs: [1000, 1000, 10_000],
      namesGroup: false,
      everyMs: { recoveries: 10_000 },
    },
    ['recoveries'],
  ],
  [
    'when holders crash and start again under their node id',
    8,
    {
      ...CONTENDED,
      ...NO_NOISE,
      forms: ['lease', 'tryLease', 'lockStore', 'tick'],
      ttlsMs: [4000],
      awayMsMean: 300,
      everyMs: { holderKills: 700 },
    },
    ['holderKills', 'exitReports', 'ticks'],
  ],
  [
    'across recoveries, restores and new groups, with wall clocks that jump',
    24,
    {
      ...CONTENDED,
      ...NO_NOISE,
      loss: 0.2,
      ttlsMs: [2000, 10_000],
      everyMs: { recoveries: 30_000, restores: 40_000, refoundings: 60_000, wallJumps: 3000 },
    },
    ['recoveries', 'restores', 'refoundings', 'wallJumps'],
  ],
];

test.each(CASES)(
  'a lease has one holder, and tokens grow, %s',
  async (_, seeds, settings, happened) => {
    const counts = await run(seeds, settings);
    expect(counts['grants']).toBeGreaterThan(5 * seeds);
    expect(happened.filter((what) => (counts[what] ?? 0) < 3)).toEqual([]);
  },
  LIMIT_MS,
);

test(
  'changes of the leader end no lease',
  async () => {
    const counts = await run(4, { ...CONTENDED, ...NO_NOISE, ttlsMs: [10_000], everyMs: { handOvers: 500 } });
    expect(counts['handOvers']).toBeGreaterThan(300);
    expect(counts['losses']).toBeUndefined();
  },
  LIMIT_MS,
);

test('with leases.freeOnCrash, the same firewalls give a lease two holders in most runs', async () => {
  const settings = { ...BEHIND_FIREWALLS, freeOnCrash: true };
  const found: string[] = [];
  for (let seed = 1; seed <= 12; seed++)
    found.push(...(await simulateLeases({ seed, minutes: 1, settings })).violations.slice(0, 1));
  expect(found.filter((text) => /holds lease-0 while \S+ still does/.test(text)).length).toBeGreaterThan(6);
});

test('a seed determines its run', async () => {
  const hashOf = async (seed: number): Promise<string> => (await simulateLeases({ seed, minutes: 1 })).hash;
  expect(await hashOf(7)).toBe(await hashOf(7));
  expect(await hashOf(7)).not.toBe(await hashOf(8));
});
