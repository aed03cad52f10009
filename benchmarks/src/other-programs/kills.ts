/** From `kill -9` of a program until a blocking query no longer lists it. Each trial has a service of its own. */
import { setTimeout as pause } from 'node:timers/promises';
import { Service } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { processTree } from '../processes.js';
import { printProgress } from '../progress.js';
import { type BenchResult, spread } from '../report.js';
import type { Registry } from './registry.js';

const SERVER = `require('node:http').createServer((_, answer) => answer.end()).listen(+process.argv[1], '127.0.0.1')`;
const serverAt = (port: number): string[] => ['--eval', SERVER, String(port)];

/** `muster`: the program of the command line. */
export async function startWrapped(muster: string, coordinators: readonly string[], name: string): Promise<Service> {
  const port = await freePort();
  const args = [muster, 'run', '--service', name, '--port', String(port), '--check', '/health'];
  const env = { MUSTER_CLUSTER_COORDINATORS: coordinators.join() };
  return Service.start(name, [...args, '--', process.execPath, ...serverAt(port)], env);
}

/** Seconds, for each registry. */
async function timedKill(
  name: string,
  pidOf: () => number | undefined,
  registries: readonly Registry[],
): Promise<number[]> {
  await Promise.all(registries.map((registry) => registry.untilPassing(name, 1)));
  const gone = Promise.all(registries.map((registry) => registry.untilPassing(name, 0)));
  // The kill falls anywhere between two checks, and the queries are waiting by then.
  await pause(500 + Math.random() * 1000);
  const pid = pidOf();
  if (pid === undefined) throw new Error(`the program of ${name} does not run`);
  const killedMs = performance.now();
  process.kill(pid, 'SIGKILL');
  const goneMs = await gone;
  if (goneMs.some((atMs) => atMs < killedMs)) throw new Error(`${name} was taken out while it ran`);
  printProgress(`other-programs: ${name} is out`);
  return goneMs.map((atMs) => (atMs - killedMs) / 1000);
}

const OUT = { metric: 'kill -9 to out', unit: 's' };

export async function wrappedKills(
  gateway: Registry,
  start: (name: string) => Promise<Service>,
  trials: number,
): Promise<BenchResult> {
  const wrappers: Service[] = [];
  const samples: number[] = [];
  try {
    for (let trial = 0; trial < trials; trial++) wrappers.push(await start(`wrapped-${trial}`));
    for (const { name } of wrappers) await gateway.untilPassing(name, 1);
    for (const { name, pid } of wrappers)
      samples.push(...(await timedKill(name, () => processTree(pid)[1], [gateway])));
    return { case: 'wrapped by muster run', ...OUT, ...spread(samples) };
  } finally {
    await Promise.all(wrappers.map((wrapper) => wrapper.stop()));
  }
}

/** Each program is registered with all registries, so that they see the same kill. */
export async function checkedKills(registries: readonly Registry[], trials: number): Promise<BenchResult[]> {
  const programs: { readonly server: Service; readonly port: number }[] = [];
  const samples: number[][] = [];
  try {
    for (let trial = 0; trial < trials; trial++) {
      const [name, port] = [`checked-${trial}`, await freePort()];
      programs.push({ server: Service.start(name, serverAt(port), {}), port });
      for (const registry of registries) await registry.register(name, port, 1);
    }
    for (const { server, port } of programs) {
      samples.push(await timedKill(server.name, () => server.pid, registries));
      for (const registry of registries) await registry.deregister(server.name, port);
    }
    return registries.map(({ peer }, at) => ({
      case: 'checked every second',
      ...OUT,
      ...spread(samples.map((seconds) => seconds[at]!)),
      ...(peer !== undefined && { peer }),
    }));
  } finally {
    await Promise.all(programs.map(({ server }) => server.kill()));
  }
}
