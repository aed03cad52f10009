/** Turns what the URL asks of TLS into options of the driver; reads the certificates that it names. */
import { readFileSync } from 'node:fs';
import tls from 'node:tls';
import { savedText } from '@muster/base';
import type { Encryption, ServerUrl } from './server-url.js';

type Ssl = boolean | tls.ConnectionOptions;

/** Rereads the files on each call, because certificates are replaced while a service runs. */
export function sslOption({ files, sslpassword }: ServerUrl, encryption: Encryption): Ssl {
  if (encryption === 'off') return false;
  const { sslrootcert, sslcert, sslkey } = files;
  return {
    rejectUnauthorized: encryption.proof !== 'none',
    ...(encryption.proof === 'certificate' ? { checkServerIdentity: () => undefined } : {}),
    ...(sslrootcert === undefined ? {} : { ca: authorities(sslrootcert) }),
    ...(sslcert === undefined ? {} : { cert: textOf('sslcert', sslcert) }),
    ...(sslkey === undefined ? {} : { key: textOf('sslkey', sslkey) }),
    ...(sslpassword === undefined ? {} : { passphrase: sslpassword }),
  };
}

const authorities = (file: string): string | string[] =>
  file === 'system'
    ? [...tls.getCACertificates('default'), ...tls.getCACertificates('system')]
    : textOf('sslrootcert', file);

function textOf(option: string, file: string): string {
  try {
    return savedText(readFileSync(file));
  } catch (cause) {
    throw new Error(
      `${option}=${file} in database.url cannot be read: ${cause instanceof Error ? cause.message : ''}`,
      {
        cause,
      },
    );
  }
}
