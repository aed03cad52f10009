/** Explains why a TLS connection failed, and what to do. Pure. */
import { UNPROVEN } from './server-proof.js';

const EXPIRED = 'its certificate has expired, or is not valid yet: renew it there, and look at the clocks';
const UNKNOWN_AUTHORITY =
  'its certificate is signed by an authority that is not known here: name that one in tls.caFile (muster: --ca-file), or use the whole token that `muster server` prints';
const NO_TLS = 'it speaks plain HTTP, not HTTPS: write http://, or give it a certificate';
const NO_TLS_FOR_PIN =
  'it speaks only plain HTTP, so the token was not sent: use an address with HTTPS, or send the token in the clear by leaving out its end from "~" on';
const OTHER_AUTHORITY =
  'its certificate is neither from the server that made the token nor trusted here, so the token was not sent: get a token from this server, or name the authority of its proxy in MUSTER_TLS_CA_FILE';
const WANTS_CERTIFICATE =
  'it wants to see a certificate of an authority that it knows: set tls.certFile and tls.keyFile (muster: --cert-file and --key-file)';

const EXPLANATIONS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: EXPIRED,
  ERR_TLS_CERT_EXPIRED: EXPIRED,
  CERT_NOT_YET_VALID: EXPIRED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNKNOWN_AUTHORITY,
  SELF_SIGNED_CERT_IN_CHAIN: UNKNOWN_AUTHORITY,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNKNOWN_AUTHORITY,
  CERT_SIGNATURE_FAILURE: UNKNOWN_AUTHORITY,
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: WANTS_CERTIFICATE,
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE: WANTS_CERTIFICATE,
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: WANTS_CERTIFICATE,
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: WANTS_CERTIFICATE,
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: 'it refuses our certificate, which has expired: renew it',
};

/** Errors that mean that the reply to the ClientHello was not TLS. */
const NOT_TLS = /wrong version number|packet length too long|unexpected message|record layer failure/;

/** Null for other errors. Checks the shape, because system errors may come from another realm. */
export function tlsFault(error: unknown): string | null {
  const { code, message, cause, cert, isPinned } = error as {
    readonly code?: unknown;
    readonly message?: unknown;
    readonly cause?: unknown;
    readonly isPinned?: boolean;
    readonly cert?: { readonly subjectaltname?: string };
  };
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = (cert?.subjectaltname ?? '').replaceAll(/DNS:|IP Address:/g, '');
    return `its certificate is for ${names === '' ? 'no name' : names}, not for the name in the address: call it by one of its names, or have a certificate issued for this one too`;
  }
  if (code === UNPROVEN) {
    const whyUntrusted = tlsFault(cause);
    return whyUntrusted === null || whyUntrusted === UNKNOWN_AUTHORITY ? OTHER_AUTHORITY : whyUntrusted;
  }
  if (/^(EPROTO$|ERR_SSL_)/.test(String(code)) && NOT_TLS.test(String(message)))
    return isPinned ? NO_TLS_FOR_PIN : NO_TLS;
  const explanation = typeof code === 'string' ? EXPLANATIONS[code] : undefined;
  if (explanation !== undefined) return explanation;
  return typeof cause === 'object' && cause !== null ? tlsFault(cause) : null;
}
