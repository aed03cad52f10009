/** Healthy consumer workloads that are easily mistaken for stuck. Their parameters are drawn from a seed. */
import type { SeededRandom } from '../seeded-random.js';

export interface Habit {
  /** Mean time between writes to a partition, and the maximum records per write. */
  readonly writeEveryMs: number;
  readonly recordsMax: number;
  readonly recordMs: number;
  readonly batchMax: number;
  /** Mean time between bursts of thousands of records. */
  readonly burstEveryMs?: number;
  /** The handler reports only whole batches. */
  readonly isOpaque?: boolean;
  /** Default: after every batch. */
  readonly commitEveryMs?: number;
  /** Maximum marker offsets after a write. If set, half of the writes are aborted. */
  readonly markersMax?: number;
  /** Most offsets that compaction has removed after each write of the backlog. */
  readonly gapMax?: number;
  readonly backlogWrites?: number;
  readonly pauses?: boolean;
}

const STEADY: Habit = { writeEveryMs: 1000, recordsMax: 10, recordMs: 5, batchMax: 500 };

export const HABITS = {
  steady: () => STEADY,
  'rare records': (random) => ({
    ...STEADY,
    writeEveryMs: random.between(60_000, 20_000_000),
    recordsMax: 3,
    recordMs: 800,
  }),
  bursts: (random) => ({ ...STEADY, burstEveryMs: 3_600_000, batchMax: 5000, recordMs: random.between(1, 20) }),
  'long batches': (random) => ({
    ...STEADY,
    writeEveryMs: 1_200_000,
    recordsMax: 1000,
    recordMs: random.between(20, 150),
    isOpaque: true,
  }),
  'rare commits': (random) => ({ ...STEADY, writeEveryMs: random.between(1000, 90_000), commitEveryMs: 60_000 }),
  transactions: (random) => ({ ...STEADY, writeEveryMs: random.between(2000, 600_000), markersMax: 4 }),
  'compacted topic': () => ({ ...STEADY, writeEveryMs: 30_000, backlogWrites: 3000, gapMax: 10_000 }),
  'paused partitions': () => ({ ...STEADY, pauses: true }),
  'lag from before': (random) => ({ ...STEADY, backlogWrites: 5000, recordMs: random.between(5, 40) }),
} satisfies Record<string, (random: SeededRandom) => Habit>;

export type HabitName = keyof typeof HABITS;
