/** Where to go after signing in: a path of this gateway and nothing else. Pure. */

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
