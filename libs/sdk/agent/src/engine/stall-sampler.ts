/**
 * Finds where the main thread is blocked: the worker interrupts it through the inspector, and it posts its own stack.
 * No port is opened, and no code of the application runs.
 *
 * The debugger is not used: it copies every inline source map, and stops at `debugger` statements. The profiler misses
 * optimised loops.
 */
import { createRequire } from 'node:module';
import { threadId, type Worker } from 'node:worker_threads';
import { isEnabled } from '../hooks/disabled.js';
import { safely } from '../hooks/guards.js';
import { formatFrames, type Frame } from '../runtime/frames.js';

/** Shorter stalls are left alone, and samples are rare. */
const STALLED_MS = 2000;
const PAUSE_MS = 60_000;
const FRAMES_MAX = 100;
const TEXT_LENGTH_MAX = 1000;

/** A process may have several agents, each with its thread. */
const keyOf = (thread: number): string => `muster.stack.${thread}`;

export class StallSampler {
  private stall: { blockedAt?: string } | null = null;
  private sampledAtMs = -Infinity;

  /** The field of a heartbeat, once it is known for the present stall. */
  get finding(): { readonly blockedAt?: string } | null {
    return this.stall;
  }

  tick(lagMs: number, nowMs: number): void {
    if (lagMs < STALLED_MS) this.stall = null;
    else if (nowMs - this.sampledAtMs >= PAUSE_MS) {
      this.sampledAtMs = nowMs;
      this.stall ??= {};
      // Some builds of Node have no inspector.
      if (isEnabled('stalls')) safely(requestStack);
    }
  }

  sampled(frames: readonly Frame[]): void {
    const text = formatFrames(frames);
    if (this.stall !== null && text !== '') this.stall.blockedAt = text;
  }
}

/** It waits for no answer: a process that exits with an open session prints "Waiting for the debugger to disconnect". */
function requestStack(): void {
  const { Session } = createRequire(import.meta.url)('node:inspector') as typeof import('node:inspector');
  const session = new Session();
  session.connectToMainThread();
  try {
    session.post('Runtime.evaluate', { expression: `void this[Symbol.for('${keyOf(threadId)}')]()`, silent: true });
  } finally {
    session.disconnect();
  }
}

/** The main thread's part: it answers the requests of `worker` while that runs. */
export function serveStack(worker: Worker): void {
  if (!isEnabled('stalls')) return;
  const key = Symbol.for(keyOf(worker.threadId));
  const value = (): void => worker.postMessage({ kind: 'stack', frames: framesBelow(value) });
  Reflect.defineProperty(globalThis, key, { value, configurable: true });
  worker.once('exit', () => Reflect.deleteProperty(globalThis, key));
}

/** Bypasses the application's `prepareStackTrace`, which may load source maps. */
function framesBelow(callee: () => void): Frame[] {
  const ours = { prepareStackTrace: (_: unknown, sites: unknown) => sites, stackTraceLimit: FRAMES_MAX };
  const theirs = Object.getOwnPropertyDescriptors(Error);
  try {
    for (const [name, value] of Object.entries(ours)) Object.defineProperty(Error, name, { value, configurable: true });
    const holder: { stack?: NodeJS.CallSite[] } = {};
    Error.captureStackTrace(holder, callee);
    return (holder.stack ?? []).map((site) => ({
      name: (site.getFunctionName() ?? '').slice(0, TEXT_LENGTH_MAX),
      file: (site.getFileName() ?? '').slice(0, TEXT_LENGTH_MAX),
      line: site.getLineNumber() ?? 0,
    }));
  } finally {
    for (const name of Object.keys(ours)) {
      const descriptor = theirs[name];
      if (descriptor === undefined) Reflect.deleteProperty(Error, name);
      else Reflect.defineProperty(Error, name, descriptor);
    }
  }
}
