/**
 * Forwards a request to the leader. Distinguishes the outcomes that matter for a retry: answered, not delivered, and
 * unknown. Uses one connection per request, because the other end could close a pooled one just as it is reused.
 */
import { request, type IncomingMessage } from 'node:http';
import { request as requestTls } from 'node:https';
import { type ClientTls, tlsFault } from '@muster/agent';
import { activeSpan } from '@muster/base';

export interface Passed {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The body; empty for none. */
  readonly text: string;
}

export type PassedOn =
  | {
      readonly kind: 'answered';
      readonly statusCode: number;
      readonly headers: IncomingMessage['headers'];
      readonly body: unknown;
    }
  /** The request was not delivered, so it had no effect. */
  | { readonly kind: 'unsent'; readonly reason: string }
  /** The request was sent, but no answer came. */
  | { readonly kind: 'unknown'; readonly reason: string };

const ANSWER_BYTES_MAX = 64 * 1024 * 1024;
const CONNECT_MS_MAX = 1000;
const ANSWER_MS_MAX = 10_000;
/** Extra time allowed per MiB of request body. */
const ANSWER_MS_PER_MIB = 3000;
/** How long a former leader may still take to answer, as after a handover. Milliseconds. */
const LAST_WORD_MS = 300;
const LOOK_MS = 50;

/** Polls `isOver`, and stops waiting for the answer once it has stayed true for `LAST_WORD_MS`. */
export function passOn(passed: Passed, isOver: () => boolean, tls?: ClientTls): Promise<PassedOn> {
  return new Promise((resolve) => {
    let isConnected = false;
    const startedMs = performance.now();
    const answerMsMax = ANSWER_MS_MAX + Math.ceil((passed.text.length / 2 ** 20) * ANSWER_MS_PER_MIB);
    // Counts polls, not time: after a stall of our event loop, the answer may be waiting unread.
    let overLooks = 0;
    const settle = (result: PassedOn): void => {
      clearInterval(watch);
      resolve(result);
      outgoing.destroy();
    };
    const fail = (reason: string): void => settle({ kind: isConnected ? 'unknown' : 'unsent', reason });
    const headers = { ...passed.headers, ...activeSpan()?.headers() };
    const outgoing = (passed.url.startsWith('https:') ? requestTls : request)(
      passed.url,
      { ...tls?.connect(), method: passed.method, headers, agent: false },
      (response) => {
        collect(response).then(
          (body) => settle({ kind: 'answered', statusCode: response.statusCode ?? 0, headers: response.headers, body }),
          (error: unknown) => fail(wordsOf(error)),
        );
      },
    );
    // Nothing is sent before the handshake completes.
    const begun = passed.url.startsWith('https:') ? 'secureConnect' : 'connect';
    outgoing.once('socket', (socket) => socket.once(begun, () => (isConnected = true)));
    outgoing.on('error', (error) => fail(wordsOf(error)));
    const watch = setInterval(() => {
      const waitedMs = performance.now() - startedMs;
      overLooks = isOver() ? overLooks + 1 : 0;
      if (!isConnected && waitedMs > CONNECT_MS_MAX) fail(`no connection within ${CONNECT_MS_MAX} ms`);
      else if (waitedMs > answerMsMax) fail(`no answer within ${answerMsMax} ms`);
      else if (overLooks > LAST_WORD_MS / LOOK_MS) fail('another one leads now');
    }, LOOK_MS);
    outgoing.end(passed.text);
  });
}

async function collect(response: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`its answer has more than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString('utf8'));
}

/**
 * Unwraps an AggregateError (one error per address), which has no message. Checks the shape, because system errors may
 * come from another realm.
 */
function wordsOf(error: unknown): string {
  const ofTls = tlsFault(error);
  if (ofTls !== null) return ofTls;
  const { errors, message } = error as { readonly errors?: unknown; readonly message?: unknown };
  return Array.isArray(errors) ? errors.map(wordsOf).join('; ') : String(message ?? error);
}
