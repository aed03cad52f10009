/** What checks cost those who run them: CPU time with many checked members, less that without any. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { cpuSecondsOf } from '../processes.js';
import { printProgress } from '../progress.js';
import type { BenchResult } from '../report.js';
import type { Registry } from './registry.js';

/** Muster's default. Consul has none. Seconds. */
export const INTERVAL_S = 5;
const SERVICES = 10;
/** After the last member passes, until its checks have spread over their interval. Milliseconds. */
const SETTLE_MS = 2 * INTERVAL_S * 1000;

export interface Checker {
  readonly name: string;
  readonly pid: number;
  readonly peer?: string;
}

/** Cores that each of them uses. */
export async function coresOf(checkers: readonly Checker[], seconds: number): Promise<number[]> {
  const [before, beganMs] = [checkers.map(({ pid }) => cpuSecondsOf([pid])), performance.now()];
  await pause(seconds * 1000);
  const tookS = (performance.now() - beganMs) / 1000;
  return checkers.map(({ pid }, at) => (cpuSecondsOf([pid]) - before[at]!) / tookS);
}

export async function checkCost(
  registries: readonly Registry[],
  checkers: readonly Checker[],
  { members, seconds, idle }: { readonly members: number; readonly seconds: number; readonly idle: readonly number[] },
): Promise<BenchResult[]> {
  const servers: Server[] = [];
  const arrived = { ours: 0, peer: 0 };
  const names = Array.from({ length: SERVICES }, (_, at) => `many-${at}`);
  const fill = async (name: string, count: number): Promise<void> => {
    for (let made = 0; made < count; made++) {
      const server = createServer(({ headers }, answer) => {
        arrived[headers['user-agent'] === 'muster-check' ? 'ours' : 'peer'] += 1;
        answer.end();
      });
      servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const { port } = server.address() as AddressInfo;
      await Promise.all(registries.map((registry) => registry.register(name, port, INTERVAL_S)));
      printProgress(`other-programs: ${servers.length} of ${members} members`);
    }
  };
  try {
    const countOf = (at: number): number => Math.floor((members + at) / SERVICES);
    await Promise.all(names.map((name, at) => fill(name, countOf(at))));
    for (const registry of registries)
      for (const [at, name] of names.entries()) await registry.untilPassing(name, countOf(at));
    await pause(SETTLE_MS);
    [arrived.ours, arrived.peer] = [0, 0];
    const busy = await coresOf(checkers, seconds);
    return checkers.flatMap(({ name, peer }, at) => {
      const row = { case: `${name}, ${members} members`, n: 1, ...(peer !== undefined && { peer }) };
      const alike = checkers.filter((other) => other.peer === peer).length;
      const checks = arrived[peer === undefined ? 'ours' : 'peer'] / alike / seconds;
      return [
        { ...row, metric: 'CPU above idle', unit: 'cores', value: busy[at]! - idle[at]! },
        { ...row, metric: 'CPU when idle', unit: 'cores', value: idle[at]! },
        { ...row, metric: 'checks, mean of its kind', unit: '1/s', value: checks },
      ];
    });
  } finally {
    for (const server of servers) server.close().closeAllConnections();
  }
}
