/** A coordinator is killed and started again: how soon it has its lanes, and whether any member is the worse for it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Seat, until } from '@muster/test-cluster';
import { printLine } from '../progress.js';
import type { BenchResult } from '../report.js';
import { gaugeOf, type LargeCluster, SERVICES, WAIT_MS_MAX } from './large-cluster.js';
import { Transitions } from './transitions.js';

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
  const transitions = await Transitions.fromNow(other);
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
  await transitions.read();
  const changed = transitions.firsts(({ nodeId }) => nodeId !== seat.nodeId);
  for (const { nodeId, to, reason } of changed.slice(0, 5)) printLine(`scale: ${nodeId} ${to}: ${reason}`);
  return [
    { metric: `restart (${kind}), from its first answer to all lanes`, unit: 's', n: 1, value: seconds },
    { metric: `restart (${kind}), other members that changed status`, unit: 'count', n: 1, value: changed.length },
  ];
}
