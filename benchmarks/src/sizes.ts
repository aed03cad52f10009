/** CPU and memory of one coordinator and one gateway, by the number of members. The members are simulated. */
import { TestCluster, until } from '@muster/test-cluster';
import { machineConditions } from './conditions.js';
import { Beats, watched } from './gateway/watchers.js';
import type { BenchReport, BenchResult } from './report.js';

export interface SizesOptions {
  readonly members: readonly number[];
  readonly seconds: number;
}

export async function sizes({ members, seconds }: SizesOptions): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    seconds,
    heartbeats: 'one a second, batched over HTTP, no direct lanes',
  };
  const results: BenchResult[] = [];
  for (const count of members) results.push(...(await costOf(count, seconds)));
  return { bench: 'sizes', conditions, results };
}

async function costOf(members: number, seconds: number): Promise<BenchResult[]> {
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  const beats = new Beats(cluster.coordinatorUrl, members);
  const beating = setInterval(() => void beats.send(), 1000);
  try {
    cluster.verdicts.stop();
    await until('all members are HEALTHY', 60_000, async () => {
      const status = (await (await fetch(`${cluster.gatewayUrl}/cluster/status`)).json()) as { healthyNodes: number };
      return status.healthyNodes >= members ? true : undefined;
    });
    const rows = (['coordinator', 'gateway'] as const).map(async (service) => {
      const { core, mebibytes } = await watched(cluster.services[service].pid, seconds);
      const title = `${service}, ${members} members`;
      return [
        { case: title, metric: 'of one core', unit: '%', n: seconds, value: core },
        { case: title, metric: 'memory', unit: 'MiB', n: 1, value: mebibytes },
      ];
    });
    return (await Promise.all(rows)).flat();
  } finally {
    clearInterval(beating);
    await cluster.stop();
  }
}
