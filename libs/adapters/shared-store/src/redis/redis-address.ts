/**
 * Parses a Redis URL: one server, nodes of a cluster, or a primary that Sentinels name. Pure.
 *
 * A URL has room for one address, so Sentinels are parameters of it, spelled as the options of ioredis:
 * `redis://:password@any/1?sentinels=10.0.0.1:26379,10.0.0.2:26379&name=mymaster&sentinelPassword=…`. Further nodes
 * of a cluster are `?nodes=10.0.0.2:6379,10.0.0.3:6379`.
 */
import { isIP } from 'node:net';
import { refused } from '../store-error.js';

export interface RedisAddress {
  /** The URL for ioredis, without the parameters that became `options`. */
  readonly url: string;
  readonly options: SentinelOptions | { readonly tls?: { readonly servername: string } };
  /** Present if the URL says that this is a cluster. */
  readonly nodes?: readonly RedisNode[];
  /** For display; without passwords. */
  readonly place: string;
}

export interface RedisNode {
  readonly host: string;
  readonly port: number;
}

export interface SentinelOptions {
  readonly sentinels: { readonly host: string; readonly port: number }[];
  readonly name: string;
  readonly sentinelUsername?: string;
  readonly sentinelPassword?: string;
  readonly sentinelRetryStrategy: (attempt: number) => number;
  /** Sentinels announce a new primary at once, even to clients that still reach the old one. */
  readonly failoverDetector: boolean;
  readonly sentinelReconnectStrategy: () => number;
  readonly sentinelCommandTimeout: number;
  readonly enableTLSForSentinelMode?: true;
  readonly sentinelTLS?: Record<string, never>;
}

const REDIS_PORT = 6379;
const SENTINEL_PORT = 26_379;
const NAME_DEFAULT = 'mymaster';
const PARAMETERS = ['sentinels', 'name', 'sentinelUsername', 'sentinelPassword'] as const;
const AGAIN_MS_MAX = 1000;
const ANSWER_MS_MAX = 1000;

export function redisAddress(text: string): RedisAddress {
  const url = new URL(text);
  const [sentinels, name, sentinelUsername, sentinelPassword] = PARAMETERS.map((it) => url.searchParams.get(it) ?? '');
  if (sentinels === undefined || sentinels === '') return withoutSentinels(text, url);
  for (const parameter of PARAMETERS) url.searchParams.delete(parameter);
  const addresses = sentinels.split(',').map((one) => nodeAt(one.trim(), 'a Sentinel', SENTINEL_PORT));
  const primary = name || NAME_DEFAULT;
  return {
    url: url.href,
    place: `${primary}, as Sentinel names it at ${addresses.map(({ host, port }) => `${host}:${port}`).join(', ')}`,
    options: {
      sentinels: addresses,
      name: primary,
      ...(sentinelUsername ? { sentinelUsername } : {}),
      ...(sentinelPassword ? { sentinelPassword } : {}),
      sentinelRetryStrategy: (attempt) => Math.min(AGAIN_MS_MAX, 100 * attempt),
      failoverDetector: true,
      sentinelReconnectStrategy: () => AGAIN_MS_MAX,
      sentinelCommandTimeout: ANSWER_MS_MAX,
      // TLS to Redis implies TLS to the Sentinels.
      ...(url.protocol === 'rediss:' ? { enableTLSForSentinelMode: true, sentinelTLS: {} } : {}),
    },
  };
}

/** Why the URL cannot be used, in words that quote no password; null if it can. */
export function problemOfRedisUrl(text: string): string | null {
  if (!URL.canParse(text)) return 'must have one valid host and port: further nodes go into ?nodes=host:port,host:port';
  try {
    redisAddress(text);
    return null;
  } catch {
    return 'must have host:port in nodes and sentinels, several with commas between';
  }
}

function withoutSentinels(text: string, url: URL): RedisAddress {
  const { hostname, port, protocol, searchParams } = url;
  // Node sends no server name (SNI) by itself, and an IP address is not allowed as one (RFC 6066, section 3).
  const isNamed = protocol === 'rediss:' && hostname !== '' && !hostname.startsWith('[') && isIP(hostname) === 0;
  const nodes = searchParams.get('nodes')?.split(',');
  return {
    url: text,
    options: isNamed ? { tls: { servername: hostname } } : {},
    place: `${hostname || '127.0.0.1'}:${port || REDIS_PORT}`,
    ...(nodes && { nodes: nodes.map((one) => nodeAt(one.trim(), 'a node', REDIS_PORT)) }),
  };
}

/** Splits `host:port` as Redis writes it: an IPv6 address has no brackets. */
export const hostAndPort = (key: string): RedisNode => ({
  host: key.slice(0, key.lastIndexOf(':')),
  port: Number(key.slice(key.lastIndexOf(':') + 1)),
});

function nodeAt(text: string, what: string, portDefault: number): RedisNode {
  const parsed = /^(?:\[([\da-f:.]+)\]|([^\s:/@?#[\]]+))(?::(\d{1,5}))?$/i.exec(text);
  const port = Number(parsed?.[3] ?? portDefault);
  const host = parsed?.[1] ?? parsed?.[2];
  if (host === undefined || port < 1 || port > 65_535)
    throw refused(`'${text.slice(0, 80)}' is no address of ${what}: give host:port, several with commas between`);
  return { host, port };
}
