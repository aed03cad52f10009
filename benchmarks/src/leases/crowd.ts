/** Many holders in this process: through changes of the leader, and what they cost the coordinators. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { Agent, type Lease } from '@muster/agent';
import { clusterLeasesSchema } from '@muster/contracts';
import { type CoordinatorGroup, type Seat, until } from '@muster/test-cluster';
import { busyLoops } from '../busy-loops.js';
import { coresOf } from '../other-programs/cost.js';
import { printProgress } from '../progress.js';
import type { BenchResult } from '../report.js';

export const TTL_MS = 30_000;
const RENEW_MS = TTL_MS / 3;
const SHORT_TTL_MS = 5000;
const WAIT_MS_MAX = 60_000;

/** The agents are not started, so that no heartbeats are measured. They renew at different times. */
async function take(group: CoordinatorGroup, holders: number, each: number, ttlMs: number): Promise<Lease[]> {
  const taking = Array.from({ length: holders }, async (_, at) => {
    await pause((at * ttlMs) / 3 / holders);
    const nodeId = `holder-${ttlMs}-${holders}-${at}`;
    const agent = new Agent({ nodeId, service: 'crowd', coordinators: group.urls, logger: false });
    return Promise.all(Array.from({ length: each }, (__, nth) => agent.lease(`${nodeId}-${nth}`, { ttlMs })));
  });
  return (await Promise.all(taking)).flat();
}

async function release(leases: readonly Lease[]): Promise<void> {
  for (let at = 0; at < leases.length; at += 100)
    await Promise.all(leases.slice(at, at + 100).map((lease) => lease.release()));
}

async function tokensAt({ url }: Seat): Promise<Set<number | undefined>> {
  const answer = await fetch(`${url}/cluster/leases?consistency=linearizable`);
  return new Set(clusterLeasesSchema.parse(await answer.json()).leases.map(({ holder }) => holder?.token));
}

/** Lost in the view of the holder, or in that of the coordinators. */
async function lostOf(group: CoordinatorGroup, leases: readonly Lease[]): Promise<number> {
  const tokens = await tokensAt(await group.leader(WAIT_MS_MAX));
  return leases.filter(({ signal, token }) => signal.aborted || !tokens.has(token)).length;
}

/** The first leaders are killed. The others are stopped until their successor is elected. */
export async function leaderChanges(
  group: CoordinatorGroup,
  { changes, kills, serve, crowd, loops }: Record<'changes' | 'kills' | 'serve' | 'crowd' | 'loops', number>,
): Promise<BenchResult[]> {
  const ttlsMs = [TTL_MS, SHORT_TTL_MS];
  // All holders share one event loop, and a renewal at another coordinator takes several turns of it.
  const delay = monitorEventLoopDelay();
  delay.enable();
  const crowds = await Promise.all(ttlsMs.map((ttlMs) => take(group, crowd, 1, ttlMs)));
  const endLoops = busyLoops(loops);
  try {
    for (let done = 0; done < changes; done++) {
      printProgress(`leases: ${done} of ${changes} changes of the leader`);
      const leader = await group.leader(WAIT_MS_MAX);
      const others = group.seats.filter((seat) => seat !== leader);
      const isKilled = done < kills;
      if (isKilled) await leader.stop('SIGKILL');
      else leader.pause();
      await group.leader(WAIT_MS_MAX, others);
      if (isKilled) await group.start(leader);
      else leader.resume();
      await until(`${leader.nodeId} to catch up`, WAIT_MS_MAX, () => tokensAt(leader));
      await pause(serve);
    }
  } finally {
    endLoops();
    delay.disable();
  }
  const results: BenchResult[] = [];
  for (const [at, leases] of crowds.entries()) {
    const row = { case: `${changes} changes of the leader, ttlMs ${ttlsMs[at]}`, metric: 'lost', unit: 'leases' };
    results.push({ ...row, n: leases.length, value: await lostOf(group, leases) });
  }
  results.push({
    case: 'the process of the holders',
    metric: 'longest delay',
    unit: 'ms',
    n: 1,
    value: delay.max / 1e6,
  });
  await release(crowds.flat());
  return results;
}

export async function leaseCost(
  group: CoordinatorGroup,
  { leases, holders, seconds }: { leases: number; holders: readonly number[]; seconds: number },
): Promise<BenchResult[]> {
  const leader = await group.leader(WAIT_MS_MAX);
  const seats = [leader, ...group.seats.filter((seat) => seat !== leader)];
  const processes = seats.map(({ nodeId, pid }) => ({ name: nodeId, pid }));
  const rows = (name: string, metric: string, cores: readonly number[]): BenchResult[] =>
    Object.entries({ leader: cores[0]!, 'busier follower': Math.max(...cores.slice(1)) }).map(([who, value]) => ({
      case: name,
      metric: `${metric}, ${who}`,
      unit: '% of a core',
      n: 1,
      value: 100 * value,
    }));
  printProgress('leases: CPU time without leases');
  // A young process still compiles, which would make the differences too small.
  await pause(6 * RENEW_MS);
  const idle = await coresOf(processes, seconds);
  const results = rows('no leases', 'CPU', idle);
  for (const count of holders) {
    printProgress(`leases: CPU time with ${count} holders`);
    const held = await take(group, count, Math.ceil(leases / count), TTL_MS);
    // Each holder finds the leader within two renewals.
    await pause(2 * RENEW_MS);
    const above = (await coresOf(processes, seconds)).map((cores, at) => cores - idle[at]!);
    if ((await lostOf(group, held)) > 0 || (await group.leader(WAIT_MS_MAX)) !== leader)
      throw new Error('a lease was lost or the leader changed while CPU time was measured: close other programs');
    results.push(...rows(`${held.length} leases of ${count} holders`, 'CPU above idle', above));
    await release(held);
  }
  return results;
}
