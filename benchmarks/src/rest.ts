/** CPU time and wake-ups of a local cluster that nobody uses, by process and thread. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { scratchFolder, Service } from '@muster/test-cluster';
import { machineConditions } from './conditions.js';
import { built } from './intake.js';
import { LocalCluster } from './local-cluster.js';
import { memoryOf, processTree, threadsOf, type ThreadUse } from './processes.js';
import { printLine } from './progress.js';
import type { BenchReport, BenchResult } from './report.js';
import type { SkeletonSetup } from './rest-skeleton.js';
import { memoryRows } from './start.js';

export interface RestOptions {
  readonly seconds: number;
  /** Seconds between "all HEALTHY" and the measurement, in which V8 still compiles and collects. */
  readonly settle: number;
  readonly threads: boolean;
  /** Whether the producers generate sample logs, as they do by default. */
  readonly logs: boolean;
  /** A past release to run at the same time. */
  readonly release?: string;
}

const MEMBERS_MIN = 7;
const SKELETON = { program: join(import.meta.dirname, 'rest-skeleton.js'), processes: 8 };

export async function rest({ seconds, settle, threads, logs, release }: RestOptions): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    seconds,
    'seconds to settle': settle,
    'sample logs': logs ? 'on' : 'off',
  };
  const args = logs ? [] : ['--rate', '0'];
  const program = release === undefined ? undefined : join(built(release), 'tools', 'run.cjs');
  const cluster = LocalCluster.start({ portOffset: 22_000, arguments: args });
  const past = program === undefined ? null : LocalCluster.start({ portOffset: 21_000, arguments: args, program });
  const folder = scratchFolder('skeleton');
  const bare = Array.from({ length: SKELETON.processes }, (_, place) =>
    Service.start('skeleton', [SKELETON.program, JSON.stringify({ place, folder, logs } satisfies SkeletonSetup)], {}),
  );
  try {
    await cluster.allHealthy(MEMBERS_MIN);
    await past?.allHealthy(MEMBERS_MIN);
    const names = new Map((await cluster.processes()).map(({ pid, name }) => [pid, name]));
    printLine(`rest: all HEALTHY; measuring for ${seconds} s after ${settle} s`);
    await sleep(settle * 1000);
    const pids = processTree(cluster.pid);
    const ended = bare.find(({ isRunning }) => !isRunning);
    if (ended !== undefined) throw new Error(`the skeleton has ended: ${ended.output}`);
    const useOf = (some: readonly number[]) => Promise.all(some.map((pid) => useDuring(pid, seconds)));
    const pastPids = past === null ? [] : processTree(past.pid);
    const [used, beside, before] = await Promise.all([useOf(pids), useOf(bare.map(({ pid }) => pid)), useOf(pastPids)]);
    const parts = used.flatMap((use, at) => {
      const name = names.get(pids[at]!) ?? 'muster up';
      const kinds = threads ? [...Map.groupBy(use, (thread) => thread.name)] : [];
      return [rowsOf(name, use, seconds), ...kinds.map(([kind, some]) => rowsOf(`  ${kind}`, some, seconds))];
    });
    const whole = rowsOf('whole cluster', used.flat(), seconds);
    const peers = [
      rowsOf('skeleton', beside.flat(), seconds),
      ...(release === undefined ? [] : [rowsOf(release, before.flat(), seconds)]),
    ];
    const all = [...parts, whole, ...peers, ...peers.map((peer) => ratiosOf(whole, peer))];
    const results = [
      ...[0, 1].flatMap((metric) => all.map((rows) => rows[metric]!)),
      ...memoryRows('whole cluster', [pids.map(memoryOf)]),
      ...(release === undefined ? [] : memoryRows(release, [pastPids.map(memoryOf)])),
    ];
    return { bench: 'rest', conditions, results };
  } finally {
    await Promise.all([cluster.stop(), past?.stop(), ...bare.map((one) => one.stop('SIGKILL'))]);
    rmSync(folder, { recursive: true, force: true });
  }
}

const ratiosOf = (whole: readonly BenchResult[], peer: readonly BenchResult[]): BenchResult[] =>
  peer.map((row, at) => ({
    ...row,
    case: `whole cluster / ${row.case}`,
    unit: 'ratio',
    value: whole[at]!.value! / row.value!,
  }));

/** The threads that ran during the next `seconds`. */
async function useDuring(pid: number, seconds: number): Promise<ThreadUse[]> {
  const before = new Map(threadsOf(pid).map((thread) => [thread.id, thread]));
  await sleep(seconds * 1000);
  return threadsOf(pid)
    .map((thread) => ({
      ...thread,
      cpuSeconds: thread.cpuSeconds - (before.get(thread.id)?.cpuSeconds ?? 0),
      wakeUps: thread.wakeUps - (before.get(thread.id)?.wakeUps ?? 0),
    }))
    .filter((thread) => thread.cpuSeconds > 0);
}

function rowsOf(name: string, threads: readonly ThreadUse[], seconds: number): BenchResult[] {
  const rate = (field: 'cpuSeconds' | 'wakeUps'): number =>
    threads.reduce((sum, thread) => sum + thread[field], 0) / seconds;
  return [
    { case: name, metric: 'of one core', unit: '%', n: seconds, value: 100 * rate('cpuSeconds') },
    { case: name, metric: 'wake-ups', unit: '1/s', n: seconds, value: rate('wakeUps') },
  ];
}
