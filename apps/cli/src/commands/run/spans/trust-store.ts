/** Collects the authorities that the program trusts, so that its backend stays trusted when the wrapper calls it. */
import { readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { getCACertificates } from 'node:tls';

type Environment = Readonly<Record<string, string | undefined>>;

/** Each exporter reads some of these, and the wrapper cannot know which exporter the program has. */
const FILE_VARIABLES = ['SSL_CERT_FILE', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE', 'GRPC_DEFAULT_SSL_ROOTS_FILE_PATH'];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Returns the certificates of Node, of the system, and of the files and folders that the program's variables name. */
export function listAuthorities(env: Environment, cwd: string): string[] {
  const folders = (env['SSL_CERT_DIR'] ?? '').split(delimiter);
  const paths = [...FILE_VARIABLES.map((name) => env[name]), ...folders].flatMap((path) =>
    path ? resolve(cwd, path) : [],
  );
  const files = paths.flatMap((path) => orNone(() => readdirSync(path).map((name) => join(path, name))).concat(path));
  const named = files.flatMap((file) => orNone(() => readFileSync(file, 'latin1').match(CERTIFICATE) ?? []));
  return [...new Set([...getCACertificates('default'), ...getCACertificates('system'), ...named])];
}

/** A path may be missing or unreadable, which the program's exporter would pass over too. */
function orNone(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
