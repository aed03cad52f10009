/** The CA certificates and the client certificate that `muster` uses for HTTPS, read once from the named files. */
import { resolve } from 'node:path';
import { messageOf } from '@muster/base';
import { variableOf } from '@muster/config/values';
import { readPem, secureContextOf } from '@muster/net';
import type { CliContext } from '../context.js';
import { CliError, EXIT } from '../exit-codes.js';
import { useTls } from './http-json.js';

export interface TlsFlags {
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

const KINDS = [
  { kind: 'ca', flag: 'caFile', option: '--ca-file', variable: 'MUSTER_TLS_CA_FILE' },
  { kind: 'cert', flag: 'certFile', option: '--cert-file', variable: 'MUSTER_TLS_CERT_FILE' },
  { kind: 'key', flag: 'keyFile', option: '--key-file', variable: 'MUSTER_TLS_KEY_FILE' },
] as const;

/** Uses the options, else the services' `MUSTER_TLS_*` variables. Throws a `CliError` for unusable files. */
export function useTlsFiles({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>, flags: TlsFlags): void {
  const given = KINDS.flatMap(({ kind, flag, option, variable }) => {
    const file = flags[flag] ?? variableOf(env, variable);
    return file === null ? [] : [{ kind, file, source: flags[flag] === undefined ? variable : option }];
  });
  const has = (kind: string): boolean => given.some((one) => one.kind === kind);
  if (has('cert') !== has('key'))
    throw new CliError(EXIT.usage, 'a certificate and its key belong together: name both --cert-file and --key-file');
  const texts = Object.fromEntries(given.map(({ kind, file, source }) => [kind, pemIn(resolve(cwd, file), source)]));
  try {
    const serverName = variableOf(env, 'MUSTER_TLS_SERVER_NAME');
    useTls({ secureContext: secureContextOf(texts), ...(serverName === null ? {} : { servername: serverName }) });
  } catch (error) {
    const files = given.map(({ file }) => file).join(', ');
    throw new CliError(EXIT.usage, `${files}: the certificate and key cannot be used together (${messageOf(error)})`);
  }
}

function pemIn(path: string, source: string): string {
  try {
    return readPem(path, source);
  } catch (error) {
    throw new CliError(EXIT.usage, messageOf(error));
  }
}
