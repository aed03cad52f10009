/** Translates between the paths of a route and those of its member, in requests, redirects and cookies. Pure. */
import type { Route } from '../routes/route.js';
import { isAtOrBelow } from '../routes/route-table.js';

/** Puts the path of `httpUrl` in front, unless the route's own `path` has it already. */
export function memberPath(httpUrl: string, { target }: Route, path: string): string {
  if (!httpUrl.includes('/', 'https://'.length)) return path;
  const base = new URL(httpUrl).pathname.replace(/\/+$/, '');
  return isAtOrBelow(target, base) ? path : base + path;
}

interface Exchange {
  readonly route: Route;
  readonly httpUrl: string;
  /** The request's path, below the route's target. */
  readonly path: string;
  /** The client's `Host`. */
  readonly host: string | undefined;
  /** What the member got as `X-Forwarded-Prefix`. */
  readonly cutOff: string;
}

/** Rewrites `Location` and the paths of cookies in a raw list of headers. `Path=/` covers the route, and stays. */
export function rewritePaths(headers: string[], exchange: Exchange): void {
  for (let at = 0; at + 1 < headers.length; at += 2) {
    const [name, value] = [(headers[at] as string).toLowerCase(), headers[at + 1] as string];
    if (name === 'location') headers[at + 1] = location(value, exchange);
    else if (name === 'set-cookie')
      headers[at + 1] = value.replace(/(?<=;\s*path=)\/[^;\s]+/i, (path) => publicPath(path, exchange) ?? path);
  }
}

function location(value: string, exchange: Exchange): string {
  const [, origin, path = '/', rest = ''] = /^((?:https?:)?\/\/[^/?#]*)?(\/[^?#]*)?([?#].*)?$/i.exec(value) ?? [];
  if (origin === undefined ? !value.startsWith('/') : !isOwn(origin, exchange)) return value;
  const rewritten = publicPath(path, exchange);
  // A browser reads a leading `//name` as a host.
  return rewritten === null || /^\/[/\\]/.test(rewritten) ? value : rewritten + rest;
}

/** Whether `origin` is the member's. If nginx gets the client's `Host`, it redirects to that host with its own port. */
function isOwn(origin: string, { httpUrl, host, route }: Exchange): boolean {
  const [url, own] = [URL.parse(origin, httpUrl), new URL(httpUrl)];
  if (url?.port !== own.port || url.protocol !== own.protocol) return false;
  return (
    url.hostname === own.hostname || (route.keepHost === true && url.hostname === URL.parse(`http://${host}`)?.hostname)
  );
}

/** Null for a path that the route does not lead to. */
function publicPath(path: string, { route, httpUrl, cutOff, path: requested }: Exchange): string | null {
  const isHeeded = cutOff.length > 1 && isAtOrBelow(path, cutOff) && !isAtOrBelow(requested, cutOff);
  if (isHeeded) return path;
  const root = memberPath(httpUrl, route, route.target).replace(/\/$/, '');
  if (root !== '' && !isAtOrBelow(path, root)) return cutOff.length > 1 && root === route.target ? cutOff + path : null;
  return route.prefix.replace(/\/$/, '') + path.slice(root.length) || '/';
}
