/** Certificates and keys in PEM files. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { SecureContext } from 'node:tls';
import { savedText } from '@muster/base';

export interface PemTexts {
  readonly ca?: string | string[];
  readonly cert?: string;
  readonly key?: string;
}

/** Throws if the file is unusable. The error names it after `setting`, which is where the user gave its path. */
export function readPem(path: string, setting: string): string {
  let text: string;
  try {
    text = savedText(readFileSync(path));
  } catch (error) {
    throw new Error(`${setting} ${path} cannot be read: ${(error as Error).message}`, { cause: error });
  }
  if (text.includes('-----BEGIN ')) return text;
  throw new Error(`${setting} ${path} is not a PEM file: it must contain a line with -----BEGIN`);
}

/** Loads TLS on demand: it takes more memory than the rest of an agent. */
export const secureContextOf = (texts: PemTexts): SecureContext =>
  (createRequire(import.meta.url)('node:tls') as typeof import('node:tls')).createSecureContext(texts);
