/** Programs without an agent: how soon their end is known, and what watching them costs. Consul runs beside. */
import { rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { ROOT, scratchFolder, Service } from '@muster/test-cluster';
import { packagedIn } from './packaged.js';
import { machineConditions } from '../conditions.js';
import { LocalCluster } from '../local-cluster.js';
import { memoryOf } from '../processes.js';
import type { BenchReport, BenchResult } from '../report.js';
import { checkCost, type Checker, coresOf, INTERVAL_S } from './cost.js';
import { checkedKills, startWrapped, wrappedKills } from './kills.js';
import { type Consul, Registry, startConsul } from './registry.js';

export interface OtherProgramsOptions {
  readonly trials: number;
  readonly members: number;
  readonly seconds: number;
}

const CLUSTER_MEMBERS = 7;

export async function otherPrograms({ trials, members, seconds }: OtherProgramsOptions): Promise<BenchReport> {
  const folder = scratchFolder('other-programs');
  const muster = await packagedIn(folder);
  const cluster = LocalCluster.start({ portOffset: 23_000, arguments: ['--rate', '0'] });
  const small: Service[] = [];
  let consul: Consul | null = null;
  try {
    consul = await startConsul();
    await cluster.allHealthy(CLUSTER_MEMBERS);
    const conditions: Record<string, string | number> = {
      ...machineConditions(),
      checks: `HTTP on loopback; every ${INTERVAL_S} s while CPU time is measured`,
      consul: consul === null ? 'not installed (put `consul` on the PATH)' : 'one agent in development mode',
    };
    const gateway = new Registry(cluster.gatewayUrl);
    const registries = consul === null ? [gateway] : [gateway, consul.registry];
    const coordinators = (await cluster.processes()).filter(({ role }) => role === 'coordinator');
    const urls = coordinators.flatMap(({ httpUrl }) => httpUrl ?? []);
    const checkers: Checker[] = [...coordinators];
    if (consul !== null) checkers.push({ name: 'agent', pid: consul.agent.pid, peer: consul.registry.peer ?? '' });

    small.push(
      await startWrapped(muster, urls, 'packaged'),
      await startWrapped(join(ROOT, 'apps', 'cli', 'bin', 'muster.mjs'), urls, 'unbundled'),
    );
    for (const { name } of small) await gateway.untilPassing(name, 1);
    const empty = Service.start('empty', ['--eval', 'setInterval(() => {}, 1000)'], {});
    small.push(empty);
    const results = [
      await wrappedKills(gateway, (name) => startWrapped(muster, urls, name), trials),
      ...(await checkedKills(registries, trials)),
    ];
    conditions['load after the kills'] = loadavg()[0]!.toFixed(2);
    const idle = await coresOf(checkers, seconds);
    for (const one of small)
      results.push(...memoryRows(one === empty ? 'Node, empty program' : `muster run, ${one.name}`, one.pid));
    results.push(...(await checkCost(registries, checkers, { members, seconds, idle })));
    conditions['load at the end'] = loadavg()[0]!.toFixed(2);
    return { bench: 'other-programs', conditions, results };
  } finally {
    await Promise.all(small.map((one) => one.stop()));
    await Promise.all([cluster.stop(), consul?.agent.kill()]);
    rmSync(folder, { recursive: true, force: true });
  }
}

function memoryRows(name: string, pid: number): BenchResult[] {
  const { rssBytes, pssBytes, anonymousBytes } = memoryOf(pid);
  return Object.entries({ RSS: rssBytes, PSS: pssBytes, anonymous: anonymousBytes }).map(([metric, bytes]) => ({
    case: name,
    metric,
    unit: 'MB',
    n: 1,
    value: bytes / 1e6,
  }));
}
