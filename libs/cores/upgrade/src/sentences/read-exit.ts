/** Reads the last words that releases up to 2.0 wrote. */
import type { Exit, HandledError } from '@muster/contracts';
import { keyOf, type Pattern, readBy, readNumber, readShare } from './patterns.js';
import { EVICTIONS, FIXED_EXITS, MIB } from './phrases.js';

const HANDLED: Readonly<Record<string, Pick<HandledError, 'source' | 'isByTime'>>> = {
  'caused by': { source: 'cause' },
  'after a call failed with': { source: 'call' },
  'just after a call of the process failed with': { source: 'call', isByTime: true },
  'after it logged': { source: 'log' },
  'just after the process logged': { source: 'log', isByTime: true },
};

const readCode = (code?: string): { code?: number } => (code === undefined ? {} : { code: Number(code) });

/** A recording without texts has only the start of a sentence, so a pattern does not insist on the rest. */
const REPORTED: readonly Pattern<Exit>[] = [
  [
    /^it ended on an (uncaught|unhandled) (.*?)(?:, with which Kafka refused a send(?: of (.*?))? to the topic (\S+?))?(?:, at (.*))?$/s,
    ([how, error = '', work, topic, frames]) => ({
      kind: how === 'uncaught' ? 'exception' : 'rejection',
      error,
      ...(frames !== undefined && { frames }),
      ...(topic !== undefined && { topic }),
      ...(work !== undefined && {
        sentBy: work.replace(/^the handler for /, 'handler of ').replace(/^the job /, 'job '),
      }),
    }),
  ],
  [/^it reached V8(?:'s heap limit)?$/, () => ({ kind: 'heap-limit' })],
  [/^the kernel killed it /, () => ({ kind: 'oom-kill' })],
  [/^it was ended by (\S+)$/, ([signal = '']) => ({ kind: 'signal', signal })],
  [
    /^it exited with (?:code (-?\d+)|an unknown code), after a call to (.*?) had failed(?:: (.*))?$/s,
    ([code, target = '', error = '']) => ({ kind: 'exit', ...readCode(code), failedCall: { target, error } }),
  ],
  [
    new RegExp(
      String.raw`^it exited with (?:code (-?\d+)|an unknown code), (${Object.keys(HANDLED).join('|')}) (.*?)(?:, at (.*))?$`,
      's',
    ),
    ([code, introduction = '', error = '', at]) => ({
      kind: 'exit',
      ...readCode(code),
      handled: { source: 'log', ...HANDLED[introduction], error, ...(at !== undefined && { at }) },
    }),
  ],
  [/^it exited with (?:code (-?\d+)|an unknown code)/, ([code]) => ({ kind: 'exit', ...readCode(code) })],
];

const INFERRED: readonly Pattern<Exit>[] = [
  [
    /^(it probably ran out of heap: )?it last used (\d+%) of its (?:heap limit of ([\d,]+) MiB|limit of ([\d,]+) (.+))$/,
    ([guess, share, mib, count, unit = 'heap']) => {
      const limit = Math.max(1, mib === undefined ? readNumber(count) : readNumber(mib) * MIB);
      const resource = unit === 'file descriptors' ? 'files' : unit;
      const used = Math.round(readShare(share) * limit);
      return { kind: 'near-limit', limit: { resource, used, limit }, hasEnded: guess !== undefined };
    },
  ],
  [
    /^(it probably ran out of heap: )?its memory grew by ([\d,]+) MiB or more, with a heap limit of ([\d,]+) MiB, while its event loop was blocked(?: at (.*))?$/s,
    ([guess, grown, limit, blockedAt]) => ({
      kind: 'memory-growth',
      bytes: readNumber(grown) * MIB,
      heapLimit: readNumber(limit) * MIB,
      ...(blockedAt !== undefined && { blockedAt }),
      hasEnded: guess !== undefined,
    }),
  ],
  [
    /^(the kernel may have killed it \(OOM\): )?its memory was last (\d+%) full(?:, and its event loop was blocked at (.*))?$/s,
    ([guess, share, blockedAt]) => ({
      kind: 'memory-full',
      share: readShare(share),
      ...(blockedAt !== undefined && { blockedAt }),
      hasEnded: guess !== undefined,
    }),
  ],
  [/^its event loop was blocked at (.*)$/s, ([blockedAt = '']) => ({ kind: 'loop-blocked', blockedAt })],
  [
    /^its pod was evicted, because its node was low on (.+)$/,
    ([resource]) => ({ kind: 'pod-evicted', cause: 'node-pressure', resource }),
  ],
];

export function readExit(text: string): Exit {
  const [, end = '', stderr] = /^(.*?)(?:, after writing(?:: (.*))?)?$/s.exec(text) ?? [];
  const reported = readBy(REPORTED, end);
  if (reported !== undefined) return { ...reported, ...(stderr !== undefined && { stderr }) };
  if (text === FIXED_EXITS['run-silent']) return { kind: 'run-silent' };
  const cause = keyOf(EVICTIONS, text);
  return cause === undefined ? (readBy(INFERRED, text) ?? { kind: 'text', text }) : { kind: 'pod-evicted', cause };
}
