/** Notices when the heap or the file descriptors of this process near their limit. */
import { readdir, readFileSync, statSync } from 'node:fs';
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import type { NearLimit } from '@muster/contracts';
import { fieldsOf, safely } from '../hooks/guards.js';

/**
 * The heap warning starts at 70%, because from 80% on V8 ends a process that spends most of its time collecting
 * garbage.
 */
const HEAP_SHARE = { from: 0.7, until: 0.6 };
const FILES_SHARE = { from: 0.8, until: 0.7 };
const LIST_EVERY_MS = 5000;
const DESCRIPTORS = '/proc/self/fd';

/**
 * Returns the heap limit, preferring `--max-old-space-size`. V8's own figure includes the young generation, which holds
 * no leak and can be as large as a small old generation.
 */
export function heapLimitBytes(flags: string, ofV8Bytes: number): number {
  const megabytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return megabytes > 0 ? Math.min(ofV8Bytes, megabytes * 2 ** 20) : ofV8Bytes;
}

export const ownHeapLimitBytes = (): number =>
  heapLimitBytes([process.env['NODE_OPTIONS'], ...process.execArgv].join(' '), getHeapStatistics().heap_size_limit);

export class NearLimits {
  /** Sums the pauses of all garbage collections so far. */
  gcMs = 0;
  private readonly near = new Map<string, NearLimit>();
  private readonly collections: PerformanceObserver;
  private readonly filesMax = Number(
    /^Max open files +(\d+)/m.exec(safely(() => readFileSync('/proc/self/limits', 'utf8')) ?? '')?.[1],
  );
  private listedAtMs = -Infinity;

  /**
   * `onHeapNear` is called as soon as the heap nears its limit, because the process may die before its next heartbeat.
   */
  constructor(onHeapNear: () => void) {
    const limit = ownHeapLimitBytes();
    // The heap is measured only after a full collection, because V8 lets garbage fill the heap in between.
    this.collections = new PerformanceObserver((list) =>
      safely(() => {
        const entries = list.getEntries();
        for (const { duration } of entries) this.gcMs += duration;
        if (!entries.some(isFullCollection)) return;
        const wasNear = this.near.has('heap');
        this.note({ resource: 'heap', used: oldGenerationBytes(), limit });
        if (!wasNear && this.near.has('heap')) onHeapNear();
      }),
    );
    this.collections.observe({ entryTypes: ['gc'] });
  }

  take(nowMs: number): NearLimit[] {
    if (this.filesMax > 0) safely(() => this.countFiles(nowMs));
    return [...this.near.values()];
  }

  close(): void {
    this.collections.disconnect();
  }

  /**
   * Counts the open file descriptors. Since Linux 6.2 the folder's size is that count. On older kernels the folder must
   * be listed, which itself needs a descriptor.
   */
  private countFiles(nowMs: number): void {
    const note = (used: number): void => this.note({ resource: 'files', used, limit: this.filesMax });
    const { size } = statSync(DESCRIPTORS);
    if (size > 0) return note(size);
    if (nowMs - this.listedAtMs < LIST_EVERY_MS) return;
    this.listedAtMs = nowMs;
    readdir(DESCRIPTORS, (error, names) =>
      note(error === null ? names.length : error.code === 'EMFILE' ? this.filesMax : 0),
    );
  }

  private note(reading: NearLimit): void {
    const { resource, used, limit } = reading;
    const { from, until } = resource === 'heap' ? HEAP_SHARE : FILES_SHARE;
    if (used >= limit * (this.near.has(resource) ? until : from)) this.near.set(resource, reading);
    else this.near.delete(resource);
  }
}

const isFullCollection = (entry: PerformanceEntry): boolean =>
  fieldsOf(fieldsOf(entry).detail).kind === constants.NODE_PERFORMANCE_GC_MAJOR;

const oldGenerationBytes = (): number =>
  getHeapSpaceStatistics().reduce(
    (sum, space) => sum + (space.space_name.startsWith('new_') ? 0 : space.space_used_size),
    0,
  );
