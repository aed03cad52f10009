/**
 * The current certificate, key and trusted CAs of a service, reloaded from their files. A change is ignored if the key
 * does not match the certificate, or if a certificate file has no certificate.
 */
import { createRequire } from 'node:module';
import { secureContextOf } from '@muster/net';
import { ConfigError } from './config-error.js';
import { WatchedFiles } from './watched-files.js';

export interface TlsFileNames {
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  readonly caFile?: string | undefined;
}

/** PEM texts. */
export interface TlsTexts {
  readonly cert?: string;
  readonly key?: string;
  readonly ca?: string;
}

export interface Validity {
  readonly file: string;
  /** Wall time. */
  readonly fromUnixMs: number;
  readonly toUnixMs: number;
}

export interface TlsState {
  readonly texts: TlsTexts;
  /** One per certificate file: the earliest expiry in our own chain, and the latest among the CAs. */
  readonly validities: readonly Validity[];
}

export interface TlsListener {
  readonly onChange?: (state: TlsState) => void;
  /** Called for an invalid change; the previous state stays in use. */
  readonly onFault?: (reason: string) => void;
}

type Kind = keyof TlsTexts;
const CERTIFICATE =
  /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[\s\S]+?-----END (?:TRUSTED |X509 )?CERTIFICATE-----/g;

export class TlsFiles {
  private readonly files: WatchedFiles<TlsState>;
  private readonly listeners: TlsListener[] = [];

  /** Throws if the files are unusable. `intervalMs` is the polling interval. */
  constructor(names: TlsFileNames, intervalMs?: number) {
    const given = [
      ['cert', names.certFile],
      ['key', names.keyFile],
      ['ca', names.caFile],
    ].filter((entry): entry is [Kind, string] => entry[1] !== undefined);
    this.files = new WatchedFiles({
      paths: given.map(([, path]) => path),
      read: (texts) => stateOf(given.map(([kind, path], position) => ({ kind, path, text: texts[position] ?? '' }))),
      onChange: (state) => this.listeners.forEach(({ onChange }) => onChange?.(state)),
      onFault: (reason) => this.listeners.forEach(({ onFault }) => onFault?.(reason)),
      intervalMs,
    });
  }

  get current(): TlsState {
    return this.files.value;
  }

  listen(listener: TlsListener): void {
    this.listeners.push(listener);
  }

  close(): void {
    this.files.close();
  }
}

/** Null where no file is named. Throws a `ConfigError` that names the section when they cannot be used. */
export function tlsFilesOf(names: TlsFileNames, section = 'tls'): TlsFiles | null {
  if ((names.certFile ?? names.keyFile ?? names.caFile) === undefined) return null;
  try {
    return new TlsFiles(names);
  } catch (error) {
    throw new ConfigError([`the files of ${section} cannot be used: ${(error as Error).message}`]);
  }
}

interface Given {
  readonly kind: Kind;
  readonly path: string;
  readonly text: string;
}

function stateOf(given: readonly Given[]): TlsState {
  // Loaded on demand: TLS takes more memory than the rest of a small service.
  const load = createRequire(import.meta.url);
  const { X509Certificate, createPrivateKey } = load('node:crypto') as typeof import('node:crypto');
  const texts: TlsTexts = Object.fromEntries(given.map(({ kind, text }) => [kind, text]));
  const certificates = given.flatMap(({ kind, path, text }) =>
    kind === 'key' ? [] : [{ kind, path, all: certificatesIn(path, text, (pem) => new X509Certificate(pem)) }],
  );
  const own = certificates.find(({ kind }) => kind === 'cert');
  const key = given.find(({ kind }) => kind === 'key');
  if (key !== undefined) {
    const read = inFile(key.path, 'there is no key in it that can be read', () => createPrivateKey(key.text));
    if (own?.all[0]?.checkPrivateKey(read) === false)
      throw new Error(`the key in ${key.path} is not the one of the certificate in ${own.path}`);
  }
  secureContextOf(texts);
  return {
    texts,
    validities: certificates.map(({ kind, path, all }) => {
      const ends = all.map(({ validFrom, validTo }) => ({
        file: path,
        fromUnixMs: Date.parse(validFrom),
        toUnixMs: Date.parse(validTo),
      }));
      const inOrder = ends.toSorted((a, b) => a.toUnixMs - b.toUnixMs);
      return inOrder.at(kind === 'cert' ? 0 : -1) as Validity;
    }),
  };
}

function certificatesIn<C>(path: string, text: string, read: (pem: string) => C): C[] {
  const found = text.match(CERTIFICATE) ?? [];
  if (found.length === 0) throw new Error(`there is no certificate in ${path}: it must be a PEM file`);
  return found.map((pem) => inFile(path, 'a certificate in it cannot be read', () => read(pem)));
}

function inFile<T>(path: string, problem: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Error(`${path}: ${problem} (${(error as Error).message})`, { cause: error });
  }
}
