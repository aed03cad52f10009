/**
 * Reads the stack of the main thread: the worker interrupts it through the inspector, and it posts its own stack.
 * No port is opened, and no code of the application runs.
 *
 * The debugger is not used: it copies every inline source map, and stops at `debugger` statements. The profiler misses
 * optimised loops.
 */
import { threadId, type Worker } from 'node:worker_threads';
import { safely, type Undo, wrap } from '../hooks/guards.js';
import { type Frame, isOfAgent } from '../runtime/frames.js';
import { monoMs } from '../runtime/mono-clock.js';
import { loadInspector } from '../strain/sampling-guard.js';
import type { MainStack } from './messages.js';

const FRAMES_MAX = 100;
const TEXT_LENGTH_MAX = 1000;
/** JavaScript takes an interrupt at once. A later answer has waited for the end of a native call. */
const LATE_MS = 1;
const DECLARATION = 'async function ';
const PARSE_MARKED_MS = 3000;

/** A process may have several agents, each with its thread. */
const keyOf = (thread: number): string => `muster.stack.${thread}`;

/**
 * Call it only through a `SessionGate`, because the end of a session can harm the application.
 *
 * It waits for no answer: a process that exits with an open session prints "Waiting for the debugger to disconnect".
 * `isOneOfMany`: further requests follow at once.
 */
export function requestStack(isOneOfMany: boolean): void {
  const session = new (loadInspector().Session)();
  session.connectToMainThread();
  try {
    const expression = `void this[Symbol.for('${keyOf(threadId)}')](${monoMs()}, ${isOneOfMany})`;
    session.post('Runtime.evaluate', { expression, silent: true });
  } finally {
    session.disconnect();
  }
}

/** The main thread's part: it answers the requests of `worker` while that runs. */
export function serveStack(worker: Worker): void {
  const key = Symbol.for(keyOf(worker.threadId));
  const value = (askedAtMs: number, isOneOfMany: boolean): void => {
    const isLate = isOneOfMany && monoMs() - askedAtMs >= LATE_MS;
    // The first frame is the expression of the request.
    const sites = safely(() => sitesBelow(value).slice(1)) ?? [];
    const frames = (isLate && isAtEntry(sites[0]) ? sites.slice(1) : sites).flatMap(frameOf);
    worker.postMessage({ kind: 'stack', frames } satisfies MainStack);
    if (isLate) markJsonParse();
  };
  Reflect.defineProperty(globalThis, key, { value, configurable: true });
  worker.once('exit', () => Reflect.deleteProperty(globalThis, key));
}

/** Bypasses the application's `prepareStackTrace`, which may load source maps. */
function sitesBelow(callee: (...args: never[]) => void): NodeJS.CallSite[] {
  const ours = { prepareStackTrace: (_: unknown, sites: unknown) => sites, stackTraceLimit: FRAMES_MAX };
  const theirs = Object.getOwnPropertyDescriptors(Error);
  try {
    for (const [name, value] of Object.entries(ours)) Object.defineProperty(Error, name, { value, configurable: true });
    const holder: { stack?: unknown } = {};
    Error.captureStackTrace(holder, callee);
    // V8 gives a text if the application is formatting a stack of its own at this moment.
    return Array.isArray(holder.stack) ? (holder.stack as NodeJS.CallSite[]) : [];
  } finally {
    for (const name of Object.keys(ours)) {
      const descriptor = theirs[name];
      if (descriptor === undefined) Reflect.deleteProperty(Error, name);
      else Reflect.defineProperty(Error, name, descriptor);
    }
  }
}

/** After a native call, V8 takes the interrupt on entry to the next function. That function has used no time yet. */
function isAtEntry(site: NodeJS.CallSite | undefined): boolean {
  if (!site?.getFileName() || site.getLineNumber() !== site.getEnclosingLineNumber()) return false;
  const offset = (site.getColumnNumber() ?? 0) - (site.getEnclosingColumnNumber() ?? 0);
  return offset <= DECLARATION.length + (site.getFunctionName() ?? '').length;
}

/** A function of the language has no file, and a name such as `RegExp.test`. The agent's own frames are left out. */
function frameOf(site: NodeJS.CallSite): Frame[] {
  const file = (site.getFileName() ?? '').slice(0, TEXT_LENGTH_MAX);
  const name = (site.getFunctionName() ?? '').slice(0, TEXT_LENGTH_MAX);
  if (name === parseMarked.name) return [{ name: 'JSON.parse', file: '', line: 0 }];
  if (file === '') return [{ name: `${site.getTypeName()}.${name}`.slice(0, TEXT_LENGTH_MAX), file, line: 0 }];
  if (isOfAgent(file)) return [];
  const [line, column] = [site.getLineNumber() ?? 0, site.getColumnNumber() ?? 1];
  return [{ name, file, line, column, functionLine: site.getEnclosingLineNumber() ?? line }];
}

let mark: { untilMs: number; readonly undo: Undo } | null = null;

/** `JSON.parse` takes no interrupt, so no stack ever shows it. For a few seconds a wrapper takes the interrupt for it. */
function markJsonParse(): void {
  mark ??= {
    untilMs: 0,
    undo: wrap(
      JSON,
      'parse',
      (parse) =>
        (...args) =>
          parseMarked(parse, args),
    ),
  };
  mark.untilMs = monoMs() + PARSE_MARKED_MS;
}

function parseMarked(parse: (...args: unknown[]) => unknown, args: unknown[]): unknown {
  const result = parse.apply(JSON, args);
  // The interrupt is taken on entry to `monoMs`, while this function is on the stack.
  if (mark !== null && monoMs() > mark.untilMs) {
    mark.undo();
    mark = null;
  }
  return result;
}
