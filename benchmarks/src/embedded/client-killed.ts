/**
 * What users of the client notice when one of three instances is killed under load, also while no coordinator or
 * gateway can tell them. Beside it: plain `fetch` to an instance from `pick()`, which is discovery without retries.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { connect, type Service } from '@muster/client';
import { TestCluster } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { rowsOf } from '../gateway/harmed.js';
import { type Answered, steadily } from '../gateway/load.js';
import type { BenchReport, BenchResult } from '../report.js';

export interface ClientKilledOptions {
  readonly rate: number;
  readonly seconds: number;
}
interface Case {
  readonly name: string;
  readonly ask: (service: Service) => Promise<Response>;
  readonly isClusterLost?: boolean;
}

const WARM_SECONDS = 3;
const CASES: readonly Case[] = [
  { name: 'client', ask: (service) => service.fetch('/') },
  { name: 'pick() and plain fetch', ask: async (service) => fetch((await service.pick()).url) },
  { name: 'client, cluster lost', ask: (service) => service.fetch('/'), isClusterLost: true },
];

export async function clientKilled(options: ClientKilledOptions): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    harm: `kill -9 of one of three instances, after ${options.seconds / 2} s`,
    load: `${options.rate} GETs a second for ${options.seconds} s, sent when due`,
  };
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  const results: BenchResult[] = [];
  try {
    for (const [at, one] of CASES.entries()) results.push(...(await run(cluster, `billing-${at}`, one, options)));
  } finally {
    await cluster.stop();
  }
  return { bench: 'client-killed', conditions, results };
}

async function run(
  cluster: TestCluster,
  service: string,
  one: Case,
  { rate, seconds }: ClientKilledOptions,
): Promise<BenchResult[]> {
  const join = (id: string) => cluster.join({ nodeId: `${service}-${id}`, service, intervalMs: 1000, linkSlot: null });
  const [victim] = await Promise.all([join('a'), join('b'), join('c')]);
  const muster = connect({ url: cluster.gatewayUrl, logger: false });
  const ask = (startedMs: number) => timed(() => one.ask(muster.service(service)), startedMs);
  try {
    await steadily(ask, Math.min(rate, 500), WARM_SECONDS);
    const { coordinator, gateway } = cluster.services;
    if (one.isClusterLost === true) await Promise.all([coordinator.stop('SIGKILL'), gateway.stop('SIGKILL')]);
    const answers = steadily(ask, rate, seconds);
    const harmAtMs = (seconds * 1000) / 2;
    await pause(harmAtMs);
    cluster.remove(victim);
    return rowsOf(one.name, await answers, harmAtMs);
  } finally {
    muster.close();
  }
}

async function timed(ask: () => Promise<Response>, startedMs: number): Promise<Answered> {
  const sentMs = performance.now();
  const fault = await ask()
    .then((answer) => answer.text().then(() => (answer.ok ? '' : `status ${answer.status}`)))
    .catch(String);
  return { atMs: sentMs - startedMs, waitedMs: performance.now() - sentMs, fault };
}
