/** Leases: the time from a crash to a new holder, pauses, changes of the leader, and cost. Consul, etcd, Redlock and PostgreSQL beside. */
import { loadavg } from 'node:os';
import { CoordinatorGroup } from '@muster/test-cluster';
import { findServer } from '@muster/test-servers';
import { machineConditions, packageVersion } from '../conditions.js';
import { etcdVersion } from '../detection/etcd.js';
import { startConsul } from '../other-programs/registry.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { leaderChanges, leaseCost, TTL_MS } from './crowd.js';
import { EtcdProcesses } from './etcd-processes.js';
import { afterKill, keptThroughStop, STOP_MS } from './harms.js';
import type { Variant } from './systems.js';

export interface LeasesOptions {
  readonly only: readonly string[];
  readonly trials: number;
  readonly changes: number;
  readonly kills: number;
  readonly serve: number;
  readonly crowd: number;
  readonly loops: number;
  readonly leases: number;
  readonly holders: readonly number[];
  readonly seconds: number;
}

type Conditions = Record<string, string | number>;
type Stop = () => Promise<unknown>;

export async function leases(options: LeasesOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const results: BenchResult[] = [];
  const parts: Record<string, (group: CoordinatorGroup) => Promise<BenchResult[]>> = {
    cost: (group) => leaseCost(group, options),
    holders: (group) => harmedHolders(group, options.trials, conditions),
    leaders: (group) => leaderChanges(group, options),
  };
  for (const [name, run] of Object.entries(parts)) {
    if (options.only.length > 0 && !options.only.includes(name)) continue;
    const group = await CoordinatorGroup.start({ count: 3, isApart: false });
    try {
      results.push(...(await run(group)));
    } finally {
      await group.stop();
    }
    conditions[`load after ${name}`] = loadavg()[0]!.toFixed(2);
  }
  return { bench: 'leases', conditions, results };
}

async function harmedHolders(group: CoordinatorGroup, trials: number, conditions: Conditions): Promise<BenchResult[]> {
  const muster = { system: 'muster', urls: group.urls, ttlMs: TTL_MS, renewMs: TTL_MS / 3 } as const;
  const ours: Variant[] = [
    { ...muster, label: 'Muster, with a witness', isPrompt: true },
    { ...muster, label: 'Muster, fenced, no witness', isPrompt: true, hasNoWitness: true, fenced: true },
    { ...muster, label: 'Muster, no witness', hasNoWitness: true },
  ];
  const stops: Stop[] = [];
  try {
    const variants = [...ours, ...(await startPeers(stops, conditions))];
    printLine('leases: holders are killed');
    const seconds = new Map<Variant, number[]>();
    const measure = async (variant: Variant): Promise<unknown> =>
      seconds.set(variant, await afterKill(variant, trials));
    // These run alone and first, because the deaths of many members make the brake hold back a verdict.
    for (const variant of variants.filter(({ isPrompt }) => isPrompt)) await measure(variant);
    await Promise.all(variants.filter((variant) => !seconds.has(variant)).map(measure));
    printLine('leases: holders are stopped');
    const kept = await Promise.all(variants.map((variant) => keptThroughStop(variant, trials)));
    return variants.flatMap((variant, at) => {
      const { label, peer } = variant;
      const row = { case: label, ...(peer !== undefined && { peer }) };
      return [
        { ...row, metric: 'kill -9 to a new holder', unit: 's', ...spread(seconds.get(variant)!) },
        { ...row, metric: `kept through a stop of ${STOP_MS / 1000} s`, unit: 'leases', n: trials, value: kept[at]! },
      ];
    });
  } finally {
    await Promise.all(stops.map((stop) => stop()));
  }
}

async function startPeers(stops: Stop[], conditions: Conditions): Promise<Variant[]> {
  const variants: Variant[] = [];
  const add = (base: Pick<Variant, 'system' | 'urls'> & { peer: string }, ttlS: number, more = {}): void => {
    const [ttlMs, renewals] = [ttlS * 1000, base.system === 'consul' ? 2 : 3];
    variants.push({ ...base, label: `${base.system}, TTL ${ttlS} s`, ttlMs, renewMs: ttlMs / renewals, ...more });
  };
  const consul = await startConsul();
  conditions['consul'] = consul === null ? 'not on the PATH' : 'one agent in development mode';
  if (consul !== null) {
    stops.push(() => consul.agent.kill());
    const base = { system: 'consul', urls: [consul.registry.url], peer: consul.registry.peer ?? '' } as const;
    add(base, 15);
    add(base, 10, { lockDelay: '0s', label: 'consul, TTL 10 s, no lock delay' });
  }
  const version = etcdVersion();
  conditions['etcd'] = version === null ? 'not on the PATH' : 'three members';
  if (version !== null) {
    const etcd = await EtcdProcesses.start();
    stops.push(() => etcd.stop());
    const urls = [await etcd.leaderUrl()];
    for (const ttlS of [10, 2]) add({ system: 'etcd', urls, peer: `etcd ${version}` }, ttlS);
  }
  const redis = await findServer('redis', { env: process.env });
  conditions['redlock'] = redis.found ? 'one Redis' : `no Redis: ${redis.reasons.join('; ')}`;
  if (redis.found) {
    stops.push(() => redis.stop());
    const peer = `redlock ${packageVersion('redlock')}`;
    for (const ttlS of [30, 1]) add({ system: 'redlock', urls: [redis.url], peer }, ttlS);
  }
  const postgres = await findServer('postgres', { env: process.env });
  conditions['postgres'] = postgres.found ? 'one server' : `no PostgreSQL: ${postgres.reasons.join('; ')}`;
  if (postgres.found) {
    stops.push(() => postgres.stop());
    const names = { label: 'PostgreSQL, advisory lock', peer: 'PostgreSQL' };
    variants.push({ system: 'postgres', ...names, urls: [postgres.url], ttlMs: 0, renewMs: 0, isPrompt: true });
  }
  return variants;
}
