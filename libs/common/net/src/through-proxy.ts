/** A request through a proxy: in absolute form for HTTP, and in a tunnel for HTTPS (RFC 9112, 3.2.2 and 3.2.3). */
import type { ClientRequest, OutgoingHttpHeaders } from 'node:http';
import { createRequire } from 'node:module';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import type { TlsConnectOptions } from './client-tls.js';
import { type EgressProxy, hostOf, portOf, ProxyError } from './proxy-of.js';
import { requestOf } from './request-of.js';

export interface Proxied {
  readonly method: string;
  readonly headers: OutgoingHttpHeaders;
  readonly tls: TlsConnectOptions | undefined;
  /** Closes a tunnel that is still being opened, which destroying the request does not. */
  readonly signal: AbortSignal;
}

const PROXY_AUTHENTICATION_REQUIRED = 407;

export const requestThrough = (proxy: EgressProxy, url: URL, options: Proxied): ClientRequest =>
  url.protocol === 'https:' ? tunnelled(proxy, url, options) : forwarded(proxy, url, options);

/** What an error of a request through `proxy` means. The errors of a tunnel are attributed where they arise. */
export const faultThrough = (proxy: EgressProxy, url: URL, error: Error): Error =>
  url.protocol === 'https:' || error instanceof ProxyError ? error : unreachable(proxy, error);

function forwarded(proxy: EgressProxy, url: URL, { method, headers }: Proxied): ClientRequest {
  const request = requestOf(proxy.url.protocol)(proxy.url, {
    ...toProxy(proxy),
    method,
    path: url.origin + url.pathname + url.search,
    auth: urlToHttpOptions(url).auth,
    headers: { ...headers, ...proxy.headers, host: url.host },
  });
  return request.once('response', ({ statusCode }) => {
    if (statusCode === PROXY_AUTHENTICATION_REQUIRED) request.emit('error', refusal(proxy, statusCode));
  });
}

function tunnelled(proxy: EgressProxy, url: URL, { method, headers, tls, signal }: Proxied): ClientRequest {
  const authority = `${url.hostname}:${portOf(url)}`;
  const createConnection = (_: unknown, done: (error: Error | null, socket: Duplex) => void): undefined => {
    const fail = done as (error: Error) => void;
    requestOf(proxy.url.protocol)(proxy.url, {
      ...toProxy(proxy),
      method: 'CONNECT',
      path: authority,
      headers: { ...proxy.headers, host: authority },
      signal,
    })
      .on('error', (error) => fail(unreachable(proxy, error)))
      .once('connect', ({ statusCode = 0 }, socket) => {
        if (statusCode >= 200 && statusCode < 300) {
          const { connect } = createRequire(import.meta.url)('node:tls') as typeof import('node:tls');
          return done(null, connect({ socket, host: hostOf(url), servername: serverNameOf(url), ...tls }));
        }
        socket.destroy();
        fail(refusal(proxy, statusCode));
      })
      .end();
  };
  return requestOf(url.protocol)(url, { method, headers, createConnection, defaultPort: 443 });
}

/** Without a server name, Node would check the proxy's certificate against the header `Host`. */
const toProxy = ({ url }: EgressProxy) => ({ agent: false, servername: serverNameOf(url) });
const serverNameOf = (url: URL): string => (isIP(hostOf(url)) === 0 ? hostOf(url) : '');

function unreachable({ variable }: EgressProxy, error: Error): ProxyError {
  const { code = 'no answer' } = error as NodeJS.ErrnoException;
  return new ProxyError(`the connection to the proxy in ${variable} failed (${code})`);
}

function refusal({ variable }: EgressProxy, status: number): ProxyError {
  const advice =
    status === PROXY_AUTHENTICATION_REQUIRED || status === 401
      ? 'it wants a valid log-in, as in http://USER:PASSWORD@HOST:PORT'
      : 'allow the host there, or list it in NO_PROXY';
  return new ProxyError(`the proxy in ${variable} answered ${status}: ${advice}`);
}
