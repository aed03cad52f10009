/** The requests of a command, with the certificates that were named for it. */
import { bearer, exchange, type HttpAnswer, type TlsConnectOptions } from '@muster/net';

/** For all requests of this process; see `useTlsFiles`. */
let tls: TlsConnectOptions = {};
export const useTls = (options: TlsConnectOptions): void => void (tls = options);
export const tlsInUse = (): TlsConnectOptions => tls;

const BODY_BYTES_MAX = 32 * 1024 * 1024;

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
}

/** Rejects on timeout, or if the answer is not JSON or exceeds `bytesMax`. */
export async function sendJson(
  method: string,
  url: string,
  timeoutMs: number,
  { body, token, bytesMax = BODY_BYTES_MAX }: JsonOptions,
): Promise<JsonAnswer> {
  const headers = { accept: 'application/json', ...(body && { 'content-type': 'application/json' }), ...bearer(token) };
  const text = body === undefined ? '' : JSON.stringify(body);
  return jsonIn(await exchange(url, { method, headers, body: text, tls, timeoutMs, bytesMax }), url);
}

export const getJson = (url: string, timeoutMs: number, options: Omit<JsonOptions, 'body'> = {}): Promise<JsonAnswer> =>
  sendJson('GET', url, timeoutMs, options);

export const postJson = (url: string, body: object, timeoutMs: number, token?: Token): Promise<JsonAnswer> =>
  sendJson('POST', url, timeoutMs, { body, token });

export async function getText(url: string, timeoutMs: number, token?: Token): Promise<TextAnswer> {
  const options = { headers: bearer(token), tls, timeoutMs, bytesMax: BODY_BYTES_MAX };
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
