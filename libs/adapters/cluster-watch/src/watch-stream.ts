/** One connection to `/cluster/watch`: opens it, reads its events in order, and notices when it falls silent. */
import type { IncomingMessage } from 'node:http';
import { connectionFault, sendRequest, type TlsConnectOptions } from '@muster/net';
import { createParser } from 'eventsource-parser';
import { whyRefused, whyUnreached } from './stream-faults.js';

/** A snapshot of ten thousand members fits. */
const EVENT_CHARACTERS_MAX = 32 * 1024 * 1024;

export interface WatchStreamOptions {
  readonly url: URL;
  readonly token: string | null | undefined;
  /** Advice for error messages on how to give this program a token. */
  readonly tokenHint: string;
  readonly tls: TlsConnectOptions | undefined;
  /** Longest time without a byte, the answer's head included. Milliseconds, > 0. */
  readonly silenceMs: number;
  /** True: the stream does not keep the process alive. */
  readonly isBackground: boolean;
  readonly signal: AbortSignal;
  /** Later events wait for a promise. An error ends the stream. */
  readonly onEvent: (data: string) => Promise<void> | void;
}

/** Resolves with the reason why the stream ended. Rejects only if the options do not make a valid request. */
export function readWatchStream(options: WatchStreamOptions): Promise<string> {
  const { url, token, tls, silenceMs, signal } = options;
  return new Promise((resolve) => {
    const request = sendRequest(url, { token, tls, headers: { accept: 'text/event-stream' } });
    let chunks = 0;
    // If this process was stalled, events may wait unread in the socket. They are read before silence is reported.
    const silence = setTimeout(() => {
      const before = chunks;
      setImmediate(() => chunks === before && end(`no word for ${silenceMs} ms`));
    }, silenceMs);
    const end = (reason: string): void => {
      clearTimeout(silence);
      signal.removeEventListener('abort', leave);
      request.destroy();
      resolve(reason);
    };
    // Avoid the request's `signal` option: Node formats a stack trace for it, which loads a source map.
    const leave = (): void => end('the stream was left');
    signal.addEventListener('abort', leave);
    if (options.isBackground) {
      silence.unref();
      request.on('socket', (socket) => socket.unref());
    }
    request.on('error', (error) => end(whyUnreached(error)));
    request.on('response', (answer) => {
      // Node's message is only `aborted`, whichever side caused it.
      answer.setEncoding('utf8').on('error', () => end('it broke off the stream'));
      if (!isStream(answer)) return void whyRefused(answer, options).then(end);
      answer.on('data', () => (chunks++, silence.refresh()));
      readEvents(answer, options.onEvent, end);
    });
  });
}

const isStream = ({ statusCode, headers }: IncomingMessage): boolean =>
  statusCode === 200 && headers['content-type']?.startsWith('text/event-stream') === true;

function readEvents(answer: IncomingMessage, onEvent: WatchStreamOptions['onEvent'], end: (why: string) => void): void {
  const events: string[] = [];
  const parser = createParser({
    maxBufferSize: EVENT_CHARACTERS_MAX,
    onEvent: ({ data }) => void events.push(data),
    onError: ({ type }) => type === 'max-buffer-size-exceeded' && end('it sends an event without an end'),
  });
  const take = async (chunk: string): Promise<void> => {
    parser.feed(chunk);
    for (const data of events.splice(0)) {
      const reading = onEvent(data);
      if (reading === undefined) continue;
      answer.pause();
      await reading;
    }
    answer.resume();
  };
  answer.on('data', (chunk: string) => void take(chunk).catch((error: unknown) => end(connectionFault(error))));
  answer.on('close', () => end('it closed the stream'));
}
