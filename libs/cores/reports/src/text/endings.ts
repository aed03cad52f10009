/** How a process has ended, as a phrase. */
import type { Beat, Ending, NearLimit } from '@muster/contracts';
import { plain, formatNumber, formatShare } from '@muster/explain';
import { targetNameOf } from '../addresses.js';
import type { PodFacts } from '../pod.js';
import { MEMORY_FULL } from '../policy.js';
import { formatHandled } from './handled.js';

export function formatEnding(ending: Ending): string {
  const { stderr } = ending;
  return plain(`${causeOf(ending)}${stderr ? `, after writing: ${stderr}` : ''}`);
}

function causeOf({ cause, code, signal, error = 'error', frames, via, handled }: Ending): string {
  const thrown = `${error}${frames ? `, at ${frames}` : ''}`;
  if (cause === 'exception') return `it ended on an uncaught ${thrown}`;
  if (cause === 'rejection') return `it ended on an unhandled ${thrown}`;
  if (cause === 'heap') return "it reached V8's heap limit";
  if (cause === 'oom') return 'the kernel killed it for lack of memory (OOM kill)';
  if (signal !== undefined) return `it was ended by ${signal}`;
  if (via !== undefined)
    return `it exited with code ${code}, after a call to ${targetNameOf(via)} had failed: ${error}`;
  if (handled !== undefined) return `it exited with code ${code}, ${formatHandled(handled)}`;
  if (code === 0) return 'it exited with code 0, without leaving the cluster';
  return code === undefined ? 'it exited with an unknown code' : `it exited with code ${code}`;
}

/** A container that a signal ends has the exit code 128 plus its number. */
const SIGNALS: Readonly<Record<number, string>> = { 134: 'SIGABRT', 137: 'SIGKILL', 139: 'SIGSEGV', 143: 'SIGTERM' };

/** `words`: the last words known without the pod. An OOM kill or eviction outranks them; an exit code does not. */
export function lastWordsWithPod(words: string | undefined, pod: PodFacts | undefined): string | undefined {
  if (pod === undefined) return words;
  const { isOomKilled, eviction, exitCode } = pod;
  if (isOomKilled) return causeOf({ cause: 'oom' });
  return (
    eviction ??
    words ??
    (exitCode === undefined ? undefined : causeOf({ cause: 'exit', code: exitCode, signal: SIGNALS[exitCode] }))
  );
}

/** `OOMKilled, exit code 137, node node-3, image billing:2.4.1`. */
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

/** `92% of its heap limit of 200 MiB`. */
export function formatNearLimit({ resource, used, limit }: NearLimit): string {
  const share = formatShare(Math.min(1, used / limit));
  if (resource === 'heap') return `${share} of its heap limit of ${formatNumber(limit / 2 ** 20)} MiB`;
  return `${share} of its limit of ${formatNumber(limit)} ${resource === 'files' ? 'file descriptors' : plain(resource)}`;
}

/** What is known of a process from its exit report and its last heartbeats. */
interface LastSeen {
  readonly lastWords: string | undefined;
  readonly warning: { readonly limits: readonly NearLimit[] } | undefined;
  readonly blockedAt: string | undefined;
  readonly stallGrowth?: Beat['stallGrowth'];
  readonly memory: number;
}

/**
 * No code runs at the heap limit or at an OOM kill, so last words are inferred from the last heartbeat, and marked as
 * such.
 */
export function lastWordsOf(
  { lastWords, warning, blockedAt, stallGrowth, memory }: LastSeen,
  hasEnded: boolean,
): string | undefined {
  if (lastWords !== undefined) return lastWords;
  const probably = (what: string): string => (hasEnded ? `${what}: ` : '');
  const heap = warning?.limits.find(({ resource }) => resource === 'heap');
  if (heap !== undefined) return `${probably('it probably ran out of heap')}it last used ${formatNearLimit(heap)}`;
  const blocked = `its event loop was blocked${blockedAt === undefined ? '' : ` at ${plain(blockedAt)}`}`;
  if (stallGrowth !== undefined) {
    const [gained, limit] = [stallGrowth.bytes, stallGrowth.heapLimit].map((bytes) =>
      formatNumber(Math.round(bytes / 2 ** 20)),
    );
    return `${probably('it probably ran out of heap')}its memory grew by ${gained} MiB or more, with a heap limit of ${limit} MiB, while ${blocked}`;
  }
  if (blockedAt !== undefined)
    return memory < MEMORY_FULL ? blocked : `its memory was last ${formatShare(memory)} full, and ${blocked}`;
  if (memory < MEMORY_FULL) return warning?.limits[0] && `it last used ${formatNearLimit(warning.limits[0])}`;
  return `${probably('the kernel may have killed it (OOM)')}its memory was last ${formatShare(memory)} full`;
}
