/**
 * Preloaded into every thread of the drill's processes. Once a minute it collects garbage, and writes down how much of
 * the heap is resident but empty. V8 enlarges a heap after a burst of work and keeps it so, which is no leak.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { threadId } from 'node:worker_threads';

const EVERY_MS = 60_000;
const folder = new URL(import.meta.url).searchParams.get('folder')!;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

setInterval(() => {
  collectGarbage();
  const { total_physical_size: residentBytes, used_heap_size: usedBytes } = getHeapStatistics();
  const draft = join(folder, `draft-${process.pid}-${threadId}`);
  writeFileSync(draft, JSON.stringify({ residentBytes, usedBytes }));
  renameSync(draft, join(folder, `${process.pid}-${threadId}`));
}, EVERY_MS).unref();
