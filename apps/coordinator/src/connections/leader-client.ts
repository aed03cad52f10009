/**
 * Forwards a request to the leader. Distinguishes the outcomes that matter for a retry: answered, not delivered, and
 * unknown. A request that must not be repeated gets a connection of its own, because the other end could close a pooled
 * one just as it is reused.
 */
import type { IncomingMessage } from 'node:http';
import { activeSpan } from '@muster/base';
import { type ClientTls, Connections, exchange } from '@muster/net';

export interface Passed {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The body; empty for none. */
  readonly text: string;
  /** A repeatable request uses pooled connections, does not wait for a former leader, and is never `unsent`. */
  readonly isRepeatable?: boolean;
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
const POLL_MS = 50;
/** Node accepts one connection in each turn of its event loop, so a busy leader takes few new ones. */
const POOL = new Connections(30_000, 256);

/** Polls `isOver`, and stops waiting for the answer once it has stayed true for `LAST_WORD_MS`. */
export async function passOn(passed: Passed, isOver: () => boolean, tls?: ClientTls): Promise<PassedOn> {
  const { isRepeatable = false } = passed;
  let isConnected = isRepeatable;
  const startedMs = performance.now();
  const answerMsMax = ANSWER_MS_MAX + Math.ceil((passed.text.length / 2 ** 20) * ANSWER_MS_PER_MIB);
  const waiting = new AbortController();
  const giveUp = (reason: string): void => waiting.abort(new Error(reason));
  // Counts polls, not time: after a stall of our event loop, the answer may be waiting unread.
  let overPolls = 0;
  const watch = setInterval(() => {
    const waitedMs = performance.now() - startedMs;
    overPolls = isOver() ? overPolls + 1 : 0;
    if (!isConnected && waitedMs > CONNECT_MS_MAX) giveUp(`no connection within ${CONNECT_MS_MAX} ms`);
    else if (waitedMs > answerMsMax) giveUp(`no answer within ${answerMsMax} ms`);
    else if (overPolls > (isRepeatable ? 0 : LAST_WORD_MS / POLL_MS)) giveUp('another one leads now');
  }, POLL_MS);
  try {
    const { status, headers, text } = await exchange(passed.url, {
      method: passed.method,
      headers: { ...passed.headers, ...activeSpan()?.headers() },
      body: passed.text,
      tls: tls?.connect(),
      signal: waiting.signal,
      bytesMax: ANSWER_BYTES_MAX,
      ...(isRepeatable ? { keepAlive: POOL } : { onConnected: () => (isConnected = true) }),
    });
    return { kind: 'answered', statusCode: status, headers, body: JSON.parse(text) };
  } catch (error) {
    return { kind: isConnected ? 'unknown' : 'unsent', reason: (error as Error).message };
  } finally {
    clearInterval(watch);
  }
}
