/** This file finds the last words of a process, which say how the process has ended. */
import type { Beat, Ending, Exit, NearLimit } from '@muster/contracts';
import { formatTargetName } from '../targets/addresses.js';
import type { PodFacts } from './pod.js';
import { MEMORY_FULL } from '../policy/index.js';

/** Holds what is known about the end of a process from its exit report and from its last heartbeats. */
interface LastSeen {
  readonly lastWords: Exit | undefined;
  readonly warning: { readonly limits: readonly NearLimit[] } | undefined;
  readonly blockedAt: string | undefined;
  readonly stallGrowth?: Beat['stallGrowth'];
  readonly memory: number;
}

/**
 * Maps exit codes to signals. A container that is ended by a signal has the exit code 128 plus the
 * number of the signal.
 */
const SIGNALS: Readonly<Record<number, string>> = { 134: 'SIGABRT', 137: 'SIGKILL', 139: 'SIGSEGV', 143: 'SIGTERM' };

/** Turns an exit report into last words. */
export function readEnding(ending: Ending): Exit {
  const { cause, code, signal, error = 'error', frames, topic, sentBy, via, handled, stderr } = ending;
  const output = stderr ? { stderr } : {};
  if (cause === 'exception' || cause === 'rejection') {
    const refusal = topic === undefined ? {} : { topic, ...(sentBy !== undefined && { sentBy }) };
    return { kind: cause, error, ...(frames && { frames }), ...refusal, ...output };
  }
  if (cause === 'heap') return { kind: 'heap-limit', ...output };
  if (cause === 'oom') return { kind: 'oom-kill', ...output };
  if (signal !== undefined) return { kind: 'signal', signal, ...output };
  const before = via === undefined ? handled && { handled } : { failedCall: { target: formatTargetName(via), error } };
  return { kind: 'exit', ...(code !== undefined && { code }), ...before, ...output };
}

/**
 * Combines the last words of a process, which say why it ended, with what Kubernetes reports. An OOM kill or an
 * eviction replaces the last words. The exit code of the container is used only if there are no last words.
 */
export function addPodToLastWords(lastWords: Exit | undefined, pod: PodFacts | undefined): Exit | undefined {
  if (pod === undefined) return lastWords;
  const { isOomKilled, eviction, exitCode } = pod;
  if (isOomKilled) return { kind: 'oom-kill' };
  const known = eviction ?? lastWords;
  if (known !== undefined || exitCode === undefined) return known;
  return readEnding({ cause: 'exit', code: exitCode, signal: SIGNALS[exitCode] });
}

/** Formats the facts of a pod as a list, such as `OOMKilled, exit code 137, node node-3, image billing:2.4.1`. */
export const formatPod = ({ isOomKilled, eviction, exitCode, node, image }: PodFacts): string =>
  [
    isOomKilled && 'OOMKilled',
    eviction && 'evicted',
    exitCode !== undefined && `exit code ${exitCode}`,
    node && `node ${node}`,
    image && `image ${image}`,
  ]
    .filter(Boolean)
    .join(', ');

/**
 * Returns the last words of a process, which say why it ended. They come from its exit report, or else are inferred
 * from its last heartbeats, because no code can run at the heap limit or at an OOM kill. A guessed cause is marked as a
 * guess, and is given only if the process is known to have ended.
 */
export function inferLastWords(seen: LastSeen, hasEnded: boolean): Exit | undefined {
  const { lastWords, warning, blockedAt, stallGrowth, memory } = seen;
  if (lastWords !== undefined) return lastWords;
  const blocked = blockedAt === undefined ? {} : { blockedAt };
  const heapLimit = warning?.limits.find(({ resource }) => resource === 'heap');
  if (heapLimit !== undefined) return { kind: 'near-limit', limit: heapLimit, hasEnded };
  if (stallGrowth !== undefined) return { kind: 'memory-growth', ...stallGrowth, ...blocked, hasEnded };
  if (memory >= MEMORY_FULL) return { kind: 'memory-full', share: memory, ...blocked, hasEnded };
  if (blockedAt !== undefined) return { kind: 'loop-blocked', blockedAt };
  const limit = warning?.limits[0];
  return limit && { kind: 'near-limit', limit, hasEnded };
}
