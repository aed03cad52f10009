/**
 * Trusted CAs and client certificate, with the same options as an agent. The files are checked periodically and
 * reloaded if changed. An invalid change, such as a key that does not match its certificate, is ignored.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { SecureContext } from 'node:tls';

/** Names of PEM files. */
export interface ClientTlsOptions {
  /** Authorities that signed the certificates of others. Default: those that Node knows. */
  readonly caFile?: string | undefined;
  /** Client certificate and key, for servers that require one. */
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  /** The name expected in server certificates, instead of the host name. */
  readonly serverName?: string | undefined;
}

/** Options for `node:https`. The same object until a file changes. */
export interface TlsConnectOptions {
  readonly secureContext: SecureContext;
  readonly servername?: string;
}

const LOOK_MS = 10_000;

export class Tls {
  private latest: { readonly texts: string; readonly connect: TlsConnectOptions } | null = null;
  private lookedMs = 0;

  constructor(private readonly options: ClientTlsOptions) {}

  /** Options for a new connection. Throws if the files have never loaded. */
  connect(): TlsConnectOptions {
    const nowMs = performance.now();
    if (this.latest !== null && nowMs - this.lookedMs < LOOK_MS) return this.latest.connect;
    this.lookedMs = nowMs;
    try {
      this.latest = this.read();
    } catch (error) {
      if (this.latest === null) throw error;
    }
    return this.latest.connect;
  }

  private read(): NonNullable<Tls['latest']> {
    const { caFile, certFile, keyFile, serverName } = this.options;
    const read = {
      ...(caFile !== undefined && { ca: readFileSync(caFile, 'utf8') }),
      ...(certFile !== undefined && { cert: readFileSync(certFile, 'utf8') }),
      ...(keyFile !== undefined && { key: readFileSync(keyFile, 'utf8') }),
    };
    const texts = JSON.stringify(read);
    if (this.latest?.texts === texts) return this.latest;
    // Loaded on demand: TLS takes more memory than the rest of a client.
    const { createSecureContext } = createRequire(import.meta.url)('node:tls') as typeof import('node:tls');
    try {
      const secureContext = createSecureContext(read);
      return { texts, connect: { secureContext, ...(serverName !== undefined && { servername: serverName }) } };
    } catch (error) {
      const files = [caFile, certFile, keyFile].filter((file) => file !== undefined).join(', ');
      throw new Error(`${files}: no certificate that can be used (${(error as Error).message})`, { cause: error });
    }
  }
}

const UNKNOWN_AUTHORITY = /^(UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_SELF_SIGNED_)/;

/** Advice for a failed TLS connection; null for other errors. */
export function tlsFault({ code = '', message }: Error & { readonly code?: string }): string | null {
  if (UNKNOWN_AUTHORITY.test(code))
    return `its certificate is signed by an authority that is not known here: name that one in tls.caFile (${code})`;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its certificate is for another name than the address has: use that name, or set tls.serverName (${code})`;
  if (code === 'EPROTO' && /wrong version number|packet length/.test(message))
    return 'it speaks plain HTTP: write http:// in the address';
  return null;
}
