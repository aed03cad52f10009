/** Whether a caller may go on with the certificate that it showed, or with none. Judged once for each connection. */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

export type ClientCerts = 'off' | 'ask' | 'require';

/** Null when it may; else why not, and what to do. */
export function whyUncertified(socket: Socket | TLSSocket, asked: ClientCerts): string | null {
  if (asked === 'off' || !('authorized' in socket) || socket.authorized) return null;
  const certificate = socket.getPeerCertificate();
  if (Object.keys(certificate).length > 0)
    return `your client certificate is refused (${whyBad(String(socket.authorizationError), certificate.valid_to)})`;
  return asked === 'ask'
    ? null
    : 'this service requires a client certificate, signed by an authority in its tls.caFile (muster: --cert-file and --key-file; services: tls.certFile and tls.keyFile; agents: the option tls)';
}

function whyBad(code: string, validTo: string): string {
  if (code === 'CERT_HAS_EXPIRED') return `it was valid until ${validTo}: renew it`;
  if (/ISSUER|SELF_SIGNED|UNABLE_TO_VERIFY|SIGNATURE/.test(code))
    return 'no authority in tls.caFile of this service has signed it';
  return code;
}
