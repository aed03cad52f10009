/** CPU time and wake-ups of a local cluster that nobody uses, by process and thread. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Service } from '@muster/test-cluster';
import { machineConditions } from './conditions.js';
import { LocalCluster } from './local-cluster.js';
import { processTree, threadsOf, type ThreadUse } from './processes.js';
import { tell } from './progress.js';
import type { BenchReport, BenchResult } from './report.js';

export interface RestOptions {
  readonly seconds: number;
  /** Seconds between "all HEALTHY" and the measurement, in which V8 still compiles and collects. */
  readonly settle: number;
  readonly threads: boolean;
  /** Whether the producers generate sample logs, as they do by default. */
  readonly logs: boolean;
}

const MEMBERS_MIN = 7;
const SKELETON = { program: join(import.meta.dirname, 'rest-skeleton.js'), processes: 8 };

export async function rest({ seconds, settle, threads, logs }: RestOptions): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    seconds,
    'seconds to settle': settle,
    'sample logs': logs ? 'on' : 'off',
  };
  const cluster = LocalCluster.start({ portOffset: 22_000, arguments: logs ? [] : ['--rate', '0'] });
  const bare = Array.from({ length: SKELETON.processes }, (_, place) =>
    Service.start('skeleton', [SKELETON.program, String(place)], {}),
  );
  try {
    await cluster.allHealthy(MEMBERS_MIN);
    const names = new Map((await cluster.processes()).map(({ pid, name }) => [pid, name]));
    tell(`rest: all HEALTHY; measuring for ${seconds} s after ${settle} s`);
    await sleep(settle * 1000);
    const pids = processTree(cluster.pid);
    const ended = bare.find(({ isRunning }) => !isRunning);
    if (ended !== undefined) throw new Error(`the skeleton has ended: ${ended.output}`);
    const useOf = (some: readonly number[]) => Promise.all(some.map((pid) => useDuring(pid, seconds)));
    const [used, beside] = await Promise.all([useOf(pids), useOf(bare.map(({ pid }) => pid))]);
    const parts = used.flatMap((use, at) => {
      const name = names.get(pids[at]!) ?? 'muster up';
      const kinds = threads ? [...Map.groupBy(use, (thread) => thread.name)] : [];
      return [rowsOf(name, use, seconds), ...kinds.map(([kind, some]) => rowsOf(`  ${kind}`, some, seconds))];
    });
    const [whole, peer] = [
      rowsOf('whole cluster', used.flat(), seconds),
      rowsOf('skeleton: timers and messages alone', beside.flat(), seconds),
    ];
    const ratios = whole.map((row, at) => ({
      ...row,
      case: 'whole cluster / skeleton',
      unit: 'ratio',
      value: row.value! / peer[at]!.value!,
    }));
    const all = [...parts, whole, peer, ratios];
    return { bench: 'rest', conditions, results: [0, 1].flatMap((metric) => all.map((rows) => rows[metric]!)) };
  } finally {
    await Promise.all([cluster.stop(), ...bare.map((one) => one.stop('SIGKILL'))]);
  }
}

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
