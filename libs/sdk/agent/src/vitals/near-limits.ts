/** Notices when the heap or the file descriptors of this process near their limit. */
import { readFileSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import type { NearLimit } from '@muster/contracts';
import { fieldsOf, safely } from '../hooks/guards.js';

/** From 80% of the heap limit on, V8 ends a process whose collections take most of its time. The warning must come first. */
const HEAP_SHARE = { from: 0.7, until: 0.6 };
const FILES_SHARE = { from: 0.8, until: 0.7 };
const LIST_EVERY_MS = 5000;
const DESCRIPTORS = '/proc/self/fd';

/** V8's own figure includes the young generation, which can be as large as a small old one and holds no leak. */
export function heapLimitBytes(flags: string, ofV8Bytes: number): number {
  const megabytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return megabytes > 0 ? Math.min(ofV8Bytes, megabytes * 2 ** 20) : ofV8Bytes;
}

export const ownHeapLimitBytes = (): number =>
  heapLimitBytes([process.env['NODE_OPTIONS'], ...process.execArgv].join(' '), getHeapStatistics().heap_size_limit);

export class NearLimits {
  /** The pauses of all collections so far. */
  gcMs = 0;
  private readonly near = new Map<string, NearLimit>();
  private readonly collections: PerformanceObserver;
  private readonly filesMax = Number(
    /^Max open files +(\d+)/m.exec(safely(() => readFileSync('/proc/self/limits', 'utf8')) ?? '')?.[1],
  );
  private listedAtMs = -Infinity;

  /** `onHeapNear` is called when the heap comes near its limit: the process may not live to its next heartbeat. */
  constructor(onHeapNear: () => void) {
    const limit = ownHeapLimitBytes();
    // Only what survives a full collection counts: V8 lets garbage fill the heap.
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

  /** Since Linux 6.2 the size of the folder is the count. Before, it must be listed, which needs a descriptor itself. */
  private countFiles(nowMs: number): void {
    const note = (used: number): void => this.note({ resource: 'files', used, limit: this.filesMax });
    const { size } = statSync(DESCRIPTORS);
    if (size > 0) return note(size);
    if (nowMs - this.listedAtMs < LIST_EVERY_MS) return;
    this.listedAtMs = nowMs;
    readdir(DESCRIPTORS).then(
      ({ length }) => note(length),
      (error: unknown) => note(fieldsOf(error).code === 'EMFILE' ? this.filesMax : 0),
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
  getHeapSpaceStatistics().reduce((sum, one) => sum + (one.space_name.startsWith('new_') ? 0 : one.space_used_size), 0);
