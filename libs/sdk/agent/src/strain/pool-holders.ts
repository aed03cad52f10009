/**
 * Decides which jobs hold the threads of libuv's pool. Pure.
 *
 * An unfinished job may run or may only wait in the queue, behind the jobs of an addon that nobody sees. So the number
 * of jobs alone names nothing. The queue is served in order: a job that began before a probe, and outlasts it, runs.
 */
import type { PoolJobKind, ThreadPool } from '@muster/contracts';

export interface PoolJob {
  readonly kind: PoolJobKind;
  readonly operation?: string;
}

export type Holders = Pick<ThreadPool, 'filledBy' | 'operation'>;

export interface PoolEvidence {
  readonly size: number;
  /** The jobs that were unfinished when the probe began. Files and lookups are in the order of their start. */
  readonly earlier: readonly PoolJob[];
  /** Those of them that are still unfinished. */
  readonly remaining: readonly PoolJob[];
  /** Threads beside the main one have used the CPU since the probe began. */
  readonly isComputing: boolean;
}

/** libuv lets lookups take no more threads than this, and keeps further ones in a queue of their own. */
export const lookupThreadsMax = (size: number): number => Math.ceil(size / 2);

/** After a probe that had to wait. Lookups are left out, because their own queue lets them outlast it without running. */
export function findHoldersAfterWait(evidence: PoolEvidence): Holders | undefined {
  // A quick file operation may run beside the probe by chance. Those that hold a thread use no CPU.
  const running = evidence.remaining.filter(
    ({ kind }) => kind !== 'lookups' && !(kind === 'files' && evidence.isComputing),
  );
  return findCommonest(running, evidence.size / 2) ?? findCostlyCrypto(evidence);
}

/** While a probe still waits. If no thread computes, the oldest jobs that can block are those that run. */
export function findHoldersDuringWait(evidence: PoolEvidence): Holders | undefined {
  const { size, remaining, isComputing } = evidence;
  if (isComputing) return findCostlyCrypto(evidence);
  let lookups = 0;
  const oldest = remaining
    .filter(({ kind }) => kind === 'files' || (kind === 'lookups' && ++lookups <= lookupThreadsMax(size)))
    .slice(0, size);
  if (oldest.length < size) return undefined;
  return oldest.some(({ kind }) => kind === 'files') ? { filledBy: 'files' } : { filledBy: 'lookups' };
}

/** Only functions that are costly by design are observed, so one job for each thread is enough to fill the pool. */
function findCostlyCrypto({ size, earlier, isComputing }: PoolEvidence): Holders | undefined {
  const jobs = earlier.filter(({ kind }) => kind === 'crypto');
  return isComputing ? findCommonest(jobs, size) : undefined;
}

function findCommonest(jobs: readonly PoolJob[], countMin: number): Holders | undefined {
  const ofKind = largestGroup(jobs, ({ kind }) => kind);
  const [job] = largestGroup(ofKind, ({ operation }) => operation);
  if (job === undefined || ofKind.length < countMin) return undefined;
  return { filledBy: job.kind, ...(job.operation !== undefined && { operation: job.operation }) };
}

function largestGroup(jobs: readonly PoolJob[], keyOf: (job: PoolJob) => string | undefined): PoolJob[] {
  const groups = [...new Set(jobs.map(keyOf))].map((key) => jobs.filter((job) => keyOf(job) === key));
  return groups.sort((a, b) => b.length - a.length)[0] ?? [];
}
