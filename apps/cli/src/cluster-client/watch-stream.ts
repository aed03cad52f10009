/**
 * Follows `/cluster/watch` until stopped. Moves to the next address on failure, and backs off when all have failed. A
 * silent stream counts as broken, since a healthy one pulses every second. `WhomToBelieve` decides when to switch away
 * from a coordinator that still answers.
 */
import type { WatchMessage } from '@muster/contracts';
import { createParser } from 'eventsource-parser';
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '../exit-codes.js';
import { bearer, openGet, type Token, worded } from './http-json.js';
import { WhomToBelieve } from './whom-to-believe.js';

/** Four missed pulses. */
const QUIET_MS_MAX = 4_000;
/** Prevents a tight loop over addresses that accept connections and close them at once. */
const NEXT_MS = 50;
const RETRY_MS_MIN = 200;
const RETRY_MS_MAX = 2_000;
const MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

export interface WatchListener {
  onMessage(message: WatchMessage): void;
  /** Called on each connection, just before its first message. */
  onConnected(url: string): void;
  /** Called once per outage, when every address has failed. */
  onLost(url: string, why: string): void;
}

/** Resolves when `signal` aborts; never rejects. */
export async function watchCluster(
  urls: readonly string[],
  listener: WatchListener,
  signal: AbortSignal,
  token?: Token,
): Promise<void> {
  let retryMs = RETRY_MS_MIN;
  let isLost = false;
  let failedInARow = 0;
  const believing = new WhomToBelieve(urls, token);
  let url = urls[0];
  while (url !== undefined && !signal.aborted) {
    const followed = url;
    let isHeard = false;
    const why = await followOnce({ url, token }, AbortSignal.any([signal, believing.follow(url)]), (message) => {
      if (!believing.hear(message)) return;
      if (!isHeard) listener.onConnected(followed);
      isHeard = true;
      retryMs = RETRY_MS_MIN;
      isLost = false;
      failedInARow = 0;
      listener.onMessage(message);
    });
    if (signal.aborted) return;
    const { successor } = believing;
    url = successor ?? urls[(urls.indexOf(url) + 1) % urls.length];
    if (successor !== null) continue;
    if (++failedInARow < urls.length) {
      await pause(NEXT_MS, undefined, { signal }).catch(() => {});
      continue;
    }
    if (!isLost) listener.onLost(followed, why);
    isLost = true;
    failedInARow = 0;
    await pause(retryMs, undefined, { signal }).catch(() => {});
    retryMs = Math.min(RETRY_MS_MAX, retryMs * 2);
  }
}

/** One connection; resolves with the reason why it ended. */
function followOnce(
  { url, token }: { readonly url: string; readonly token: Token },
  signal: AbortSignal,
  onMessage: (message: WatchMessage) => void,
): Promise<string> {
  return new Promise((resolve) => {
    const end = (why: string): void => {
      signal.removeEventListener('abort', abort);
      request.destroy();
      resolve(why);
    };
    const abort = (): void => end('is cut off from the others and knows less than was shown');
    const request = openGet(
      `${url}/cluster/watch`,
      { accept: 'text/event-stream', ...bearer(token) },
      QUIET_MS_MAX,
      (response) => {
        if (response.statusCode !== 200) {
          end(`answered ${response.statusCode}`);
          return;
        }
        const parser = createParser({
          maxBufferSize: MESSAGE_BYTES_MAX,
          onError: (error) => end(`sent what is not an event stream: ${error.message}`),
          onEvent: ({ data }) => {
            const message = parseMessage(data);
            if (message !== null) onMessage(message);
          },
        });
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => parser.feed(chunk));
        response.on('end', () => end('closed the stream'));
        response.on('error', (error) => end(messageOf(error)));
      },
    );
    request.on('timeout', () => end(`was silent for ${QUIET_MS_MAX / 1000} s`));
    request.on('error', (error) => void worded(url, error).then((one) => end(messageOf(one))));
    signal.addEventListener('abort', abort);
  });
}

/** Kinds this build does not know are skipped, so that a newer coordinator may send more. */
function parseMessage(data: string): WatchMessage | null {
  try {
    const message: unknown = JSON.parse(data);
    if (typeof message !== 'object' || message === null || !('kind' in message)) return null;
    return ['snapshot', 'member', 'brakes', 'removed', 'pulse'].includes(String(message.kind))
      ? (message as WatchMessage)
      : null;
  } catch {
    return null;
  }
}
