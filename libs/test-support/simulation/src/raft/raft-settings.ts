/** Settings of a run. They are drawn from its seed, so that seeds cover many mixes of faults (swarm testing). */
import type { SeededRandom } from '../seeded-random.js';

export interface RaftSettings {
  /** Voters that found the group. Count. */
  readonly members: number;
  /** Number of extra nodes that may join later. */
  readonly spares: number;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  /** Whether the transport may report that the process of a peer has ended. */
  readonly reportsCrashes: boolean;
  /** Clocks are slower or faster by up to this. Ratio. */
  readonly clockRateError: number;
  readonly appendBytesMax: number;
  readonly snapshotChunkBytes: number;
  readonly inFlightMax: number;
  /** Number of applied entries between snapshots. */
  readonly snapshotEntries: number;
  readonly keepEntries: number;
  /** Padding added to each snapshot. */
  readonly stateBytes: number;
  readonly proposalsPerSecond: number;
  readonly readsPerSecond: number;
  /** Mean duration of a disk write, exponentially distributed. */
  readonly writeMsMean: number;

  readonly delayMsTail: number;
  readonly lossRate: number;
  readonly duplicationRate: number;
  readonly reorderRate: number;
  /** Share of messages that are delivered again much later. */
  readonly staleRate: number;

  /** Mean times between faults of the whole group. Milliseconds; Infinity for never. */
  readonly crashEveryMs: number;
  readonly pauseEveryMs: number;
  readonly cutEveryMs: number;
  readonly clogEveryMs: number;
  readonly slowDiskEveryMs: number;
  readonly changeEveryMs: number;
  readonly handOverEveryMs: number;
  /** Mean downtime of a crashed member. */
  readonly awayMsMean: number;
  readonly cutMsMean: number;
  /** Chance that a turn picks one of its steps to crash at. */
  readonly crashInTurnRate: number;
  /** Chance that a member crashes right after it gave its vote. */
  readonly crashAfterVoteRate: number;
  /** Chance that a write fails. The member crashes, and the write may or may not be durable. */
  readonly writeErrorRate: number;
}

const SECOND = 1000;

export function drawSettings(random: SeededRandom, members?: number): RaftSettings {
  const oneOf = <T>(...items: readonly [T, ...T[]]): T => items[random.nextInt(items.length)] ?? items[0];
  const every = (meanMs: number): number => (random.chance(0.2) ? Infinity : random.exponential(meanMs) + SECOND);
  const rate = (probability: number, max: number): number => (random.chance(probability) ? random.between(0, max) : 0);
  const reportsCrashes = !random.chance(0.25);
  const heartbeatTicks = oneOf(1, 1, 2);
  const tickMs = heartbeatTicks === 2 ? oneOf(25, 50) : oneOf(50, 100, 100);
  const isStormy = random.chance(0.15);
  const storm = isStormy ? 0.1 : 1;
  return {
    members: members ?? oneOf(1, 2, 3, 3, 3, 3, 3, 4, 5, 5, 7),
    spares: oneOf(0, 1, 2),
    tickMs,
    heartbeatTicks,
    electionTicks: heartbeatTicks * oneOf(5, 8, 10),
    reportsCrashes,
    clockRateError: oneOf(0, 0.001, 0.02),
    appendBytesMax: oneOf(100, 1000, 256 * 1024),
    snapshotChunkBytes: oneOf(64, 700, 256 * 1024),
    inFlightMax: oneOf(1, 4, 256),
    snapshotEntries: oneOf(1, 10, 100, 1000),
    keepEntries: oneOf(0, 5, 50),
    stateBytes: oneOf(0, 100, 2000),
    proposalsPerSecond: oneOf(2, 5, 10),
    readsPerSecond: oneOf(0, 1, 4),
    writeMsMean: oneOf(0.3, 1, 5),
    delayMsTail: oneOf(1, 1, 5, 30),
    lossRate: isStormy ? random.between(0.1, 0.3) : oneOf(0, 0.01, 0.05),
    duplicationRate: oneOf(0, 0.02),
    reorderRate: oneOf(0, 0.1),
    staleRate: oneOf(0, 0.001),
    crashEveryMs: every(30 * SECOND) * storm,
    pauseEveryMs: every(45 * SECOND),
    cutEveryMs: every(30 * SECOND),
    clogEveryMs: every(60 * SECOND),
    slowDiskEveryMs: every(60 * SECOND),
    changeEveryMs: every(15 * SECOND),
    handOverEveryMs: every(30 * SECOND),
    awayMsMean: oneOf(200, 2000, 10 * SECOND) * storm,
    cutMsMean: oneOf(500, 3000, 15 * SECOND),
    crashInTurnRate: rate(0.5, 0.01),
    crashAfterVoteRate: rate(0.3, 0.3),
    writeErrorRate: rate(0.3, 0.001),
  };
}
