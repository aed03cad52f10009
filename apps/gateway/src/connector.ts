/** Connects the gateway to members and coordinators. TLS connections use the current certificates. */
import type { Socket } from 'node:net';
import { type ClientTls, type ConnectLimit, limitConnect, memberLookup, type TlsConnectOptions } from '@muster/net';
import { buildConnector } from 'undici';

/** The `connect` option of undici's pools and agents. */
export type Connector = (
  options: buildConnector.Options,
  callback: buildConnector.Callback,
  mayWait?: ConnectLimit['mayWait'],
) => void;

export function connectorFor(tls: ClientTls, timeoutMs: number, lookup = memberLookup): Connector {
  let latest: TlsConnectOptions | null = null;
  let connect: buildConnector.connector | null = null;
  return (options, callback, mayWait) => {
    const now = tls.connect();
    // A new connector also drops TLS sessions that used the old certificates. undici's own time limit is off, because
    // it would include the lookup.
    if (connect === null || now !== latest) connect = buildConnector({ timeout: 0, lookup, ...now });
    latest = now;
    // undici returns the socket, although its types do not say so.
    const socket = (connect as (...given: Parameters<buildConnector.connector>) => unknown)(
      options,
      callback,
    ) as Socket;
    limitConnect(socket, { host: options.hostname, timeoutMs, mayWait });
  };
}
