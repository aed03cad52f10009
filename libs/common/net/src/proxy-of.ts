/**
 * Which proxy a request that leaves the cluster takes, by `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Node's own reading
 * of them knows no address ranges, and quotes a malformed value with its password.
 */
import { BlockList, isIP } from 'node:net';
import { unescape } from 'node:querystring';

type Environment = Readonly<Record<string, string | undefined>>;

export interface EgressProxy {
  /** The environment variable that names the proxy. Messages show this instead of the address. */
  readonly variable: string;
  /** Without user name and password. */
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
}

/** The message names the variable, and quotes neither its value nor the target. */
export class ProxyError extends Error {}

/** This machine, a name without a dot, or a service of Kubernetes: a proxy outside could not resolve these. */
const INSIDE = /^(127(\.\d+){3}|::1|[^.:]+|.+\.(localhost|svc|cluster\.local))$/;

export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$|\.$/g, '');
export const portOf = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80));

/** Null for a direct connection. Throws a `ProxyError` if the variable that applies is malformed. */
export function proxyOf(target: URL, env: Environment = process.env): EgressProxy | null {
  const [variable, value] = read(env, target.protocol === 'https:' ? 'https_proxy' : 'http_proxy');
  const [host, port] = [hostOf(target), portOf(target)];
  if (value === '' || INSIDE.test(host)) return null;
  const exceptions = read(env, 'no_proxy')[1].toLowerCase();
  return exceptions.split(/[\s,]+/).some((entry) => covers(entry, host, port)) ? null : parsed(variable, value);
}

/** What is wrong with the variables that name proxies, so that a service can say it before its first request. */
export function proxyFaults(env: Environment = process.env): string[] {
  return ['https_proxy', 'http_proxy'].flatMap((name) => {
    const [variable, value] = read(env, name);
    try {
      if (value !== '') parsed(variable, value);
      return [];
    } catch (error) {
      return [(error as ProxyError).message];
    }
  });
}

/** Lower case wins, as in curl. Docker's `--env-file` leaves quotes around a value. */
function read(env: Environment, lowerCase: string): [variable: string, value: string] {
  const variable = env[lowerCase]?.trim() ? lowerCase : lowerCase.toUpperCase();
  return [variable, (env[variable] ?? '').trim().replace(/^(["'])(.*)\1$/, '$2')];
}

function covers(entry: string, host: string, port: number): boolean {
  if (entry === '*') return true;
  const [, name = entry, onlyPort] = /^\[(.+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  if (onlyPort !== undefined && Number(onlyPort) !== port) return false;
  if (isIP(host) !== 0) return isInRange(name, host);
  const domain = name.replace(/^\*?\.|\.$/g, '');
  return host === domain || host.endsWith(`.${domain}`);
}

function isInRange(range: string, address: string): boolean {
  const [family, bitsMax] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, first = '', bits = bitsMax] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(first) !== isIP(address) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(first, Number(bits), family);
  return list.check(address, family);
}

function parsed(variable: string, value: string): EgressProxy {
  const text = /^\w+:\/\//.test(value) ? value : `http://${value}`;
  const url = URL.canParse(text) ? new URL(text) : null;
  // After a bare `/`, `?` or `#` in a password, the user's name would be taken for the host.
  if (url === null || `${url.pathname}${url.search}${url.hash}`.includes('@'))
    throw new ProxyError(`${variable} is no address: write http://HOST:PORT, and percent-encode a password in it`);
  if (!/^https?:$/.test(url.protocol)) throw new ProxyError(`${variable} must name an http:// or https:// proxy`);
  const login = Buffer.from(`${unescape(url.username)}:${unescape(url.password)}`).toString('base64');
  const headers: Record<string, string> =
    url.username + url.password === '' ? {} : { 'proxy-authorization': `Basic ${login}` };
  return { variable, url: new URL(url.origin), headers };
}
