/** Measures what one use of a feature costs the processes that take part in it. */
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { programOf } from '@muster/test-cluster';
import { launch } from '@muster/testing';
import { cpuSecondsOf, memoryOf, processTree, threadsOf } from '../processes.js';
import { printProgress } from '../progress.js';
import { spread } from '../report.js';
import type { Cost } from './ranking.js';

export interface Use {
  /** The median of so many runs counts, after one that warms up. With 1, nothing warms up. Default: 3. */
  readonly runs?: number;
  /** One run uses the feature so often. Default: 1. */
  readonly count?: number;
}

/** Leaves out a process that has ended since it was listed, as those of PostgreSQL do. */
function sumOver(pids: readonly number[], read: (pid: number) => number): number {
  return pids.reduce((sum, pid) => {
    try {
      return sum + read(pid);
    } catch (error) {
      if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return sum;
      throw error;
    }
  }, 0);
}

const readOwnCpuMs = (pid: number): number =>
  1000 * threadsOf(pid).reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);

/** A process that has ended cannot be asked, so its parent tells its time. */
const readEndedCpuMs = (parentPid: number): number =>
  1000 * (cpuSecondsOf([parentPid], { withEndedChildren: true }) - cpuSecondsOf([parentPid]));

/** Counts these processes with their descendants, and the commands that `work` runs. `work` may return a remark. */
export async function measure(
  rootPids: readonly number[],
  work: () => Promise<string | void>,
  { runs = 3, count = 1 }: Use = {},
): Promise<Cost> {
  const listPids = (): number[] => [...new Set(rootPids.flatMap(processTree))];
  const readCpuMs = (): number =>
    sumOver(listPids(), readOwnCpuMs) + sumOver([process.pid, ...rootPids], readEndedCpuMs);
  const samples: Omit<Cost, 'memoryBytes'>[] = [];
  if (runs > 1) await work();
  while (samples.length < runs) {
    printProgress(`wide: run ${samples.length + 1} of ${runs}`);
    const [fromCpuMs, fromMs] = [readCpuMs(), performance.now()];
    const remark = (await work()) ?? undefined;
    samples.push({ wallMs: (performance.now() - fromMs) / count, cpuMs: (readCpuMs() - fromCpuMs) / count, remark });
  }
  return {
    cpuMs: spread(samples.map(({ cpuMs }) => cpuMs)).p50,
    wallMs: spread(samples.map(({ wallMs }) => wallMs)).p50,
    memoryBytes: sumOver(listPids(), (pid) => memoryOf(pid).pssBytes),
    remark: samples.at(-1)?.remark,
  };
}

/** Reads the whole answer, and returns a remark if it is no success. */
export async function get(url: string): Promise<string | undefined> {
  const response = await fetch(url);
  await response.arrayBuffer();
  return response.ok ? undefined : `answered ${response.status}`;
}

/** The exit code 4 means that the command has worked, and has found a problem. */
const GOOD_CODES = [0, 4];

/** Runs `muster`, and returns how much it has printed, or why it has failed. */
export async function runMuster(args: readonly string[]): Promise<string> {
  const child = launch(process.execPath, [programOf('cli'), ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  const [printed, complaint, [code]] = await Promise.all([
    text(child.stdout!),
    text(child.stderr!),
    once(child, 'close'),
  ]);
  return GOOD_CODES.includes(code)
    ? `${printed.split('\n').length - 1} lines`
    : `failed: ${complaint.slice(0, 60).trim()}`;
}
