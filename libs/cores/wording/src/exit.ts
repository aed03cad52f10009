/** Words how a process has ended. */
import type { Exit, HandledError, NearLimit } from '@muster/contracts';
import { formatNumber, formatShare, plain } from './format.js';
import { IT, type Subject } from './subject.js';

type ExitOf<Kind extends Exit['kind']> = Extract<Exit, { kind: Kind }>;

const MIB = 2 ** 20;

/** `it crashed with an uncaught TypeError: x is not a function, at rateOf (tax.ts:41)`. */
export function formatExit(exit: Exit, subject: Subject = IT): string {
  const output = 'stderr' in exit && exit.stderr ? `, after writing: ${exit.stderr}` : '';
  return plain(`${formatEnd(exit, subject)}${output}`);
}

function formatEnd(exit: Exit, subject: Subject): string {
  const { it, its, form } = subject;
  switch (exit.kind) {
    case 'exception':
      return `${it} crashed with an uncaught ${formatThrown(exit)}`;
    case 'rejection':
      return `${it} crashed with an unhandled ${formatThrown(exit)}`;
    case 'heap-limit':
      return `${it} reached V8's heap limit`;
    case 'oom-kill':
      return `the kernel killed ${form('it', 'them')} for lack of memory (OOM kill)`;
    case 'signal':
      return `${form('it was', 'they were')} killed by ${exit.signal}`;
    case 'exit':
      return `${it} exited with ${formatCode(exit)}`;
    case 'pod-evicted':
      return formatEviction(exit, subject);
    case 'run-silent':
      return 'it stopped reporting before its end, so it was probably killed: for lack of memory, or at a deadline';
    case 'near-limit': {
      const isHeapSuspected = exit.hasEnded && exit.limit.resource === 'heap';
      return `${isHeapSuspected ? guessHeap(subject) : ''}${it} last used ${formatNearLimit(exit.limit, subject)}`;
    }
    case 'memory-growth': {
      const growth = `${its} memory grew by ${formatMib(exit.bytes)} or more, with a heap limit of ${formatMib(exit.heapLimit)}`;
      return `${exit.hasEnded ? guessHeap(subject) : ''}${growth}, while ${formatBlocked(exit.blockedAt, subject)}`;
    }
    case 'memory-full':
      return formatFullMemory(exit, subject);
    case 'loop-blocked':
      return formatBlocked(exit.blockedAt, subject);
    case 'text':
      return exit.text;
  }
}

/** The refusal stands before the stack frames, because a long reason is cut at its end. */
function formatThrown({ error, frames, topic, sentBy }: ExitOf<'exception' | 'rejection'>): string {
  const sender = sentBy === undefined ? 'a send' : `a send of ${formatWork(sentBy)}`;
  const refused = topic === undefined ? error : `${error}, with which Kafka refused ${sender} to the topic ${topic}`;
  return frames ? `${refused}, at ${frames}` : refused;
}

function formatCode({ code, failedCall, handled }: ExitOf<'exit'>): string {
  const named = code === undefined ? 'an unknown code' : `code ${code}`;
  if (failedCall !== undefined) return `${named}, after a call to ${failedCall.target} had failed: ${failedCall.error}`;
  if (handled !== undefined) return `${named}, ${formatHandled(handled)}`;
  return code === 0 ? `${named}, without leaving the cluster` : named;
}

function formatEviction({ cause, resource }: ExitOf<'pod-evicted'>, { its, form }: Subject): string {
  const podWas = form('its pod was', 'their pods were');
  switch (cause) {
    case 'node-pressure':
      return `${podWas} evicted, because ${its} node was low on ${resource ?? 'a resource'}`;
    case 'storage-limit':
      return `${podWas} evicted for exceeding ${its} limit of local storage`;
    case 'unknown':
      return `${podWas} evicted`;
    case 'preemption':
      return `${podWas} preempted by one of higher priority`;
    case 'taint':
      return `${podWas} evicted for a taint of ${its} node`;
    case 'api':
      return `${podWas} evicted through the API, as by a drain`;
    case 'node-gone':
      return `${its} node no longer exists`;
    case 'kubelet':
      return `the kubelet ended ${form('its pod', 'their pods')}`;
  }
}

function formatFullMemory({ share, blockedAt, hasEnded }: ExitOf<'memory-full'>, subject: Subject): string {
  const full = `${subject.its} memory was last ${formatShare(share)} full`;
  if (blockedAt !== undefined) return `${full}, and ${formatBlocked(blockedAt, subject)}`;
  return hasEnded ? `the kernel may have killed ${subject.form('it', 'them')} (OOM): ${full}` : full;
}

const guessHeap = ({ it }: Subject): string => `${it} probably ran out of heap: `;

const formatBlocked = (blockedAt: string | undefined, { form }: Subject): string =>
  `${form('its event loop was', 'their event loops were')} blocked${blockedAt === undefined ? '' : ` at ${blockedAt}`}`;

const formatMib = (bytes: number): string => `${formatNumber(bytes / MIB)} MiB`;

/** `92% of its heap limit of 200 MiB`. */
export function formatNearLimit({ resource, used, limit }: NearLimit, { its }: Subject = IT): string {
  const share = formatShare(Math.min(1, used / limit));
  if (resource === 'heap') return `${share} of ${its} heap limit of ${formatMib(limit)}`;
  const unit = resource === 'files' ? 'file descriptors' : plain(resource);
  return `${share} of ${its} limit of ${formatNumber(limit)} ${unit}`;
}

/**
 * `after it logged TypeError: x is not a function, at rateOf (tax.ts:41)`. It mostly says "after" rather than
 * "because", since the caught error need not be the cause of the failure.
 */
export function formatHandled(handled: HandledError): string {
  const location = handled.at === undefined ? '' : `, at ${handled.at}`;
  return `${chooseIntroduction(handled)} ${handled.error}${location}`;
}

function chooseIntroduction({ source, isByTime }: HandledError): string {
  if (source === 'cause') return 'caused by';
  if (source === 'call') return isByTime ? 'just after a call of the process failed with' : 'after a call failed with';
  return isByTime ? 'just after the process logged' : 'after it logged';
}

/** Formats the name of a route for use inside a sentence, such as "the handler for queue mails". */
export const formatWork = (route: string): string =>
  route.replace(/^handler of /, 'the handler for ').replace(/^job /, 'the job ');
