/** Where `muster server` keeps its certificate authority and its own certificate: in the folder `tls` of its data. */
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pinOfAuthority } from '@muster/net';

export const tlsFileOf = (home: string, name: 'ca.crt' | 'ca.key' | 'server.crt' | 'server.key'): string =>
  join(home, 'tls', name);

/** The pin for the tokens of the server in this folder; null if it has no authority. */
export function pinIn(home: string): string | null {
  const file = tlsFileOf(home, 'ca.crt');
  return existsSync(file) ? pinOfAuthority(new X509Certificate(readFileSync(file))) : null;
}
