/** Gossip alone: up to 10,000 simulated members, real processes compared with serf, and corrupt packets. */
import { machineConditions } from '../conditions.js';
import { serfVersion } from '../detection/serf.js';
import type { BenchReport, BenchResult } from '../report.js';
import { realProcesses, type System } from './processes.js';
import { atScale, coordinates, damaged, lostZone, slowMembers, withCoordinator, withFanout } from './simulated.js';

export interface GossipOptions {
  /** Empty: all parts. */
  readonly only: readonly string[];
  readonly members: readonly number[];
  readonly processes: number;
  readonly trials: number;
  readonly packets: number;
}

export async function gossip({ only, members, processes, trials, packets }: GossipOptions): Promise<BenchReport> {
  if (processes < 4) throw new Error(`--processes is ${processes}: give at least 4`);
  const serf = serfVersion();
  const conditions = {
    ...machineConditions(),
    simulation: 'delay 0.2 to 2 ms, 1 % loss; bytes with encryption and headers',
    serf: serf === null ? 'not installed' : `${serf}, profile lan, at the same time`,
  };
  const wants = (part: string): boolean => only.length === 0 || only.includes(part);
  const results: BenchResult[] = [];
  if (wants('processes')) {
    const systems: readonly System[] = serf === null ? ['muster'] : ['muster', 'serf'];
    const runs = systems.map((system) => realProcesses(system, processes, trials));
    // Let both runs stop their processes before an error ends the benchmark.
    await Promise.allSettled(runs);
    results.push(...(await Promise.all(runs)).flat());
  }
  if (wants('scale')) results.push(...members.flatMap(atScale));
  if (wants('zones')) results.push(...lostZone());
  if (wants('coordinates')) results.push(...coordinates());
  if (wants('coordinator')) results.push(...withCoordinator());
  if (wants('fanout')) results.push(...[2, 3, 5].flatMap(withFanout));
  if (wants('slow')) results.push(...slowMembers());
  if (wants('packets')) results.push(...damaged(packets));
  return { bench: 'gossip', conditions, results };
}
