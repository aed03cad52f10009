/** One HTTP or HTTPS request with a buffered answer. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { TlsConnectOptions } from './client-tls.js';
import { connectionFault } from './connection-fault.js';
import type { EgressProxy } from './proxy-of.js';
import { Connections } from './request-of.js';
import { reportConnection, sendRequest } from './send-request.js';
import { faultThrough, requestThrough } from './through-proxy.js';

export type ExchangeOptions = ({ readonly timeoutMs: number } | { readonly signal: AbortSignal }) & {
  /** Default: GET. */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The bearer token for a server of Muster; see `sendRequest`. It is not sent through a `proxy`. */
  readonly token?: string | null | undefined;
  readonly body?: string | Uint8Array;
  readonly tls?: TlsConnectOptions | undefined;
  /** Size limit of the response, because any program may be listening at an address. */
  readonly bytesMax: number;
  /** How the answer becomes its `text`. `latin1` keeps every byte. Default: `utf8`. */
  readonly encoding?: 'utf8' | 'latin1';
  /**
   * Reuses connections from this pool or, with true, from the shared one. A server may close a connection just as it is
   * reused, so set this only for requests that can be repeated.
   */
  readonly keepAlive?: boolean | Connections;
  /** From `proxyOf`, for a request that leaves the cluster. Default: a direct connection, whatever the environment says. */
  readonly proxy?: EgressProxy | null;
  /** With false, the process may end while it waits for the answer. Default true. */
  readonly holdsProcess?: boolean;
  /** Called when a new connection is ready. A request that fails before has had no effect. */
  readonly onConnected?: () => void;
};

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Not Node's global agent, which takes a proxy when `NODE_USE_ENV_PROXY` is set. The limits are the same. */
const SHARED = new Connections(5000, 256);

/** Resolves with an answer of any status. Otherwise rejects with an error that can be shown to a person. */
export function exchange(address: string | URL, options: ExchangeOptions): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const { method = 'GET', body = '', token, tls, bytesMax, keepAlive = false, proxy = null, onConnected } = options;
    const signal = 'signal' in options ? options.signal : undefined;
    signal?.throwIfAborted();
    const url = new URL(address);
    const headers = { ...options.headers, ...(body !== '' && { 'content-length': Buffer.byteLength(body) }) };
    const connections = keepAlive === true ? SHARED : keepAlive || undefined;
    const tunnel = proxy && { proxy, opening: new AbortController() };
    const request =
      tunnel === null
        ? sendRequest(url, { method, headers, body, token, tls, connections, onConnected })
        : requestThrough(tunnel.proxy, url, { method, headers, tls, signal: tunnel.opening.signal }).end(body);
    const release = (): void => {
      clearTimeout(deadline);
      signal?.removeEventListener('abort', onAbort);
    };
    const fail = (error: unknown): void => {
      release();
      reject(new Error(connectionFault(error), { cause: error }));
      request.destroy();
      tunnel?.opening.abort();
    };
    const onAbort = (): void => fail(signal?.reason);
    const deadline =
      'timeoutMs' in options
        ? setTimeout(() => fail(new Error(`no answer within ${options.timeoutMs} ms`)), options.timeoutMs)
        : undefined;
    signal?.addEventListener('abort', onAbort);
    if (options.holdsProcess === false) {
      deadline?.unref();
      request.once('socket', (socket) => socket.unref());
    }
    if (tunnel !== null) reportConnection(request, url, onConnected);
    request.on('error', (error) => fail(proxy === null ? error : faultThrough(proxy, url, error)));
    request.on('response', (response) => {
      textOf(response, bytesMax, options.encoding).then((text) => {
        release();
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      }, fail);
    });
  });
}

async function textOf(response: IncomingMessage, bytesMax: number, encoding: BufferEncoding = 'utf8'): Promise<string> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    bytes += piece.byteLength;
    if (bytes > bytesMax) throw new Error(`its answer exceeds ${bytesMax} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString(encoding);
}
