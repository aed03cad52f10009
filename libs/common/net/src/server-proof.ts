/** Decides whether the server at the other end of a TLS connection has proven itself to the holder of a pin. */
import type { X509Certificate } from 'node:crypto';
import { createRequire } from 'node:module';
import type { TLSSocket } from 'node:tls';
import { PIN_DIGITS } from './token-pin.js';

/** The code of the error for a server that has not proven itself. */
export const UNPROVEN = 'ERR_TLS_SERVER_UNPROVEN';

/** Loaded on demand, because a program without a pin does not need it. */
const cryptography = (): typeof import('node:crypto') =>
  createRequire(import.meta.url)('node:crypto') as typeof import('node:crypto');

/** The pin names the public key, so an authority's certificate can be made again without changing it. */
export function pinOfAuthority({ publicKey }: X509Certificate): string {
  const key = publicKey.export({ type: 'spki', format: 'der' });
  return cryptography().createHash('sha256').update(key).digest('hex').slice(0, PIN_DIGITS);
}

export interface SignedCertificate {
  readonly certificate: X509Certificate;
  readonly authority: X509Certificate;
}

/** The server's certificate and the authority that it has sent along; null unless that one has really signed it. */
export function signedCertificateOf(socket: TLSSocket): SignedCertificate | null {
  // Node's types leave out that a server may send no certificate, or none of its issuer.
  const { raw, issuerCertificate } = socket.getPeerCertificate(true) as {
    readonly raw?: Buffer;
    readonly issuerCertificate?: { readonly raw: Buffer };
  };
  if (raw === undefined || issuerCertificate === undefined) return null;
  const { X509Certificate: Certificate } = cryptography();
  try {
    const [certificate, authority] = [new Certificate(raw), new Certificate(issuerCertificate.raw)];
    return certificate.verify(authority.publicKey) ? { certificate, authority } : null;
  } catch {
    // A key of a kind that Node cannot read proves nothing.
    return null;
  }
}

/**
 * Null if the server has proven itself: by a certificate that is trusted for its host name, or by one that the pinned
 * authority has signed. The second may bear any name, because that authority signs only the servers of one cluster, and
 * a server cannot know under which names it is published.
 */
export function whyUnproven(socket: TLSSocket, pin: string): Error | null {
  if (socket.authorized) return null;
  const signed = signedCertificateOf(socket);
  if (signed === null || pinOfAuthority(signed.authority) !== pin) {
    const cause = { code: String(socket.authorizationError), cert: socket.getPeerCertificate() };
    return Object.assign(new Error('the server has not proven itself', { cause }), { code: UNPROVEN });
  }
  const { validFrom, validTo } = signed.certificate;
  if (Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo)) return null;
  return Object.assign(new Error('certificate has expired'), { code: 'ERR_TLS_CERT_EXPIRED' });
}
