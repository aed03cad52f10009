/** Reads how each call of a tRPC request has ended, from the text of the answer. Pure. */
import { jsonIn } from '@muster/base';
import { type Fields, fieldsOf } from '../hooks/guards.js';

/** `shape` is the error as tRPC sends it. A call is `unknown` if the text ends before the call does. */
export type Ending = { readonly is: 'succeeded' | 'unknown' } | { readonly is: 'failed'; readonly shape: unknown };

/** A stream sends each promise and each generator as a chunk of its own, which belongs to one call of the batch. */
interface Chunk {
  readonly call: number;
  readonly isGenerator: boolean;
  /** True if the chunk's value is the envelope of the call. */
  readonly isEnvelope: boolean;
}

/** Other APIs answer with `result` too, and their paths may end in a user's data, so the whole envelope must fit. */
const SUCCESS = /^\[?\{(?:"id":null,)?"result":\{(?:"data"|"type"|\})/;
const RESULT_KEYS = new Set(['data', 'type', 'id']);
const ERROR = /"error":\{/;
/** Matches the first line of a streamed batch. superjson wraps each line. */
const STREAM_HEAD = /^(?:\{"json":)?\{"0":\[\[/;
/** These numbers are those of tRPC's streams: the kind of a chunk, and the status in each of its lines. */
const GENERATOR = { kind: 1, yielded: 1, threw: 2 };
const PROMISE = { rejected: 1 };

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** superjson puts a value below the key `json`. */
export const unwrap = (value: unknown): Fields => fieldsOf(fieldsOf(value).json ?? value);

function fitsEnvelope({ result, error }: Fields): boolean {
  if (error !== undefined) return typeof unwrap(error).code === 'number';
  return typeof result === 'object' && result !== null && Object.keys(result).every((key) => RESULT_KEYS.has(key));
}

/** Returns the ending of each of the `count` calls, or undefined if the text is not one of tRPC. */
export function readEndings(text: string, count: number, isBatch: boolean, status: number): Ending[] | undefined {
  if (STREAM_HEAD.test(text)) return readStream(text, count);
  // A success is not parsed, to save time. The status alone is not enough, because a program may answer errors with 200.
  const isSuccess = status === 200 && SUCCESS.test(text) && isBatch === text.startsWith('[');
  if (isSuccess && !(isBatch && ERROR.test(text))) return Array.from({ length: count }, () => ({ is: 'succeeded' }));
  const body = jsonIn(text);
  // The streams of tRPC 10 are one object, whose keys are the indexes of the calls.
  const entries = (isBatch ? Object.values(fieldsOf(body)) : [body]).slice(0, count).map(fieldsOf);
  if (entries.length !== count || !entries.every(fitsEnvelope)) return undefined;
  return entries.map(({ error }) => (error === undefined ? { is: 'succeeded' } : { is: 'failed', shape: error }));
}

/** A call has succeeded once all of its chunks have ended well, because a generator may throw after any value. */
function readStream(text: string, count: number): Ending[] {
  const [head, ...lines] = text.split('\n').map((line) => unwrap(jsonIn(line)));
  const open = new Map<unknown, Chunk>();
  const errors = new Map<number, unknown>();
  const openChunksOf = (value: unknown, call: number, isEnvelope = false): void => {
    for (const [, kind, id] of listOf(value).slice(1).map(listOf))
      open.set(id, { call, isGenerator: kind === GENERATOR.kind, isEnvelope });
  };
  for (let call = 0; call < count; call += 1) openChunksOf(head?.[call], call, true);
  for (const [id, status, value] of lines.map(listOf)) {
    const chunk = open.get(id);
    if (chunk === undefined) continue;
    const { call, isGenerator, isEnvelope } = chunk;
    if (!isGenerator || status !== GENERATOR.yielded) open.delete(id);
    const hasThrown = status === (isGenerator ? GENERATOR.threw : PROMISE.rejected);
    const { error } = hasThrown ? { error: value ?? {} } : fieldsOf(isEnvelope && listOf(listOf(value)[0])[0]);
    if (error === undefined) openChunksOf(value, call);
    else if (!errors.has(call)) errors.set(call, error);
  }
  const unfinished = new Set(Array.from(open.values(), ({ call }) => call));
  return Array.from({ length: count }, (_, call) => {
    if (errors.has(call)) return { is: 'failed', shape: errors.get(call) };
    return { is: unfinished.has(call) || head?.[call] === undefined ? 'unknown' : 'succeeded' };
  });
}
