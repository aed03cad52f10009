/**
 * One connection to one coordinator's `/cluster/watch`: opens it, reads messages, notices when it goes silent.
 *
 * Ends with a reason and never rejects; what to do then is the watcher's business.
 */
import { type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { type ClientTls, tlsFault } from '@muster/agent';
import type { WatchMessage } from '@muster/contracts';
import { createParser } from 'eventsource-parser';
import { isLongPulse, readLongPulse, readMessage } from './read-message.js';

/** A snapshot of ten thousand members fits. Characters. */
const MESSAGE_CHARACTERS_MAX = 32 * 1024 * 1024;

export interface WatchStreamOptions {
  readonly url: URL;
  readonly token?: string | undefined;
  readonly tls?: ClientTls | undefined;
  /** Longest time without a byte, the answer's head included. Milliseconds, > 0. */
  readonly silenceMs: number;
  readonly signal: AbortSignal;
  readonly onMessage: (message: WatchMessage) => void;
  /** A message that this build does not read; it was left out. */
  readonly onUnreadable: (reason: string) => void;
}

/** Resolves with the reason for the end. */
export function readWatchStream({
  url,
  token,
  tls,
  silenceMs,
  signal,
  onMessage,
  onUnreadable,
}: WatchStreamOptions): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<string>();
  const outgoing = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, {
    ...tls?.connect(),
    agent: false,
    headers: { accept: 'text/event-stream', ...(token === undefined ? {} : { authorization: `Bearer ${token}` }) },
  });
  // Only incoming bytes prove that the stream is alive; an open socket does not.
  const silence = setTimeout(() => end(`no word for ${silenceMs} ms`), silenceMs);
  let isEnded = false;
  const end = (reason: string): void => {
    isEnded = true;
    clearTimeout(silence);
    signal.removeEventListener('abort', leave);
    outgoing.destroy();
    resolve(reason);
  };
  // Not the option `signal` of the request: Node formats a stack trace for it, which loads a source map.
  const leave = (): void => end('this gateway left the stream');
  signal.addEventListener('abort', leave);
  const texts: string[] = [];
  const parser = createParser({
    maxBufferSize: MESSAGE_CHARACTERS_MAX,
    onEvent: ({ data }) => void texts.push(data),
    onError: ({ type, message }) => {
      if (type === 'max-buffer-size-exceeded') end(message);
    },
  });
  const take = async (answer: IncomingMessage, chunk: string): Promise<void> => {
    silence.refresh();
    parser.feed(chunk);
    for (const text of texts.splice(0)) {
      const isLong = isLongPulse(text);
      // Later messages must not overtake it.
      if (isLong) answer.pause();
      const message = isLong ? await readLongPulse(text) : readMessage(text);
      if (isEnded) return;
      if (message.kind === 'unreadable') onUnreadable(message.reason);
      else onMessage(message);
    }
    answer.resume();
  };
  outgoing.on('error', (error) => end(tlsFault(error) ?? error.message));
  outgoing.on('response', (answer: IncomingMessage) => {
    if (answer.statusCode !== 200) {
      end(`answered ${answer.statusCode}`);
      return;
    }
    answer.setEncoding('utf8');
    answer.on('data', (chunk: string) => void take(answer, chunk).catch((error: Error) => end(error.message)));
    answer.on('error', (error) => end(error.message));
    answer.on('close', () => end('the coordinator closed the stream'));
  });
  if (signal.aborted) leave();
  else outgoing.end();
  return promise;
}
