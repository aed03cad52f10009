/** Client options, with defaults from the environment. Names match those of the agent and Muster's services. Pure. */
import type { Logger } from '@muster/contracts';
import type { ClientTlsOptions } from '@muster/net';

/** A logger that takes only strings, like NestJS' `Logger`. */
export interface TextLogger {
  log(message: string): void;
  warn(message: string): void;
}

export interface ClientOptions {
  /**
   * Address of any coordinator or gateway, or of several; the others are learnt from it. Default: `MUSTER_URL`, else
   * `MUSTER_CLUSTER_COORDINATORS`, else the cluster that `npm start` runs on this machine.
   */
  readonly url?: string | readonly string[] | undefined;
  /** The agent's name for `url`, so that one object can configure both. */
  readonly coordinators?: readonly string[] | (() => Promise<readonly string[]>) | undefined;
  /** A token with the role `viewer`, if required. Sent only to the configured hosts. Default: `MUSTER_TOKEN`. */
  readonly token?: string | (() => string | undefined) | undefined;
  /**
   * Trusted CAs and client certificate for addresses and instances at `https://`. Default: `MUSTER_TLS_CA_FILE`,
   * `MUSTER_TLS_CERT_FILE`, `MUSTER_TLS_KEY_FILE` and `MUSTER_TLS_SERVER_NAME`, else Node's CAs.
   */
  readonly tls?: ClientTlsOptions | undefined;
  /** Instances of this zone come first while they have room. Default: `MUSTER_NODE_ZONE`, else no zone. */
  readonly zone?: string | undefined;
  /**
   * Longest time until an answer begins, over all instances that are tried. Milliseconds, > 0. Default 30000. A call may
   * say otherwise.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How long calls to a service without an instance wait for one, from the first of them on. Milliseconds, >= 0. Default
   * 5000. After that they fail at once until there is an instance.
   */
  readonly waitMs?: number | undefined;
  /** Logs losing and regaining the cluster: pino or the like, a text logger, or false. Default: standard error. */
  readonly logger?: Logger | TextLogger | false | undefined;
}

export interface Settings {
  readonly addresses: () => Promise<readonly string[]>;
  readonly token: () => string | undefined;
  readonly tls: ClientTlsOptions;
  readonly zone: string | null;
  readonly timeoutMs: number;
  readonly waitMs: number;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Where a gateway and the first coordinator listen by default. */
const LOCAL = ['http://127.0.0.1:8080', 'http://127.0.0.1:8081'];
const MEANT_AS_URL = /^((base|gateway)?_?ur[li]s?|gateways?|coordinator|address(es)?|hosts?)$/i;
const TIMEOUT_MS_DEFAULT = 30_000;
const WAIT_MS_DEFAULT = 5000;
const DURATION_MS_MAX = 2 ** 31 - 1;

/** Throws with one line that says what to change. */
export function settingsOf(options: ClientOptions, env: Environment): Settings {
  requireShape(options);
  const { url, coordinators, token = plain(env['MUSTER_TOKEN']), zone = plain(env['MUSTER_NODE_ZONE']) } = options;
  const given = url === undefined ? coordinators : typeof url === 'string' ? [url] : url;
  return {
    addresses: typeof given === 'function' ? async () => usable(await given()) : fixed(addressesOf(given, env)),
    token: () => (typeof token === 'function' ? token() : token)?.trim(),
    tls: options.tls ?? tlsIn(env),
    zone: zone ?? null,
    timeoutMs: duration('timeoutMs', options.timeoutMs ?? TIMEOUT_MS_DEFAULT, 1),
    waitMs: duration('waitMs', options.waitMs ?? WAIT_MS_DEFAULT, 0),
  };
}

/** An address in the wrong place would be ignored, and the client would follow the default cluster instead. */
function requireShape(options: unknown): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options) || options instanceof URL)
    throw new TypeError("a client takes an object of options, such as { url: 'http://10.0.0.1:8080' }");
  const { url, coordinators, logger = false } = options as ClientOptions;
  const misnamed = Object.keys(options).find((name) => name !== 'url' && MEANT_AS_URL.test(name));
  if (misnamed !== undefined && url === undefined && coordinators === undefined)
    throw new TypeError(`the client has no option ${misnamed}: write url`);
  if (logger !== false && typeof logger?.warn !== 'function')
    throw new TypeError("logger has no method warn: give it pino() or Nest's new Logger('muster'), or false");
}

/** Normalizes an address to end with a slash. */
export function addressOf(text: unknown): string {
  const trimmed = typeof text === 'string' ? text.trim().replace(/^dns\+/, '') : '';
  if (!/^https?:\/\//i.test(trimmed) || !URL.canParse(trimmed))
    throw new TypeError(
      `'${String(text)}' is no address of a coordinator or gateway: write it as http://10.0.0.1:8080`,
    );
  const { origin, pathname } = new URL(trimmed);
  return origin + (pathname.endsWith('/') ? pathname : `${pathname}/`);
}

export function duration(name: string, value: unknown, least: number): number {
  if (typeof value === 'number' && value >= least && value <= DURATION_MS_MAX) return value;
  throw new TypeError(
    `${name} is ${String(value)}: give it a number of milliseconds from ${least} to ${DURATION_MS_MAX}`,
  );
}

const fixed = (addresses: readonly string[]) => (): Promise<readonly string[]> => Promise.resolve(addresses);

function addressesOf(given: unknown, env: Environment): readonly string[] {
  if (given !== undefined && !Array.isArray(given))
    throw new TypeError(`coordinators is ${JSON.stringify(given)}: list addresses, such as ['http://10.0.0.1:8081']`);
  if (given?.length === 0)
    throw new TypeError("url is an empty list: name a coordinator or gateway, such as 'http://10.0.0.1:8080'");
  const listed = given ?? listIn(env['MUSTER_URL']) ?? listIn(env['MUSTER_CLUSTER_COORDINATORS']) ?? LOCAL;
  return [...new Set(listed.map(addressOf))];
}

/** Drops invalid addresses from a lookup result. */
const usable = (found: readonly string[]): readonly string[] =>
  found.flatMap((text) => {
    try {
      return [addressOf(text)];
    } catch {
      return [];
    }
  });

function tlsIn(env: Environment): Settings['tls'] {
  return {
    caFile: plain(env['MUSTER_TLS_CA_FILE']),
    certFile: plain(env['MUSTER_TLS_CERT_FILE']),
    keyFile: plain(env['MUSTER_TLS_KEY_FILE']),
    serverName: plain(env['MUSTER_TLS_SERVER_NAME']),
  };
}

function listIn(text: string | undefined): readonly string[] | undefined {
  const words = (text ?? '').split(/[\s,"']+/).filter((word) => word !== '');
  return words.length === 0 ? undefined : words;
}

/** Without the quotes that `docker run --env-file` leaves around values. */
function plain(text: string | undefined): string | undefined {
  const value = text?.trim().replace(/^(["'])(.*)\1$/, '$2');
  return value === '' ? undefined : value;
}
