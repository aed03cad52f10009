/** What the main thread has used for its work: the facts that tell its own code from its collector and its host. */
import { readFileSync } from 'node:fs';
import type { Usage } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { busyMsAt } from '../runtime/stalls.js';

const EVERY_MS = 5000;

export class UsageMeter {
  private takenAtMs = -Infinity;
  private count = 0;

  /** Nothing between two turns, and nothing while the process is idle. */
  take(nowMs: number, work: { totals(): Pick<Usage, 'n' | 'ms' | 'busyMs'> }, gcMs: number): Usage | undefined {
    if (nowMs - this.takenAtMs < EVERY_MS) return undefined;
    const totals = work.totals();
    if (totals.n === this.count) return undefined;
    [this.takenAtMs, this.count] = [nowMs, totals.n];
    return { upMs: Math.round(nowMs), ...totals, ...(scheduledTimes() ?? processTimes()), gcMs: Math.round(gcMs) };
  }
}

/** The CPU time of all threads but this one. Outside Linux, the busy time of its event loop stands in for its own. */
export function otherThreadsCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000 - (scheduledTimes()?.cpuMs ?? busyMsAt(performance.now()));
}

/** Linux gives the nanoseconds on a CPU and in a run queue. */
function scheduledTimes(): Pick<Usage, 'cpuMs' | 'runQueueMs'> | undefined {
  const text = safely(() => readFileSync('/proc/thread-self/schedstat', 'latin1')) ?? '';
  const [cpuMs = 0, runQueueMs = 0] = text.split(' ').map((ns) => Math.round(Number(ns) / 1e6) || 0);
  return cpuMs > 0 ? { cpuMs, runQueueMs } : undefined;
}

/** Elsewhere the CPU time of all threads stands in. */
function processTimes(): Pick<Usage, 'cpuMs' | 'runQueueMs'> {
  const { user, system } = process.cpuUsage();
  return { cpuMs: Math.round((user + system) / 1000), runQueueMs: 0 };
}
