/**
 * Parses `postgres://…` URLs. Follows libpq where the driver differs: several hosts, a schema. No I/O.
 *
 * The exceptions are `sslmode=require` and `verify-ca`, for which the driver verifies the host name and libpq does not.
 * Users may rely on that check, so libpq's rules apply only with `uselibpqcompat=true`, as in the driver.
 *
 * https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING and …/libpq-ssl.html
 */
import pg from 'pg';

/** How the server is verified: not at all, by its certificate, or by certificate and host name. */
export type Proof = 'none' | 'certificate' | 'name';

/** One way to talk to a server: in the clear, or through TLS. */
export type Encryption = 'off' | { readonly proof: Proof };

export interface ServerUrl {
  /** One URL per host, in the order of attempts, with the parameters that are left to the driver. */
  readonly hosts: readonly { readonly name: string; readonly url: string }[];
  /** Tried in this order; the next is used only if the server rejects the previous one. */
  readonly encryptions: readonly Encryption[];
  /** Files with certificates, by the names that libpq gives them. */
  readonly files: { readonly sslrootcert?: string; readonly sslcert?: string; readonly sslkey?: string };
  readonly sslpassword?: string;
  readonly sslnegotiation?: string;
  /** Whether the log-in is bound to the TLS connection, so that nobody in between can pass it on. */
  readonly channelBinding: (typeof CHANNEL_BINDINGS)[number];
  /** Schema of the tables; null uses the server's default. */
  readonly schema: string | null;
  /** Settings of the server, from `options=-c name=value` and from parameters of their names. */
  readonly session: SessionSettings;
  /** What else `options` holds: some providers choose a database by it. */
  readonly startOptions: string;
}

/** Settings of the server for a session, by name. */
export type SessionSettings = Readonly<Record<string, string>>;

class UrlInvalid extends Error {}

const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;

const CHANNEL_BINDINGS = ['disable', 'prefer', 'require'] as const;

const URL_PARTS = /^(postgres(?:ql)?:\/\/)((?:[^/?#]*@)?)([^/?#@]*)([^?#]*)\??([^#]*)/;
/** Parameters handled here. They are hidden from the driver, which would interpret them differently. */
const OURS = /^(ssl.*|channel_binding|uselibpqcompat|target_session_attrs|schema|options|.*_timeout)$/;
const TIMEOUTS = ['statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout'] as const;
const SCHEMA = /^[A-Za-z_][A-Za-z0-9_]{0,62}$/;

/** @param defaultMode The `sslmode` for a URL that says nothing about TLS, such as the value of `PGSSLMODE`. */
export function parseServerUrl(text: string, defaultMode = ''): ServerUrl {
  const [, protocol = '', login = '', hostList = '', path = '', query = ''] = URL_PARTS.exec(text) ?? [];
  const pairs = query.split('&').filter((pair) => pair !== '');
  const params = new URLSearchParams(query);
  const rest = pairs.filter((pair) => !OURS.test(decodeURIComponent(pair.split('=')[0] ?? '')));
  const tail = `${path}${rest.length === 0 ? '' : `?${rest.join('&')}`}`;
  const schema = params.get('schema');
  if (schema !== null && !SCHEMA.test(schema))
    throw new UrlInvalid(`schema=${schema}, which has to be a name of letters, digits and _`);
  const { settings, rest: startOptions } = parseOptions(params.get('options') ?? '');
  const channelBinding = CHANNEL_BINDINGS.find((value) => value === (params.get('channel_binding') || 'disable'));
  if (channelBinding === undefined)
    throw new UrlInvalid(`a channel_binding that is none of ${CHANNEL_BINDINGS.join(', ')}`);
  const allowed: readonly Encryption[] = isSocket(hostList, params) ? ['off'] : encryptionsFor(params, defaultMode);
  const encryptions = allowed.filter((encryption) => channelBinding !== 'require' || encryption !== 'off');
  if (encryptions.length === 0) throw new UrlInvalid('channel_binding=require, which needs a connection with TLS');
  return {
    channelBinding,
    hosts: hostList.split(',').map((name) => ({ name, url: `${protocol}${login}${name}${tail}` })),
    encryptions,
    files: pick(params, ['sslrootcert', 'sslcert', 'sslkey']),
    ...pick(params, ['sslpassword', 'sslnegotiation']),
    schema,
    session: { ...pick(params, TIMEOUTS), ...settings },
    startOptions,
  };
}

/** Why the URL is invalid; null if it is valid or is for another kind of database. */
export function problemOf(url: string): string | null {
  if (!url.startsWith('postgres')) return null;
  try {
    // The driver parses the rest of each host's URL when a client is made, and connects only when it is told to.
    for (const host of parseServerUrl(url).hosts) void new pg.Client({ connectionString: host.url });
    return null;
  } catch (error) {
    return error instanceof UrlInvalid ? `has ${error.message}` : 'has a host, port or parameter that is not valid';
  }
}

/**
 * Returns an `sslmode` that sounds secure but does not authenticate the server; null for any other mode. The driver on
 * its own would authenticate it in these modes.
 */
export function modeWithoutProof(url: string): string | null {
  const mode = new URLSearchParams(url.split('?')[1]).get('sslmode');
  return mode === 'allow' || mode === 'prefer' ? mode : null;
}

const isSocket = (hostList: string, params: URLSearchParams): boolean =>
  /^%2f/i.test(hostList) || (params.get('host') ?? '').startsWith('/');

function pick<Name extends string>(params: URLSearchParams, names: readonly Name[]): { [name in Name]?: string } {
  const found = names.flatMap((name) => {
    const value = params.get(name);
    return value === null || value === '' ? [] : [[name, value] as const];
  });
  return Object.fromEntries(found) as { [name in Name]?: string };
}

/** `-c name=value`, `-cname=value` and `--name=value`; a backslash keeps the blank after it. */
function parseOptions(text: string): { readonly settings: SessionSettings; readonly rest: string } {
  const settings: Record<string, string> = {};
  const rest = text.replaceAll(/(?:^|\s)(?:-c\s*|--)([\w.]+)=((?:\\.|[^\s\\])*)/g, (_, name: string, value: string) => {
    settings[name] = value.replaceAll(/\\(.)/g, '$1');
    return '';
  });
  return { settings, rest: rest.trim() };
}

/** The inverse of `parseOptions`. */
export const toOptions = (settings: SessionSettings): string =>
  Object.entries(settings)
    .map(([name, value]) => `-c ${name}=${value.replaceAll(/[\s\\]/g, String.raw`\$&`)}`)
    .join(' ');

/** TLS without verification of the server, as in libpq. */
const UNPROVED: Encryption = { proof: 'none' };

function encryptionsFor(params: URLSearchParams, defaultMode: string): readonly Encryption[] {
  const rootCert = params.get('sslrootcert') ?? '';
  const isLibpq = params.get('uselibpqcompat') === 'true';
  const mode = params.get('sslmode') ?? '';
  switch (mode) {
    case 'disable':
      return ['off'];
    case 'allow':
      return ['off', UNPROVED];
    case 'prefer':
      return [UNPROVED, 'off'];
    case 'require':
      return [!isLibpq ? { proof: 'name' } : rootCert === '' ? UNPROVED : { proof: 'certificate' }];
    case 'verify-ca':
      // Any publicly signed certificate would pass, so without a private CA the host name is verified too.
      return [{ proof: !isLibpq || rootCert === '' || rootCert === 'system' ? 'name' : 'certificate' }];
    case 'verify-full':
      return [{ proof: 'name' }];
    case 'no-verify':
      return [UNPROVED];
    case '':
      return withoutMode(params, defaultMode);
    default:
      throw new UrlInvalid(`sslmode=${mode}, which is none of ${SSL_MODES.join(', ')}`);
  }
}

function withoutMode(params: URLSearchParams, defaultMode: string): readonly Encryption[] {
  const ssl = params.get('ssl') ?? '';
  if (ssl === 'no-verify') return [UNPROVED];
  if (ssl === '0' || ssl === 'false') return ['off'];
  const isRequested =
    ssl !== '' || ['sslrootcert', 'sslcert', 'sslkey', 'sslnegotiation'].some((name) => params.has(name));
  // The driver verifies the server for all of these values of PGSSLMODE, and users may rely on that.
  if (isRequested || ['prefer', 'require', 'verify-ca', 'verify-full'].includes(defaultMode))
    return [{ proof: 'name' }];
  if (defaultMode === 'disable') return ['off'];
  // TLS is tried first, as psql does. The driver on its own would not encrypt.
  return defaultMode === 'no-verify' ? [UNPROVED] : [UNPROVED, 'off'];
}
