/** Where to go after signing in: a path of this gateway and nothing else. Pure. */
import type { IncomingMessage } from 'node:http';
import { prefixOf } from '../page/path-prefix.js';

const CHARACTERS_MAX = 2000;
const HERE = 'http://gateway.invalid';

/**
 * Returns the path, or `/` if it leads elsewhere. Parses it as a browser would, because browsers can read `//host`,
 * `/\host` and paths with tabs as other hosts.
 */
export function safeNext(given: unknown): string {
  if (typeof given !== 'string' || given.length > CHARACTERS_MAX || !/^\/(?![/\\])/.test(given)) return '/';
  if (!URL.canParse(given, HERE)) return '/';
  const { origin, pathname, search, hash } = new URL(given, HERE);
  // `/.//host` normalises to `//host`, which names another host.
  const isElsewhere = origin !== HERE || pathname.startsWith('//') || /^\/(login|logout)(\/|$)/.test(pathname);
  return isElsewhere ? '/' : pathname + search + hash;
}

/** Where to send a browser that opens a closed route without a session. Null for programs, which get 401. */
export function signInFor({
  method,
  url,
  headers,
}: Pick<IncomingMessage, 'method' | 'url' | 'headers'>): string | null {
  // Some HTTP libraries accept HTML first too, as Java's does, but then name no XHTML.
  const isNavigation =
    headers['sec-fetch-mode'] === 'navigate' || /^text\/html,\s*application\/xhtml/.test(headers.accept ?? '');
  if (method !== 'GET' || !isNavigation || headers.authorization !== undefined) return null;
  return `${prefixOf(headers)}/login?next=${encodeURIComponent(safeNext(url))}`;
}
