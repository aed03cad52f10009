/** The requests of a command, with the certificates that were named for it. */
import { systemTimers, type Timers } from '@muster/base';
import { exchange, type HttpAnswer, type TlsConnectOptions } from '@muster/net';

/** For all requests of this process; see `useTlsFiles`. */
let tls: TlsConnectOptions = {};
export const useTls = (options: TlsConnectOptions): void => void (tls = options);
export const tlsInUse = (): TlsConnectOptions => tls;

const BODY_BYTES_MAX = 32 * 1024 * 1024;
/** Servers queue reads by user agent, so a command does not wait behind a flood from the same address. */
const USER_AGENT = { 'user-agent': 'muster' };
const OVERLOADED_RETRIES = 2;
/** The `Retry-After` of an overloaded server. Milliseconds. */
const OVERLOADED_PAUSE_MS = 1000;

/** A bearer token; null or undefined sends none. */
export type Token = string | null | undefined;

export interface JsonAnswer {
  readonly status: number;
  readonly body: unknown;
}

export interface TextAnswer {
  readonly status: number;
  readonly text: string;
  /** The server's `Date` header, accurate to a second; null if absent. Milliseconds since 1970. */
  readonly clockUnixMs: number | null;
}

interface JsonOptions {
  readonly body?: object | undefined;
  readonly token?: Token;
  readonly bytesMax?: number;
  /** Called with 0 once the request may have reached the server, and then with the status of its answer. */
  readonly onStatus?: (status: number) => void;
}

/** Rejects on timeout, or if the answer is not JSON or exceeds `bytesMax`. */
export async function sendJson(
  method: string,
  url: string,
  timeoutMs: number,
  { body, token, bytesMax = BODY_BYTES_MAX, onStatus }: JsonOptions,
): Promise<JsonAnswer> {
  const headers = {
    ...USER_AGENT,
    accept: 'application/json',
    ...(body && { 'content-type': 'application/json' }),
  };
  const text = body === undefined ? '' : JSON.stringify(body);
  const onConnected = (): void => onStatus?.(0);
  const answer = await exchange(url, { method, headers, body: text, token, tls, timeoutMs, bytesMax, onConnected });
  onStatus?.(answer.status);
  return jsonIn(answer, url);
}

export const getJson = (url: string, timeoutMs: number, options: Omit<JsonOptions, 'body'> = {}): Promise<JsonAnswer> =>
  retryOverloaded((leftMs) => sendJson('GET', url, leftMs, options), timeoutMs);

/** Repeats a read that was shed, as long as `timeoutMs` leaves time for the pause and as much for the answer. */
export async function retryOverloaded(
  read: (leftMs: number) => Promise<JsonAnswer>,
  timeoutMs: number,
  timers: Pick<Timers, 'nowMs' | 'sleep'> = systemTimers,
): Promise<JsonAnswer> {
  const untilMs = timers.nowMs() + timeoutMs;
  let answer = await read(timeoutMs);
  for (let retry = 0; retry < OVERLOADED_RETRIES && isOverloaded(answer); retry++) {
    const leftMs = Math.round(untilMs - timers.nowMs() - OVERLOADED_PAUSE_MS);
    if (leftMs < OVERLOADED_PAUSE_MS) break;
    await timers.sleep(OVERLOADED_PAUSE_MS);
    answer = await read(leftMs);
  }
  return answer;
}

export const isOverloaded = ({ status, body }: JsonAnswer): boolean =>
  status === 503 && (body as { code?: unknown } | null)?.code === 'OVERLOADED';

export const postJson = (url: string, body: object, timeoutMs: number, token?: Token): Promise<JsonAnswer> =>
  sendJson('POST', url, timeoutMs, { body, token });

export async function getText(url: string, timeoutMs: number, token?: Token): Promise<TextAnswer> {
  const options = { headers: USER_AGENT, token, tls, timeoutMs, bytesMax: BODY_BYTES_MAX };
  const { status, headers, text } = await exchange(url, options);
  const clockUnixMs = Date.parse(headers.date ?? '');
  return { status, text, clockUnixMs: Number.isNaN(clockUnixMs) ? null : clockUnixMs };
}

function jsonIn({ status, text }: HttpAnswer, url: string): JsonAnswer {
  try {
    return { status, body: JSON.parse(text) };
  } catch {
    throw new Error(`${url} answered ${status}, but not with JSON: is this a Muster gateway or coordinator?`);
  }
}
