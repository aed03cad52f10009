/** Connects the gateway to members and coordinators. TLS connections use the current certificates. */
import type { LookupFunction } from 'node:net';
import type { ClientTls, TlsConnectOptions } from '@muster/net';
import { buildConnector } from 'undici';

/** Builds the `connect` option of undici's pools and agents. `lookup` defaults to the system's resolver. */
export function connectorFor(tls: ClientTls, timeoutMs: number, lookup?: LookupFunction): buildConnector.connector {
  let latest: TlsConnectOptions | null = null;
  let connect: buildConnector.connector | null = null;
  return (options, callback) => {
    const now = tls.connect();
    // A new connector also drops TLS sessions that used the old certificates.
    if (connect === null || now !== latest)
      connect = buildConnector({ timeout: timeoutMs, ...(lookup && { lookup }), ...now });
    latest = now;
    connect(options, callback);
  };
}
