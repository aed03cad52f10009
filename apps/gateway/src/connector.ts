/** Connects the gateway to members and coordinators. TLS connections use the current certificates. */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import {
  type ClientTls,
  type ConnectLimit,
  limitConnect,
  memberLookup,
  type TlsConnectOptions,
  whyUnproven,
} from '@muster/net';
import { buildConnector } from 'undici';

/** The `connect` option of undici's pools and agents. */
export type Connector = (
  options: buildConnector.Options,
  callback: buildConnector.Callback,
  mayWait?: ConnectLimit['mayWait'],
) => void;

/** `whyUnproven` takes over Node's check, and needs a certificate, which a resumed session lacks. */
const PINNED = { rejectUnauthorized: false, maxCachedSessions: 0 };

/** undici writes nothing before it is given the socket. */
const onceProven =
  (pin: string, callback: buildConnector.Callback): buildConnector.Callback =>
  (error, socket) => {
    if (error !== null) return callback(error, null);
    const fault = whyUnproven(socket as TLSSocket, pin);
    if (fault === null) return callback(null, socket);
    socket.destroy();
    callback(fault, null);
  };

export function connectorFor(tls: ClientTls, timeoutMs: number, lookup = memberLookup): Connector {
  let latest: TlsConnectOptions | null = null;
  let connect: buildConnector.connector | null = null;
  return (options, callback, mayWait) => {
    const now = tls.connect();
    // A new connector also drops TLS sessions that used the old certificates. undici's own time limit is off, because
    // it would include the lookup.
    const { pin, ...known } = now;
    if (connect === null || now !== latest)
      connect = buildConnector({ timeout: 0, lookup, ...known, ...(pin !== undefined && PINNED) });
    latest = now;
    // undici returns the socket, although its types do not say so.
    const socket = (connect as (...given: Parameters<buildConnector.connector>) => unknown)(
      pin === undefined ? options : { ...options, protocol: 'https:' },
      pin === undefined ? callback : onceProven(pin, callback),
    ) as Socket;
    limitConnect(socket, { host: options.hostname, timeoutMs, mayWait });
  };
}
