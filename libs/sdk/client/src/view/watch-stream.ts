/**
 * One connection to `/cluster/watch` of a coordinator or gateway: reads events and detects silence.
 *
 * Resolves with a reason and never rejects; the follower decides what comes next. Does not keep the process alive.
 */
import type { IncomingMessage } from 'node:http';
import { requestOf } from '../http/request-of.js';
import { type TlsConnectOptions, tlsFault } from '../tls.js';
import { EventReader } from './event-reader.js';
import { type News, readNews } from './read-news.js';

/** Three pulses. Milliseconds. */
const SILENCE_MS_MAX = 3000;
/** How much of a refusal is read for its reason. Characters. */
const REFUSAL_LENGTH_MAX = 4096;

export interface WatchStreamOptions {
  /** With a slash at its end. */
  readonly address: string;
  readonly token: string | undefined;
  /** For an address at `https://`. */
  readonly tls: TlsConnectOptions | null;
  readonly signal: AbortSignal;
  readonly onNews: (news: News) => void;
}

/** Resolves with the reason for the end. */
export function readWatchStream({ address, token, tls, signal, onNews }: WatchStreamOptions): Promise<string> {
  return new Promise((resolve) => {
    const url = new URL('cluster/watch?detail=brief', address);
    const headers = {
      accept: 'text/event-stream',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    };
    const outgoing = requestOf(url.protocol)(url, { ...tls, agent: false, signal, headers });
    const end = (reason: string): void => {
      clearTimeout(silence);
      outgoing.destroy();
      resolve(reason);
    };
    let heard = 0;
    // If this process was stalled, events may be unread in the socket. Read them before reporting silence.
    const silence = setTimeout(() => {
      const before = heard;
      setImmediate(() => {
        if (heard === before) end(`no word for ${SILENCE_MS_MAX} ms`);
      });
    }, SILENCE_MS_MAX).unref();
    const hear = (): void => {
      heard += 1;
      silence.refresh();
    };
    outgoing.on('socket', (socket) => socket.unref());
    outgoing.on('error', (error) => end(tlsFault(error) ?? wordsFor(error)));
    outgoing.on('response', (answer) => {
      // Node's message is only `aborted`, whichever side caused it.
      answer.setEncoding('utf8').on('error', () => end('it broke off the stream'));
      if (isStream(answer)) readNewsOf(answer, { hear, onNews, end });
      else void whyRefused(answer, token !== undefined).then(end);
    });
    outgoing.end();
  });
}

const isStream = ({ statusCode, headers }: IncomingMessage): boolean =>
  statusCode === 200 && headers['content-type']?.startsWith('text/event-stream') === true;

function readNewsOf(
  answer: IncomingMessage,
  to: { readonly hear: () => void; readonly onNews: (news: News) => void; readonly end: (reason: string) => void },
): void {
  const reader = new EventReader((data) => {
    const news = readNews(data);
    if (news !== null) to.onNews(news);
  });
  answer.on('data', (text: string) => {
    to.hear();
    try {
      reader.push(text);
    } catch (error) {
      to.end((error as Error).message);
    }
  });
  answer.on('close', () => to.end('it closed the stream'));
}

/** Explains a refusal, with advice where possible. */
async function whyRefused(answer: IncomingMessage, hasToken: boolean): Promise<string> {
  const { statusCode } = answer;
  let text = '';
  try {
    for await (const piece of answer) if ((text += String(piece)).length > REFUSAL_LENGTH_MAX) break;
  } catch {
    // The status says enough.
  }
  const said = messageIn(text);
  if (statusCode === 401)
    return hasToken
      ? 'it does not know our token (401): bring one with the role viewer'
      : 'it wants a token with the role viewer (401): set the option token, or MUSTER_TOKEN';
  if (said !== null && statusCode !== 200 && statusCode !== 404) return `${said} (${statusCode})`;
  return `it answers ${statusCode}${statusCode === 200 ? ' with something else' : ''}, so it is no coordinator or gateway of Muster: check the address`;
}

function messageIn(text: string): string | null {
  try {
    const { message } = JSON.parse(text) as { readonly message?: unknown };
    return typeof message === 'string' ? message.slice(0, 300) : null;
  } catch {
    return null;
  }
}

/** When all addresses of a name fail, the aggregate error has an empty message. */
function wordsFor(error: Error & { readonly code?: string; readonly errors?: readonly Error[] }): string {
  const { message, code, errors } = error;
  if (code === 'ECONNREFUSED') return 'nobody listens there (ECONNREFUSED)';
  if (code?.startsWith('HPE_')) return 'it does not speak HTTP: check the address';
  return message === '' ? (errors?.[0]?.message ?? code ?? 'no connection') : message;
}
