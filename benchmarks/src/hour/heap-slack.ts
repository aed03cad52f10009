/**
 * Preloaded in each Node process of the drill. Writes how many bytes of V8's heap are resident beyond what the last full
 * collection left alive. After a burst of work, V8 lets tens of MiB of garbage lie for minutes.
 */
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

const EVERY_MS = 2000;

function report(file: string): void {
  let liveBytes: number | undefined;
  new PerformanceObserver((list) => {
    const collections = list.getEntries() as { readonly detail?: { readonly kind: number } }[];
    if (collections.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR))
      liveBytes = getHeapStatistics().used_heap_size;
  }).observe({ entryTypes: ['gc'] });
  const write = async (): Promise<void> => {
    const { total_physical_size: residentBytes, used_heap_size: usedBytes } = getHeapStatistics();
    await writeFile(`${file}.new`, String(residentBytes - (liveBytes ?? usedBytes)));
    await rename(`${file}.new`, file);
  };
  // The folder is deleted while the last processes end.
  setInterval(() => void write().catch(() => undefined), EVERY_MS).unref();
}

const folder = process.env['DRILL_HEAP_SLACK_FOLDER'];
if (isMainThread && folder !== undefined) report(join(folder, `heap-slack-${process.pid}`));
