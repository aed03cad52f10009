/** Decides whether a caller's client certificate, or its absence, is acceptable. TLS verifies it per connection. */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

export type ClientCerts = 'off' | 'ask' | 'require';

/** Null if the caller is accepted, otherwise the reason with advice. */
export function whyUncertified(socket: Socket | TLSSocket, policy: ClientCerts): string | null {
  if (policy === 'off' || !('authorized' in socket) || socket.authorized) return null;
  const certificate = socket.getPeerCertificate();
  if (Object.keys(certificate).length > 0)
    return `your client certificate is refused (${whyBad(String(socket.authorizationError), certificate.valid_to)})`;
  return policy === 'ask'
    ? null
    : 'this service requires a client certificate, signed by an authority in its tls.caFile (muster: --cert-file and --key-file; services: tls.certFile and tls.keyFile; agents: the option tls)';
}

function whyBad(code: string, validTo: string): string {
  if (code === 'CERT_HAS_EXPIRED') return `it was valid until ${validTo}: renew it`;
  if (/ISSUER|SELF_SIGNED|UNABLE_TO_VERIFY|SIGNATURE/.test(code))
    return 'no authority in tls.caFile of this service has signed it';
  return code;
}
