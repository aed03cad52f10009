/** This file builds the last words of a process, which are a phrase that says how the process has ended. */
import type { Beat, Ending, NearLimit } from '@muster/contracts';
import { formatNumber, formatShare, plain } from '@muster/explain';
import { formatTargetName } from '../targets/addresses.js';
import type { PodFacts } from './pod.js';
import { MEMORY_FULL } from '../policy/index.js';
import { formatHandled } from './handled.js';
import { formatWork } from './work-name.js';

/** Holds what is known about the end of a process from its exit report and from its last heartbeats. */
interface LastSeen {
  readonly lastWords: string | undefined;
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
const MIB = 2 ** 20;

/** These are the last words of a run that has fallen silent. */
export const SILENT_RUN =
  'it stopped reporting before its end, so it was probably killed: for lack of memory, or at a deadline';

export function formatEnding(ending: Ending): string {
  const output = ending.stderr ? `, after writing: ${ending.stderr}` : '';
  return plain(`${formatCause(ending)}${output}`);
}

/** The refusal stands before the stack frames, because long last words are cut at their end. */
function formatThrown({ error = 'error', frames, topic, sentBy }: Ending): string {
  const sender = sentBy === undefined ? 'a send' : `a send of ${formatWork(sentBy)}`;
  const refused = topic === undefined ? error : `${error}, with which Kafka refused ${sender} to the topic ${topic}`;
  return frames ? `${refused}, at ${frames}` : refused;
}

function formatCause(ending: Ending): string {
  const { cause, code, signal, error = 'error', via, handled } = ending;
  const thrown = formatThrown(ending);
  if (cause === 'exception') return `it ended on an uncaught ${thrown}`;
  if (cause === 'rejection') return `it ended on an unhandled ${thrown}`;
  if (cause === 'heap') return "it reached V8's heap limit";
  if (cause === 'oom') return 'the kernel killed it for lack of memory (OOM kill)';
  if (signal !== undefined) return `it was ended by ${signal}`;
  if (via !== undefined)
    return `it exited with code ${code}, after a call to ${formatTargetName(via)} had failed: ${error}`;
  if (handled !== undefined) return `it exited with code ${code}, ${formatHandled(handled)}`;
  if (code === 0) return 'it exited with code 0, without leaving the cluster';
  return code === undefined ? 'it exited with an unknown code' : `it exited with code ${code}`;
}

/**
 * Combines the last words of a process, which say why it ended, with what Kubernetes reports. An OOM kill or an
 * eviction replaces the last words. The exit code of the container is used only if there are no last words.
 */
export function addPodToLastWords(lastWords: string | undefined, pod: PodFacts | undefined): string | undefined {
  if (pod === undefined) return lastWords;
  const { isOomKilled, eviction, exitCode } = pod;
  if (isOomKilled) return formatCause({ cause: 'oom' });
  const known = eviction ?? lastWords;
  if (known !== undefined || exitCode === undefined) return known;
  return formatCause({ cause: 'exit', code: exitCode, signal: SIGNALS[exitCode] });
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

/** Formats how much of a limited resource a process uses, such as `92% of its heap limit of 200 MiB`. */
export function formatNearLimit({ resource, used, limit }: NearLimit): string {
  const share = formatShare(Math.min(1, used / limit));
  if (resource === 'heap') return `${share} of its heap limit of ${formatNumber(limit / MIB)} MiB`;
  const unit = resource === 'files' ? 'file descriptors' : plain(resource);
  return `${share} of its limit of ${formatNumber(limit)} ${unit}`;
}

/**
 * Returns the last words of a process, which say why it ended. They come from its exit report, or else are inferred
 * from its last heartbeats, because no code can run at the heap limit or at an OOM kill. A guessed cause is marked as a
 * guess, and is given only if the process is known to have ended.
 */
export function inferLastWords(seen: LastSeen, hasEnded: boolean): string | undefined {
  const { lastWords, warning, blockedAt, stallGrowth, memory } = seen;
  if (lastWords !== undefined) return lastWords;
  const heapGuess = hasEnded ? 'it probably ran out of heap: ' : '';
  const oomGuess = hasEnded ? 'the kernel may have killed it (OOM): ' : '';
  const heapLimit = warning?.limits.find(({ resource }) => resource === 'heap');
  if (heapLimit !== undefined) return `${heapGuess}it last used ${formatNearLimit(heapLimit)}`;
  if (stallGrowth !== undefined) return `${heapGuess}${formatGrowth(stallGrowth)}, while ${formatBlocked(blockedAt)}`;
  if (memory < MEMORY_FULL) {
    if (blockedAt !== undefined) return formatBlocked(blockedAt);
    const otherLimit = warning?.limits[0];
    return otherLimit && `it last used ${formatNearLimit(otherLimit)}`;
  }
  const fullMemory = `its memory was last ${formatShare(memory)} full`;
  return blockedAt === undefined ? `${oomGuess}${fullMemory}` : `${fullMemory}, and ${formatBlocked(blockedAt)}`;
}

const formatBlocked = (blockedAt: string | undefined): string =>
  blockedAt === undefined ? 'its event loop was blocked' : `its event loop was blocked at ${plain(blockedAt)}`;

const formatMib = (bytes: number): string => `${formatNumber(Math.round(bytes / MIB))} MiB`;

const formatGrowth = ({ bytes, heapLimit }: NonNullable<Beat['stallGrowth']>): string =>
  `its memory grew by ${formatMib(bytes)} or more, with a heap limit of ${formatMib(heapLimit)}`;
