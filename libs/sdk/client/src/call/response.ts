/** The answer of an instance as `fetch` gives it. */
import type { IncomingMessage } from 'node:http';
import { createRequire } from 'node:module';
import { pipeline, Readable } from 'node:stream';
import type { HttpAnswer } from './attempt.js';
import type { Answered } from './caller.js';
import { pathAt } from './target.js';

/** Names the instance that answered, as gateways do. */
const NODE_HEADER = 'x-muster-node';
/** Statuses that never have a body. */
const BODILESS = new Set([204, 205, 304]);
const UNPACK = {
  gzip: 'createGunzip',
  'x-gzip': 'createGunzip',
  deflate: 'createInflate',
  br: 'createBrotliDecompress',
} as const;
/** Loaded at its first use: every process with an agent loads this file. */
const zlib = () => createRequire(import.meta.url)('node:zlib') as typeof import('node:zlib');

/** `signal` aborts a body that is still streaming. */
export function responseOf(
  { answer, instance }: Answered<HttpAnswer>,
  path: string,
  signal: AbortSignal | undefined,
): Response {
  const { head, body } = answer;
  if (!(body instanceof Uint8Array) && signal !== undefined) endWith(signal, body);
  const status = head.statusCode ?? 0;
  const { statusMessage = '' } = head;
  const headers = new Headers();
  for (let index = 0; index + 1 < head.rawHeaders.length; index += 2)
    headers.append(head.rawHeaders[index] as string, head.rawHeaders[index + 1] as string);
  headers.set(NODE_HEADER, instance.nodeId);
  const isEmpty = BODILESS.has(status) || (body instanceof Uint8Array && body.length === 0);
  const response = new Response(isEmpty ? null : body instanceof Uint8Array ? body : unpacked(body), {
    status,
    statusText: /^[\t\x20-\x7e]*$/.test(statusMessage) ? statusMessage : '',
    headers,
  });
  Object.defineProperty(response, 'url', { value: instance.url + pathAt(instance, path) });
  return response;
}

function endWith(signal: AbortSignal, answer: IncomingMessage): void {
  const end = (): void => void answer.destroy(signal.reason as Error);
  if (signal.aborted) return end();
  signal.addEventListener('abort', end);
  answer.on('close', () => signal.removeEventListener('abort', end));
}

/** We request no compression, but some servers compress anyway. */
function unpacked(answer: IncomingMessage): ReadableStream<Uint8Array> {
  const coding = answer.headers['content-encoding']?.trim().toLowerCase() ?? '';
  const unpack = Object.hasOwn(UNPACK, coding) ? UNPACK[coding as keyof typeof UNPACK] : null;
  // An error in either stream destroys both, and so reaches the caller.
  const stream = unpack === null ? answer : pipeline(answer, zlib()[unpack](), () => {});
  return Readable.toWeb(stream) as ReadableStream<Uint8Array>;
}
