/** Sends a request to a server of Muster, and with a pin writes nothing until that server has proven itself. */
import type { ClientRequest, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { TlsConnectOptions } from './client-tls.js';
import { bearer, type Connections, requestOf } from './request-of.js';
import { whyUnproven } from './server-proof.js';
import { pinOf, withoutPin } from './token-pin.js';

export interface SendOptions extends Pick<RequestOptions, 'method' | 'lookup' | 'timeout'> {
  readonly headers?: Readonly<Record<string, string | number>>;
  /** Sent as a bearer token. Its pin takes precedence over `tls.pin`. */
  readonly token?: string | null | undefined;
  readonly tls?: TlsConnectOptions | undefined;
  readonly body?: string | Uint8Array;
  /** Reuses connections from this pool. Default: the request has a connection of its own. */
  readonly connections?: Connections | undefined;
  /** Called when a new connection is ready, and its server proven. A request that fails before has had no effect. */
  readonly onConnected?: (() => void) | undefined;
}

/** The pin that each pooled connection has been proven to. */
const proven = new WeakMap<Socket, string>();

/** The same address with `https://`. As in browsers, only the default port changes, from 80 to 443. */
export const withHttps = (url: string): string => url.replace(/^(dns\+)?http:/i, '$1https:');

/** An address that was learned from `seed` is called by HTTPS if the seed was, so that nothing steps down from it. */
export const noWeakerThan = (seed: string, url: string): string =>
  /^(dns\+)?https:/i.test(seed) ? withHttps(url) : url;

/**
 * Returns the request, which ends by itself; the caller listens to it. With a pin it uses TLS, even if the address says
 * `http://`.
 */
export function sendRequest(address: string | URL, options: SendOptions = {}): ClientRequest {
  const { token, tls: { pin: tlsPin, ...tls } = {}, body, connections, onConnected, ...rest } = options;
  const pin = pinOf(token) ?? tlsPin;
  const { href } = new URL(address);
  const url = new URL(pin === undefined ? href : withHttps(href));
  const request = requestOf(url.protocol)(url, {
    ...rest,
    ...tls,
    // Node would refuse the pinned authority, which it does not know. `whyUnproven` takes over its check.
    ...(pin !== undefined && { rejectUnauthorized: false }),
    headers: { ...rest.headers, ...bearer(typeof token === 'string' ? withoutPin(token) : token) },
    agent: connections?.agentFor(url.protocol) ?? false,
  });
  if (pin === undefined) {
    reportConnection(request, url, onConnected);
    return request.end(body);
  }
  // Node writes the head of a request with its first data, so nothing leaves before `end`.
  const sendIfProven = (socket: Socket): void => {
    const fault = proven.get(socket) === pin ? null : whyUnproven(socket as TLSSocket, pin);
    if (fault !== null) return void request.destroy(fault);
    proven.set(socket, pin);
    onConnected?.();
    request.end(body);
  };
  return request
    .once('error', (error) => Object.assign(error, { isPinned: true }))
    .once('socket', (socket) => {
      if (proven.has(socket)) sendIfProven(socket);
      else socket.once('secureConnect', () => sendIfProven(socket));
    });
}

/** Calls `onConnected` when the request's new connection is ready. */
export function reportConnection(request: ClientRequest, { protocol }: URL, onConnected?: () => void): void {
  const ready = protocol === 'https:' ? 'secureConnect' : 'connect';
  if (onConnected !== undefined) request.once('socket', (socket) => socket.once(ready, onConnected));
}
