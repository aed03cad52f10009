/** The path below which a proxy in front serves this gateway, such as `/muster`. Pure. */
import type { IncomingHttpHeaders } from 'node:http';

/** Segments that need no escaping in a URL or in HTML, and that cannot lead to another host. */
const PLAIN_PATH = /^(?:\/[\w~-][\w.~-]*)+$/;
const CHARACTERS_MAX = 200;

/** From `X-Forwarded-Prefix`. Empty without a proxy, and for anything that is not a plain path. */
export function prefixOf(headers: IncomingHttpHeaders): string {
  const given = String(headers['x-forwarded-prefix'] ?? '');
  if (given.length > CHARACTERS_MAX) return '';
  // Each proxy of a chain may add its own.
  const prefix = given
    .split(',')
    .map((part) => part.trim().replace(/\/$/, ''))
    .join('');
  return PLAIN_PATH.test(prefix) ? prefix : '';
}
