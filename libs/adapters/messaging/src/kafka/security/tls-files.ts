/**
 * Reads certificates and keys for each connection, so a renewal needs no restart. Unusable files, such as a certificate
 * whose key is not written yet, are logged, and the last working set stays in use.
 */
import { readFileSync } from 'node:fs';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { Logger } from '@muster/contracts';
import type { KafkaTlsFiles } from '../../shared/kafka-options.js';

const SETTINGS = { ca: 'caFile', cert: 'certFile', key: 'keyFile' } as const;
type Pems = Partial<Record<keyof typeof SETTINGS, string>>;

export class TlsFiles {
  private pems: Pems;
  private context: SecureContext;
  private fault = '';

  /** Throws when the files cannot be used now. */
  constructor(
    private readonly files: KafkaTlsFiles,
    private readonly logger: Logger,
  ) {
    this.pems = read(files);
    this.context = contextOf(this.pems);
  }

  current(): SecureContext {
    try {
      const pems = read(this.files);
      if (Object.keys(SETTINGS).some((name) => pems[name as keyof Pems] !== this.pems[name as keyof Pems])) {
        this.context = contextOf(pems);
        this.pems = pems;
        this.logger.info({ ...this.files }, 'the certificates for Kafka changed, new connections use them');
      }
      this.fault = '';
    } catch (error) {
      const fault = (error as Error).message;
      if (fault !== this.fault) this.logger.warn({ error: fault }, 'the last certificates for Kafka are kept');
      this.fault = fault;
    }
    return this.context;
  }
}

function read(files: KafkaTlsFiles): Pems {
  const pems: Pems = {};
  for (const [name, setting] of Object.entries(SETTINGS) as [keyof Pems, keyof KafkaTlsFiles][]) {
    const file = files[setting];
    if (file === undefined) continue;
    try {
      pems[name] = readFileSync(file, 'utf8');
    } catch (error) {
      throw new Error(`the ${setting} of Kafka's TLS cannot be read: ${(error as Error).message}`, { cause: error });
    }
    if (!pems[name].includes('-----BEGIN '))
      throw new Error(
        `the ${setting} of Kafka's TLS, ${file}, is not a PEM file: it has no line that begins a certificate or key`,
      );
  }
  return pems;
}

function contextOf(pems: Pems): SecureContext {
  try {
    return createSecureContext(pems);
  } catch (error) {
    throw new Error(`the certificates for Kafka cannot be used: ${(error as Error).message}`, { cause: error });
  }
}
