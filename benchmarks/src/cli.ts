/** How long a command of `muster` takes from the start of its process to its exit. The cases take turns. */
import { execFile } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT, scratchFolder } from '@muster/test-cluster';
import { machineConditions } from './conditions.js';
import { LocalCluster } from './local-cluster.js';
import { type BenchReport, spread } from './report.js';

const MEMBERS = 7;
const COMMANDS = [
  ['--help'],
  ['init', '-'],
  ['__complete', 'muster dr'],
  ['status'],
  ['members'],
  ['why', 'producer-1'],
  ['events'],
  ['raft', 'status'],
];

const run = promisify(execFile);

/** Lays the command out as the package `muster-cluster` does. */
export async function packagedIn(folder: string): Promise<string> {
  await run(process.execPath, [join(ROOT, 'tools', 'bundle', 'services.mjs'), join(folder, 'services')]);
  for (const part of ['bin', 'package.json'])
    cpSync(join(ROOT, 'apps', 'cli', part), join(folder, part), { recursive: true });
  return join(folder, 'bin', 'muster.mjs');
}

export async function cli({ runs }: { readonly runs: number }): Promise<BenchReport> {
  const folder = scratchFolder('cli');
  const muster = await packagedIn(folder);
  const cases = [
    { name: 'Node, empty program', args: ['--input-type=module', '--eval', ''] },
    ...COMMANDS.map((args) => ({ name: `muster ${args.join(' ')}`, args: [muster, ...args] })),
    { name: 'muster status, not bundled', args: [join(ROOT, 'apps', 'cli', 'bin', 'muster.mjs'), 'status'] },
  ].map((one) => ({ ...one, samplesMs: [] as number[] }));
  const cluster = LocalCluster.start({ portOffset: 21_000 });
  try {
    await cluster.allHealthy(MEMBERS);
    const conditions = { ...machineConditions(), state: 'a new process each time, files in the page cache' };
    const env = { MUSTER_URL: cluster.coordinatorUrl };
    for (let round = 0; round < runs; round++)
      for (const { args, samplesMs } of cases) {
        const startedMs = performance.now();
        await run(process.execPath, args, { env }).catch(unlessUnhealthy);
        samplesMs.push(performance.now() - startedMs);
      }
    const results = cases.map(({ name, samplesMs }) => ({
      case: name,
      metric: 'start to exit',
      unit: 'ms',
      ...spread(samplesMs),
    }));
    return { bench: 'cli', conditions, results };
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Exit code 4 is a complete answer: on a busy machine a member may be DEGRADED. */
function unlessUnhealthy(error: unknown): void {
  if ((error as { readonly code?: unknown }).code !== 4) throw error;
}
