/**
 * Detects cross-site requests (CSRF), which a browser sends with its user's rights and from behind the firewall. Pure.
 *
 * A browser names the page in `Origin`, and over HTTPS or at `localhost` in `Sec-Fetch-Site` too; pages can forge
 * neither. Programs send neither header and are not checked.
 */
import { isIP } from 'node:net';

export interface PageRequest {
  readonly method: string;
  /** An upgrade opens a connection that can change something, whatever its method. */
  readonly isUpgrade?: boolean;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
}

/** Methods that change nothing (RFC 9110, section 9.2.1). */
const SAFE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);
/** `Sec-Fetch-Site` values for our own pages and for a typed address. */
const OWN_SITES = new Set(['same-origin', 'none']);

/** Null when the request may go on; else why not. `ownNames`: host names under which this service is reached. */
export function whyForeign(request: PageRequest, ownNames: readonly string[]): string | null {
  if (SAFE_METHODS.has(request.method) && request.isUpgrade !== true) return null;
  const header = (name: string): string | undefined => {
    const value = request.headers[name];
    return typeof value === 'string' ? value : value?.join(', ');
  };
  const [origin, site] = [header('origin'), header('sec-fetch-site')];
  // The other `Sec-Fetch-` headers prove nothing: the fetch of Node sends one of them.
  if (origin === undefined && site === undefined) return null;
  if (site !== undefined && !OWN_SITES.has(site)) return `it comes from a web page of another origin${named(origin)}`;
  const isOwnPage = site === 'same-origin';
  // DNS rebinding fails over HTTPS: only the service or its proxy has a certificate for the name.
  if (isOwnPage && origin?.startsWith('https://') === true) return null;
  // A proxy rewrites `Host`. Foreign pages cannot send `X-Forwarded-Host` without a preflight.
  const hosts = [header('host'), header('x-forwarded-host')];
  if (origin !== undefined && !isOwnPage && !hosts.some((host) => isOriginOf(origin, host)))
    return `it comes from a web page of another origin${named(origin)}`;
  return whyForeignHost(header('host') ?? '', ownNames);
}

/**
 * Null if `host` names this service. A name that its owner points at our address makes a foreign page look like ours
 * (DNS rebinding), and lets it read.
 */
export function whyForeignHost(host: string, ownNames: readonly string[]): string | null {
  const name = hostNameOf(host);
  if (name !== null && isOurs(name, ownNames)) return null;
  return `the request was sent to '${host.slice(0, 100)}', which is no name of this service: call it by its address, or add the name to http.names`;
}

const named = (origin: string | undefined): string => (origin === undefined ? '' : `, ${origin.slice(0, 100)}`);

function isOriginOf(origin: string, host: string | undefined): boolean {
  if (host === undefined || !URL.canParse(origin)) return false;
  const { protocol, host: originHost } = new URL(origin);
  const url = `${protocol}//${host.trim()}`;
  // `URL` drops the default port of the scheme.
  return originHost !== '' && URL.canParse(url) && new URL(url).host === originHost;
}

/** In lower case, without port, brackets and final dot. */
function hostNameOf(host: string): string | null {
  const url = `http://${host}`;
  return URL.canParse(url) ? plain(new URL(url).hostname) : null;
}

const plain = (name: string): string => name.toLowerCase().replaceAll(/^\[|\]$|\.$/g, '');

/** The public DNS has none of these endings. */
const PRIVATE_NAME = /\.(?:localhost|internal|svc|cluster\.local)$/;

/** An outsider can rebind neither an IP address, nor a name without a dot, nor a private name. */
const isOurs = (name: string, ownNames: readonly string[]): boolean =>
  isIP(name) !== 0 || !name.includes('.') || PRIVATE_NAME.test(name) || ownNames.some((own) => plain(own) === name);
