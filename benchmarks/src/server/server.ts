/** What `muster server` costs from its package, and whether a flood at its gateway delays detection. */
import { readFileSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { scratchFolder } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { flood } from '../overload/flood.js';
import { cpuSecondsOf, memoryOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { InstalledServer, packCheckout } from './installed-server.js';

export interface ServerOptions {
  readonly only: readonly string[];
  readonly packages?: readonly string[];
  readonly starts: number;
  readonly minutes: number;
  readonly members: number;
  readonly kills: number;
}

/** The start includes these seconds after "ready", so that work which is merely put off still counts. */
const SETTLE_MS = 3000;
/** The brake on mass failures must not hold back the verdicts of one series of kills. */
const BYSTANDERS = 20;
const MIB = 2 ** 20;

export async function server(options: ServerOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const folder = scratchFolder('server-bench');
  const servers: InstalledServer[] = [];
  try {
    for (const [index, tarball] of (options.packages ?? [await packCheckout(folder)]).entries())
      servers.push(await InstalledServer.install(basename(tarball, '.tgz'), tarball, join(folder, String(index))));
    const results: BenchResult[] = [];
    if (options.only.includes('start')) results.push(...(await starts(servers, options)));
    if (options.only.includes('idle'))
      results.push(...(await Promise.all(servers.map((each) => idle(each, options)))).flat());
    if (options.only.includes('flood')) for (const each of servers) results.push(...(await detection(each, options)));
    return { bench: 'server', conditions: { ...conditions, 'load after': loadavg()[0]!.toFixed(2) }, results };
  } finally {
    for (const each of servers) await each.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function starts(servers: readonly InstalledServer[], options: ServerOptions): Promise<BenchResult[]> {
  const samples: { name: string; folder: string; cpuSeconds: number; seconds: number }[] = [];
  for (let round = 0; round < options.starts; round++)
    for (const each of servers)
      for (const folder of ['new', 'used']) {
        const startedMs = performance.now();
        const { pid } = await each.start(`start-${round}`);
        const seconds = (performance.now() - startedMs) / 1000;
        await pause(SETTLE_MS);
        const cpuSeconds = cpuSecondsOf(processTree(pid), { withEndedChildren: true });
        samples.push({ name: each.name, folder, cpuSeconds, seconds });
        await each.stop();
      }
  return [...Map.groupBy(samples, ({ name, folder }) => `${name}, ${folder} folder`)].flatMap(([name, own]) => [
    { case: name, metric: 'CPU to start', unit: 's', ...spread(own.map(({ cpuSeconds }) => cpuSeconds)) },
    { case: name, metric: 'until ready', unit: 's', ...spread(own.map(({ seconds }) => seconds)) },
  ]);
}

const partOf = (pid: number): string =>
  /(coordinator|gateway)\.js/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.[1] ?? 'parent';

async function idle(each: InstalledServer, { minutes, members }: ServerOptions): Promise<BenchResult[]> {
  const { pid } = await each.start('idle');
  await each.join('idle', members);
  const pids = processTree(pid);
  const sumOf = (field: keyof ReturnType<typeof memoryOf>, some = pids): number =>
    some.reduce((sum, part) => sum + memoryOf(part)[field], 0) / MIB;
  const cpuSecondsBefore = cpuSecondsOf(pids);
  for (let minute = 1; minute <= minutes; minute++) {
    await pause(60_000);
    const parts = pids.map((part) => `${partOf(part)} ${sumOf('pssBytes', [part]).toFixed(0)}`).join(', ');
    printLine(`${each.name}, minute ${minute}: PSS ${sumOf('pssBytes').toFixed(0)} MiB (${parts})`);
  }
  const row = (metric: string, unit: string, value: number): BenchResult => ({
    case: `${each.name}, ${members} members, after ${minutes} min`,
    metric,
    unit,
    n: 1,
    value,
  });
  const results = [
    row('PSS', 'MiB', sumOf('pssBytes')),
    ...pids.map((part) => row(`PSS of the ${partOf(part)}`, 'MiB', sumOf('pssBytes', [part]))),
    row('anonymous', 'MiB', sumOf('anonymousBytes')),
    row('RSS', 'MiB', sumOf('rssBytes')),
    row('share of a core', '%', (100 * (cpuSecondsOf(pids) - cpuSecondsBefore)) / (60 * minutes)),
  ];
  await each.stop();
  return results;
}

async function detection(each: InstalledServer, { kills }: ServerOptions): Promise<BenchResult[]> {
  await each.start('flood');
  await each.join('bystander', BYSTANDERS);
  const killAll = async (name: string): Promise<BenchResult> => {
    const seconds: number[] = [];
    for (let trial = 0; trial < kills; trial++) {
      const victim = await each.join(`${name}-${trial}`, 1);
      await pause(1000 + 1000 * Math.random());
      const killedMs = performance.now();
      victim.signal('SIGKILL');
      await each.untilIs(`${name}-${trial}-0`, 'DOWN');
      seconds.push((performance.now() - killedMs) / 1000);
    }
    return { case: `${each.name}, ${name}`, metric: '`kill -9` to DOWN', unit: 's', ...spread(seconds) };
  };
  const quiet = await killAll('quiet');
  const endFlood = await flood(each.gatewayUrl, each.tokenOf('viewer'));
  const flooded = await killAll('flooded');
  const { sent } = await endFlood();
  await each.stop();
  return [quiet, flooded, { case: flooded.case, metric: 'requests at the gateway', unit: '1/s', n: 1, value: sent }];
}
