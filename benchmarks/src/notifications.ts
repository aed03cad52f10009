/**
 * How soon and how often people are notified: of a crash, a lost zone and a clean rollout with default settings, and of
 * problems that open and close while the leader is killed again and again.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { membersOfZone, NotifyingCluster } from '@muster/test-cluster';
import { machineConditions } from './conditions.js';
import { printLine } from './progress.js';
import { type BenchReport, type BenchResult, spread } from './report.js';

/** Longer than a problem waits for its notification. */
const AFTERMATH_MS = 20_000;
const ZONE_MEMBERS = 100;
/** Notifications are sent at once, so that messages are under way when leaders die. */
const HASTY = { MUSTER_NOTIFY_WAIT_MS: '0', MUSTER_PROBLEMS_CLOSE_AFTER_MS: '0', MUSTER_STABILISATION_PERIOD_MS: '0' };
/** The leader is killed at a moment between a fault and its message, which takes up to this long. */
const KILL_WITHIN_MS = 3000;

const count = (name: string, metric: string, value: number, n = 1): BenchResult => ({
  case: name,
  metric,
  unit: 'count',
  n,
  value,
});
const delay = (name: string, ms: readonly number[]): BenchResult => ({
  case: name,
  metric: 'verdict to message',
  unit: 's',
  ...spread(ms.map((one) => one / 1000)),
});

async function crashes(cluster: NotifyingCluster, trials: number): Promise<BenchResult[]> {
  const delaysMs = [];
  for (let at = 0; at < trials; at++) {
    const { child, members } = await cluster.gather([
      { nodeId: `lone-${at}`, service: `lone-${at}`, zone: `lone-${at}` },
    ]);
    child.kill('SIGKILL');
    const verdictUnixMs = await cluster.untilAll(members, 'DOWN');
    delaysMs.push((await cluster.untilNotified('opened', `service/lone-${at}`)).atUnixMs - verdictUnixMs);
  }
  return [delay('kill -9 of a member', delaysMs)];
}

/** The verdict on processes that stand still together is the brake. */
async function lostZone(cluster: NotifyingCluster, signal: 'SIGKILL' | 'SIGSTOP'): Promise<BenchResult[]> {
  const name = `${signal} of a zone of ${ZONE_MEMBERS}`;
  printLine(`notifications: ${name}`);
  await cluster.gather(membersOfZone('zone-a', 10));
  const { child, members } = await cluster.gather(membersOfZone('zone-b', ZONE_MEMBERS));
  child.kill(signal);
  const { atUnixMs } = await cluster.untilNotified('opened', 'zone/zone-b');
  const verdictUnixMs = (await cluster.status()).brakes[0]?.sinceUnixMs ?? (await cluster.untilAll(members, 'DOWN'));
  await sleep(AFTERMATH_MS);
  return [delay(name, [atUnixMs - verdictUnixMs]), count(name, 'messages', cluster.messages.length)];
}

async function rollout(cluster: NotifyingCluster): Promise<BenchResult[]> {
  printLine('notifications: a clean rollout');
  const members = membersOfZone('zone-a', 10).map((member) => ({ ...member, tags: { minMembers: '1' } }));
  await cluster.rollOut(await cluster.gather(members));
  await sleep(AFTERMATH_MS);
  return [count('rollout of 10 members and the coordinators', 'messages', cluster.messages.length)];
}

async function leaderChanges(cluster: NotifyingCluster, kills: number): Promise<BenchResult[]> {
  const names = Array.from({ length: kills }, (_, at) => `service-${at}`);
  const crowd = await cluster.gather(names.map((name) => ({ nodeId: name, service: name, zone: 'zone-a' })));
  const missed = (change: 'opened' | 'closed', name: string): Promise<number> =>
    cluster.untilNotified(change, `service/${name}`).then(
      () => 0,
      () => 1,
    );
  let lost = 0;
  for (const [at, nodeId] of names.entries()) {
    printLine(`notifications: leader ${at + 1} of ${kills}`);
    crowd.send({ kind: 'fail', nodeId });
    await sleep(Math.random() * KILL_WITHIN_MS);
    await cluster.killLeader();
    lost += await missed('opened', nodeId);
    crowd.send({ kind: 'recover', nodeId });
  }
  for (const name of names) lost += await missed('closed', name);
  const name = `kill -9 of ${kills} leaders`;
  return [
    count(name, 'openings and closings lost', lost, 2 * kills),
    count(name, 'messages repeated', cluster.repeatedCount, cluster.messages.length),
  ];
}

async function inCluster(
  measure: (cluster: NotifyingCluster) => Promise<BenchResult[]>,
  env = {},
): Promise<BenchResult[]> {
  const cluster = await NotifyingCluster.start(env);
  try {
    return await measure(cluster);
  } finally {
    await cluster.stop();
  }
}

export async function notifications({
  trials,
  kills,
}: {
  readonly trials: number;
  readonly kills: number;
}): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    cluster: '3 coordinators, embedded bus; the agents of a zone share a process',
  };
  const results = [
    ...(await inCluster(async (cluster) => [...(await rollout(cluster)), ...(await crashes(cluster, trials))])),
    ...(await inCluster((cluster) => lostZone(cluster, 'SIGKILL'))),
    ...(await inCluster((cluster) => lostZone(cluster, 'SIGSTOP'))),
    ...(await inCluster((cluster) => leaderChanges(cluster, kills), HASTY)),
  ];
  return { bench: 'notifications', conditions, results };
}
