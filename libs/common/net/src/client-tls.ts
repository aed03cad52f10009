/**
 * The client certificate and the trusted CAs for outgoing TLS. The files are checked at each connection and reloaded if
 * they changed, so a renewal needs no restart. An invalid change, such as a key that does not match, is ignored.
 */
import { statSync } from 'node:fs';
import type { SecureContext } from 'node:tls';
import { readPem, secureContextOf } from './pem.js';

/** Names of PEM files. */
export interface ClientTlsOptions {
  /** Authorities that signed the certificates of others. Default: those that Node knows. */
  readonly caFile?: string | undefined;
  /** Returns the certificates of the authorities, in PEM, if there is no `caFile`. It is called once they are needed. */
  readonly listAuthorities?: (() => string[]) | undefined;
  /** Client certificate and key, for servers that require one. */
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  /** The name expected in server certificates, instead of the host name. */
  readonly serverName?: string | undefined;
  /** Pins the authority of servers, as a token can. Only `sendRequest` and `exchange` apply it. */
  readonly pin?: string | undefined;
}

/** Connection options for `node:https` and `node:tls`. */
export interface TlsConnectOptions {
  readonly secureContext?: SecureContext;
  readonly servername?: string;
  readonly pin?: string;
}

const KINDS = { caFile: 'ca', certFile: 'cert', keyFile: 'key' } as const;

export class ClientTls {
  private readonly names: readonly (keyof typeof KINDS)[];
  private readonly expected: TlsConnectOptions;
  private latest: TlsConnectOptions;
  private seen = '';

  /** `onFault` is called once for each invalid change. */
  constructor(
    private readonly options: ClientTlsOptions = {},
    private readonly onFault: (reason: string) => void = () => {},
  ) {
    this.names = (['caFile', 'certFile', 'keyFile'] as const).filter((name) => options[name] !== undefined);
    const { serverName, pin } = options;
    this.expected = { ...(serverName !== undefined && { servername: serverName }), ...(pin !== undefined && { pin }) };
    this.latest = this.expected;
  }

  /** Throws if the files are unusable. */
  check(): void {
    if (this.names.length > 0) this.read();
  }

  /** For a connection that is made now; the same object until a file changes. Never throws. */
  connect(): TlsConnectOptions {
    if (this.names.length === 0) return this.latest;
    try {
      const stamp = this.stamp();
      if (stamp === this.seen) return this.latest;
      this.seen = stamp;
      this.latest = this.read();
    } catch (error) {
      this.onFault(error instanceof Error ? error.message : String(error));
    }
    return this.latest;
  }

  /** Like `connect`, but throws as long as the files have never been usable. */
  connectOrThrow(): TlsConnectOptions {
    const needsContext = this.names.length > 0 || this.options.listAuthorities !== undefined;
    if (this.connect().secureContext === undefined && needsContext) this.latest = this.read();
    return this.latest;
  }

  private read(): TlsConnectOptions {
    const { listAuthorities } = this.options;
    const texts = Object.fromEntries(this.names.map((name) => [KINDS[name], readPem(this.path(name), name)]));
    try {
      return {
        secureContext: secureContextOf({ ...(listAuthorities && { ca: listAuthorities() }), ...texts }),
        ...this.expected,
      };
    } catch (error) {
      const files = this.names.map((name) => this.path(name)).join(', ');
      throw new Error(`${files}: no certificate that can be used (${(error as Error).message})`, { cause: error });
    }
  }

  private stamp(): string {
    return this.names
      .map((name) => statSync(this.path(name), { throwIfNoEntry: false }))
      .map((stat) => (stat === undefined ? 'gone' : `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`))
      .join('\n');
  }

  private path(name: keyof typeof KINDS): string {
    return this.options[name] ?? '';
  }
}
