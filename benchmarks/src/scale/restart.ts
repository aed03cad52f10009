/** A coordinator is killed and started again: how soon it has its lanes, and whether any member is the worse for it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventPageSchema } from '@muster/contracts';
import { type Seat, until } from '@muster/test-cluster';
import { printLine } from '../progress.js';
import type { BenchResult } from '../report.js';
import { gaugeOf, type LargeCluster, SERVICES, WAIT_MS_MAX } from './large-cluster.js';

/** Time for every lane to be checked once, and for late verdicts. */
const SETTLE_MS = 7000;
const POLL_MS = 3000;

/** `old-agents` restarts a follower, with members that do not spread out. */
export async function restart(cluster: LargeCluster, kind: string): Promise<Omit<BenchResult, 'case'>[]> {
  const { group } = cluster;
  await sleep(SETTLE_MS);
  const leader = await group.leader(WAIT_MS_MAX);
  const [follower, other] = group.seats.filter((seat) => seat !== leader) as [Seat, Seat];
  const seat = kind === 'leader' ? leader : follower;
  const { appliedIndex } = await until('the index', WAIT_MS_MAX, () => other.raft().catch(() => undefined));
  await seat.stop('SIGKILL');
  await group.start(seat);
  const answers = () =>
    fetch(seat.url, { method: 'HEAD' }).then(
      ({ ok }) => ok || undefined,
      () => undefined,
    );
  await until(`${seat.nodeId} to answer`, WAIT_MS_MAX, answers, 250);
  const upMs = performance.now();
  const hasLanes = async (): Promise<true | undefined> => {
    cluster.redial(kind !== 'old-agents');
    const lanes = await gaugeOf(seat, 'coordinator_lanes_open').catch(() => Number.NaN);
    printLine(`scale: ${kind}: ${lanes} lanes after ${((performance.now() - upMs) / 1000).toFixed(0)} s`);
    return lanes >= cluster.members - SERVICES || undefined;
  };
  await until('all lanes', WAIT_MS_MAX, hasLanes, POLL_MS);
  const seconds = (performance.now() - upMs) / 1000;
  await sleep(SETTLE_MS);
  const changed = await changedSince(other, appliedIndex);
  changed.delete(seat.nodeId);
  for (const [nodeId, change] of [...changed].slice(0, 5)) printLine(`scale: ${nodeId} ${change}`);
  return [
    { metric: `restart (${kind}), from its first answer to all lanes`, unit: 's', n: 1, value: seconds },
    { metric: `restart (${kind}), other members that changed status`, unit: 'count', n: 1, value: changed.size },
  ];
}

/** The first change of each member's status. */
async function changedSince({ url }: Seat, index: number): Promise<Map<string, string>> {
  const changed = new Map<string, string>();
  for (let since = index; ;) {
    const answer = await fetch(`${url}/cluster/events?since=${since}&limit=1000&format=json`);
    const { events, nextSince, missingUpToIndex } = eventPageSchema.parse(await answer.json());
    if (missingUpToIndex !== null) printLine('scale: more changes than a coordinator keeps; the count is too low');
    for (const { data } of events)
      if ('member' in data && 'to' in data && data.from !== data.to && !changed.has(data.member.nodeId))
        changed.set(data.member.nodeId, `${data.to}: ${data.member.reason}`);
    if (events.length === 0) return changed;
    since = nextSince;
  }
}
