/** The settings of a run, drawn from its seed. A fault without a period does not occur in that run. */
import type { SeededRandom } from '../seeded-random.js';

export const FORMS = ['lease', 'tryLease', 'lead', 'schedule', 'lockStore', 'tick'] as const;
export type Form = (typeof FORMS)[number];

/** The longest time to live, and so the pause after a recovery. Renewals with this time to live share entries. */
export const TTL_MS_MAX = 10_000;
/** The maximum drift between two monotonic clocks, as a ratio. */
export const DRIFT_MAX = 0.01;

const FAULT_EVERY_MS = {
  holderKills: 6000,
  holderPauses: 6000,
  holderCuts: 8000,
  firewalls: 8000,
  hangUps: 3000,
  strangers: 3000,
  misreports: 3000,
  holderLeaves: 20_000,
  impairments: 5000,
  verdicts: 4000,
  coordinatorKills: 12_000,
  coordinatorPauses: 15_000,
  coordinatorCuts: 15_000,
  handOvers: 10_000,
  lostMajorities: 40_000,
  wallJumps: 10_000,
  recoveries: 30_000,
  restores: 60_000,
  refoundings: 60_000,
} as const;
export type FaultKind = keyof typeof FAULT_EVERY_MS;

export interface LeaseSettings {
  readonly coordinators: number;
  readonly holders: number;
  /** How many leases the holders compete for. */
  readonly names: number;
  readonly forms: readonly Form[];
  readonly ttlsMs: readonly number[];
  /** Over how many of the namespaces in `lease-hosts.ts` the processes are spread. */
  readonly namespaces: number;
  /** Share of the requests for a lease that are fenced. */
  readonly fenced: number;
  /** The setting `leases.freeOnCrash`. */
  readonly freeOnCrash: boolean;
  /** False: requests do not name the group that their sender knew, which the API allows. */
  readonly namesGroup: boolean;
  /** Shares of the messages between holders and coordinators. */
  readonly loss: number;
  readonly late: number;
  readonly duplicates: number;
  /** Share of the answers at whose arrival the holder is paused. */
  readonly pauseAtAnswer: number;
  readonly commitMsMean: number;
  readonly followerLagMsMean: number;
  readonly awayMsMean: number;
  readonly everyMs: Readonly<Partial<Record<FaultKind, number>>>;
}

export const oneOf = <T>(random: SeededRandom, items: readonly T[]): T => items[random.nextInt(items.length)] as T;

export function drawLeaseSettings(random: SeededRandom, coordinators?: number): LeaseSettings {
  const some = <T>(items: readonly T[]): T[] => random.sample(items, 1 + random.nextInt(items.length));
  const freeOnCrash = random.chance(0.2);
  // A cluster that believes every verdict `crashed` promises nothing behind a firewall.
  const faults = Object.entries(FAULT_EVERY_MS).filter(
    ([kind]) => random.chance(0.6) && !(freeOnCrash && kind === 'firewalls'),
  );
  return {
    holders: 2 + random.nextInt(4),
    names: oneOf(random, [1, 1, 2]),
    forms: some(FORMS),
    ttlsMs: some([1000, 2000, 4000, TTL_MS_MAX]),
    freeOnCrash,
    loss: oneOf(random, [0, 0.02, 0.2]),
    late: oneOf(random, [0, 0.05, 0.3]),
    duplicates: oneOf(random, [0, 0.05, 0.2]),
    pauseAtAnswer: oneOf(random, [0, 0.02, 0.1]),
    commitMsMean: oneOf(random, [2, 20, 200]),
    followerLagMsMean: oneOf(random, [2, 50, 1500]),
    awayMsMean: oneOf(random, [500, 2000, 6000]),
    everyMs: Object.fromEntries(faults.map(([kind, ms]) => [kind, Math.round(ms * random.between(0.5, 2))])),
    coordinators: coordinators ?? oneOf(random, [1, 3, 3, 3, 5]),
    namesGroup: random.chance(0.7),
    namespaces: oneOf(random, [1, 2, 3, 4]),
    fenced: oneOf(random, [0, 0, 0.5, 1]),
  };
}
