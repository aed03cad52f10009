/** Connects the gateway to members and coordinators. TLS connections use the current certificates. */
import { type ClientTls, sharedLookup, type TlsConnectOptions } from '@muster/net';
import { buildConnector } from 'undici';

/** Builds the `connect` option of undici's pools and agents. */
export function connectorFor(tls: ClientTls, timeoutMs: number, lookup = sharedLookup): buildConnector.connector {
  let latest: TlsConnectOptions | null = null;
  let connect: buildConnector.connector | null = null;
  return (options, callback) => {
    const now = tls.connect();
    // A new connector also drops TLS sessions that used the old certificates.
    if (connect === null || now !== latest) connect = buildConnector({ timeout: timeoutMs, lookup, ...now });
    latest = now;
    connect(options, callback);
  };
}
