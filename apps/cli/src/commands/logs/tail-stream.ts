/** Follows `/logs/tail`. After a break it resumes at the last event, through any gateway or consumer. */
import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '@muster/base';
import type { StoredLog } from '@muster/contracts';
import { connectionFault, type SendOptions, sendRequest } from '@muster/net';
import { createParser } from 'eventsource-parser';
import { tlsInUse } from '../../cluster-client/http-json.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { Refusal } from './consumers.js';
import type { LogApi } from './log-api.js';

export type TailUpdate =
  | { readonly kind: 'log'; readonly record: StoredLog }
  /** `fault` is null while records can arrive. The first update is always of this kind. */
  | { readonly kind: 'state'; readonly fault: string | null };

/** Three missed pulses. */
const QUIET_MS_MAX = 16_000;
const RETRY_MS = 500;
const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

/** Ends when `signal` aborts. Throws if the first connection fails, or a later one is forbidden. */
export async function* followTail(api: LogApi, query: string, signal: AbortSignal): AsyncGenerator<TailUpdate> {
  let lastId = '';
  while (!signal.aborted) {
    const resume: Record<string, string> = lastId === '' ? {} : { 'last-event-id': lastId };
    const updates: TailUpdate[] = [];
    const parser = createParser({
      maxBufferSize: MESSAGE_BYTES_MAX,
      onEvent: ({ event, id, data }) => {
        if (event === 'log') updates.push({ kind: 'log', record: JSON.parse(data) as StoredLog });
        if (event === 'pulse')
          updates.push({ kind: 'state', fault: (JSON.parse(data) as { fault: string | null }).fault });
        lastId = id ?? lastId;
      },
    });
    try {
      const response = await api.first((base, token) =>
        open(`${base}/tail?${query}`, { headers: resume, token }, signal),
      );
      for await (const chunk of response.setEncoding('utf8')) {
        parser.feed(chunk as string);
        yield* updates.splice(0);
      }
    } catch (error) {
      if (signal.aborted) return;
      // A broken stream is not reported unless the next connection fails too.
      if (error instanceof CliError) {
        if (lastId === '' || error.exitCode !== EXIT.noCluster) throw error;
        yield { kind: 'state', fault: messageOf(error).replace(/\.\n.*/s, '') };
      }
    }
    await pause(RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
}

async function open(
  url: string,
  { headers, token }: Pick<SendOptions, 'headers' | 'token'>,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  signal.throwIfAborted();
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = { tls: tlsInUse(), token, headers: { accept: 'text/event-stream', ...headers } };
    const request = sendRequest(url, { ...options, timeout: QUIET_MS_MAX }).on('response', resolve);
    const end = (): void => void request.destroy(new Error(`no answer for ${QUIET_MS_MAX / 1000} s`));
    signal.addEventListener('abort', end);
    request.on('timeout', end).on('close', () => signal.removeEventListener('abort', end));
    request.on('error', (error) => reject(new Error(connectionFault(error), { cause: error })));
  });
  if (response.headers['content-type']?.startsWith('text/event-stream') === true) return response;
  throw new Refusal(response.statusCode ?? 0, await json(response).catch(() => null));
}
