/** Gossip alone: up to 10,000 simulated members, real processes compared with serf, and corrupt packets. */
import { falseFailures, feedDamagedPackets, propagation, quietBytesPerSecond } from '@muster/simulation';
import { machineConditions } from '../conditions.js';
import { serfVersion } from '../detection/serf.js';
import { tellProgress } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { realProcesses, type System } from './processes.js';

export interface GossipOptions {
  /** Empty: all parts. */
  readonly only: readonly string[];
  readonly members: readonly number[];
  readonly processes: number;
  readonly trials: number;
  readonly packets: number;
}

const SEED = 1;
const QUIET_SECONDS = 180;

function simulated(members: number): BenchResult[] {
  tellProgress(`gossip: simulating ${members} members`);
  const changes = Math.min(300, Math.ceil(100_000 / members));
  const { timesMs, isSampled } = propagation({ members, seed: SEED }, changes);
  const name = `${members} simulated${isSampled ? ', sampled lists' : ''}`;
  const time = { case: name, metric: 'change, until all know', unit: 'ms', ...spread(timesMs) };
  if (isSampled) return [time];
  const value = quietBytesPerSecond({ members, seed: SEED }, QUIET_SECONDS);
  return [time, { case: name, metric: 'sent by a quiet member', unit: 'B/s', n: members, value }];
}

function withFanout(fanout: number): BenchResult[] {
  const { timesMs, burstBytesPerSecond } = propagation({ members: 100, seed: SEED, settings: { fanout } }, 100);
  const row = { case: `100 simulated, fanout ${fanout}`, n: timesMs.length };
  return [
    { ...row, metric: 'change, until all know', unit: 'ms', ...spread(timesMs) },
    { ...row, metric: 'sent in the first 0.5 s', unit: 'B/s', value: burstBytesPerSecond },
  ];
}

function slowMembers(): BenchResult[] {
  const scale = { members: 128, seed: SEED };
  const row = { case: '128 simulated', metric: 'false failures, a quarter slow', unit: 'count', n: 1 };
  return [
    { ...row, value: falseFailures(scale) },
    { ...row, value: falseFailures({ ...scale, settings: { deafWaitMs: 0 } }), peer: 'plain Lifeguard' },
  ];
}

/** A crash of the member ends the benchmark. */
function damaged(packets: number): BenchResult[] {
  tellProgress(`gossip: ${packets} damaged packets`);
  const { refused, members } = feedDamagedPackets(packets, SEED);
  const row = { case: 'damaged packets', unit: 'count', n: packets };
  return [
    { ...row, metric: 'refused with a reason', value: refused },
    { ...row, metric: 'others known afterwards (limit 500)', value: members - 1 },
  ];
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
  if (wants('scale')) results.push(...members.flatMap(simulated));
  if (wants('fanout')) results.push(...[2, 3, 5].flatMap(withFanout));
  if (wants('slow')) results.push(...slowMembers());
  if (wants('packets')) results.push(...damaged(packets));
  return { bench: 'gossip', conditions, results };
}
