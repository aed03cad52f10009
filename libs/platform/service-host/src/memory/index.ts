/**
 * Keeps the memory of a service close to what it uses, however the service is started. This is an entry of its own,
 * because it must run before the modules of the service are loaded.
 */
import { totalmem } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import type { ResourceLimits } from 'node:worker_threads';
import { hasMuchMemory, joinOptions, type Launch, planRestart, semiSpaceOption } from './plan-restart.js';

/**
 * The old generation is collected when it has grown by this share of what was alive. On a large machine, V8 would wait
 * for up to 300%. This is no limit, so a heap that needs more memory gets it.
 */
const HEAP_GROWING_PERCENT = 50;

/**
 * Replaces this process with one that has the missing settings, and keeps its process id and standard streams. It
 * returns only if no restart is needed or possible.
 *
 * `semiSpaceMib` is the size of each half of the young generation. On a large machine, loading the modules of a service
 * is enough for V8 to grow each half to 64 MiB, and a running process cannot lower that limit.
 */
export function restartWithMemorySettings(semiSpaceMib: number): void {
  const restart = planRestart(readLaunch(), semiSpaceMib);
  if (restart !== null)
    process.execve?.(process.execPath, [process.argv0, ...restart.execArgv, ...process.argv.slice(1)], restart.env);
  // V8 would prefer the option to the smaller limits that threads ask for. The main thread keeps its size.
  if (hasSemiSpace(semiSpaceMib)) setFlagsFromString(semiSpaceOption(0));
}

/** Gives a busy thread the young generation of the main thread. V8 counts three semi-spaces in that limit. */
export const limitsOfBusyThread = (semiSpaceMib: number): ResourceLimits =>
  hasSemiSpace(semiSpaceMib) ? { maxYoungGenerationSizeMb: 3 * semiSpaceMib } : {};

/** Call it after the imports, because V8 rejects the precompiled code of Node's own modules once this flag is set. */
export function limitHeapGrowth(): void {
  if (hasMuchMemory(readLaunch())) setHeapGrowth(HEAP_GROWING_PERCENT);
}

/**
 * For a service that makes much garbage within a small `--max-old-space-size`, where V8 would collect the whole heap
 * each time it has grown a little. That limit still holds. Call it after the imports, like `limitHeapGrowth`.
 */
export const letHeapDouble = (): void => setHeapGrowth(100);

function setHeapGrowth(percent: number): void {
  const isChosenAtStart = joinOptions(readLaunch()).includes('--heap-growing-percent');
  if (!isChosenAtStart) setFlagsFromString(`--heap-growing-percent=${percent}`);
}

const hasSemiSpace = (sizeMib: number): boolean =>
  process.execArgv.findLast((option) => option.startsWith('--max-semi-space-size')) === semiSpaceOption(sizeMib);

/** The memory of the container, or else of the machine. Without a limit, Node answers 0 or a huge number. */
export const memoryLimitBytes = (): number => Math.min(totalmem(), process.constrainedMemory() || Infinity);

const readLaunch = (): Launch => ({
  execArgv: process.execArgv,
  env: process.env,
  pid: process.pid,
  platform: process.platform,
  memoryBytes: memoryLimitBytes(),
  hasChannel: process.channel !== undefined,
});
