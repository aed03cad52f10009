/** HTTP requests with a deadline and a size limit. Uses node:http, since a larger client takes too long to load. */
import type { ClientRequest, IncomingMessage } from 'node:http';

// An import of node:http would also load its WebSocket client and TLS, which takes as long as the rest of a command.
const http = process.getBuiltinModule('node:http');
const https = () => process.getBuiltinModule('node:https');

/** `node:https` options for all requests of this process; see `useTlsFiles`. */
let tls: object = {};
export const useTls = (options: object): void => void (tls = options);

const BODY_BYTES_MAX = 32 * 1024 * 1024;

export interface JsonAnswer {
  readonly status: number;
  readonly body: unknown;
}

export function openGet(
  url: string,
  headers: Readonly<Record<string, string>>,
  timeoutMs: number,
  onResponse: (response: IncomingMessage) => void,
): ClientRequest {
  return url.startsWith('https:')
    ? https().get(url, { ...tls, agent: false, headers, timeout: timeoutMs }, onResponse)
    : http.get(url, { agent: false, headers, timeout: timeoutMs }, onResponse);
}

/** Replaces a TLS error with a readable one. The module that explains it is loaded only for HTTPS. */
export async function worded(url: string, error: Error): Promise<Error> {
  if (!url.startsWith('https:')) return error;
  const { tlsFault } = await import('@muster/agent');
  const words = tlsFault(error);
  return words === null ? error : new Error(words, { cause: error });
}

/** A bearer token; null or undefined sends none. */
export type Token = string | null | undefined;
export const bearer = (token: Token): Record<string, string> =>
  typeof token === 'string' ? { authorization: `Bearer ${token}` } : {};

/** Rejects on timeout, or if the body is not JSON or exceeds `bytesMax`. */
export const getJson = (
  url: string,
  timeoutMs: number,
  { token, bytesMax = BODY_BYTES_MAX }: { readonly token?: Token; readonly bytesMax?: number } = {},
): Promise<JsonAnswer> =>
  exchange(url, { timeoutMs, bytesMax }, (onResponse) =>
    openGet(url, { accept: 'application/json', ...bearer(token) }, timeoutMs, onResponse),
  );

/** Like `getJson`, but posts a JSON body. */
export const postJson = (url: string, body: object, timeoutMs: number, token?: Token): Promise<JsonAnswer> =>
  sendJson('POST', url, timeoutMs, { body, token });

/** Like `getJson`, for any method and with an optional body. */
export function sendJson(
  method: string,
  url: string,
  timeoutMs: number,
  { body, token }: { readonly body?: object | undefined; readonly token?: Token },
): Promise<JsonAnswer> {
  const [open, ofTls] = url.startsWith('https:') ? [https().request, tls] : [http.request, {}];
  const text = body === undefined ? '' : JSON.stringify(body);
  const headers: Record<string, string | number> = { accept: 'application/json', ...bearer(token) };
  if (body !== undefined)
    Object.assign(headers, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) });
  return exchange(url, { timeoutMs, bytesMax: BODY_BYTES_MAX }, (onResponse) => {
    const request = open(url, { ...ofTls, method, agent: false, headers, timeout: timeoutMs }, onResponse);
    request.end(text);
    return request;
  });
}

/** Like `getJson`, but returns the body as text. */
export const getText = (url: string, timeoutMs: number, token?: Token): Promise<TextAnswer> =>
  exchangeText(url, { timeoutMs, bytesMax: BODY_BYTES_MAX }, (onResponse) =>
    openGet(url, bearer(token), timeoutMs, onResponse),
  );

export interface TextAnswer {
  readonly status: number;
  readonly text: string;
  /** The server's `Date` header, accurate to a second; null if absent. Milliseconds since 1970. */
  readonly clockUnixMs: number | null;
}
interface Limits {
  readonly timeoutMs: number;
  readonly bytesMax: number;
}
type Open = (onResponse: (response: IncomingMessage) => void) => ClientRequest;

async function exchange(url: string, limits: Limits, open: Open): Promise<JsonAnswer> {
  const { status, text } = await exchangeText(url, limits, open);
  try {
    return { status, body: JSON.parse(text) };
  } catch {
    throw new Error(`${url} answered ${status}, but not with JSON: is this a Muster gateway or coordinator?`);
  }
}

function exchangeText(url: string, { timeoutMs, bytesMax }: Limits, open: Open): Promise<TextAnswer> {
  return new Promise((resolve, reject) => {
    const deadline = setTimeout(
      () => request.destroy(new Error(`${url} did not answer within ${timeoutMs} ms`)),
      timeoutMs,
    );
    const request = open((response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > bytesMax) request.destroy(new Error(`${url} answered with more than ${bytesMax} bytes`));
        else chunks.push(chunk);
      });
      response.on('error', reject);
      response.on('end', () => {
        clearTimeout(deadline);
        const clockUnixMs = Date.parse(response.headers.date ?? '');
        resolve({
          status: response.statusCode ?? 0,
          text: Buffer.concat(chunks).toString('utf8'),
          clockUnixMs: Number.isNaN(clockUnixMs) ? null : clockUnixMs,
        });
      });
    });
    request.on('error', (error) => {
      clearTimeout(deadline);
      void worded(url, error).then(reject);
    });
  });
}
