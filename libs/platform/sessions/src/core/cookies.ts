/** Cookies as browsers send and take them (RFC 6265). Pure. */

/**
 * Over HTTPS the prefix `__Host-` keeps other hosts and plain HTTP from setting the cookie. Browsers refuse that name,
 * and `Secure`, over plain HTTP: there it needs another one, or nobody could ever sign in.
 */
const cookieName = (name: string, isHttps: boolean): string => (isHttps ? `__Host-${name}` : name);

export function setCookie(name: string, value: string, isHttps: boolean): string {
  return `${cookieName(name, isHttps)}=${value}; Path=/; HttpOnly; SameSite=Lax${isHttps ? '; Secure' : ''}`;
}

export const dropCookie = (name: string, isHttps: boolean): string => `${setCookie(name, '', isHttps)}; Max-Age=0`;

/**
 * Reads the cookie. The `__Host-` one always counts, even if a proxy hides the scheme, because browsers send it only
 * over HTTPS. The plain one is ignored over HTTPS, because plain HTTP could have set it.
 */
export function readCookie(header: string | undefined, name: string, isHttps: boolean): string | undefined {
  return valueIn(header, cookieName(name, true)) ?? (isHttps ? undefined : valueIn(header, name));
}

/** Whether the `__Host-` cookie is present. It implies HTTPS, whatever other headers say. */
export const hasSecureCookie = (header: string | undefined, name: string): boolean =>
  valueIn(header, cookieName(name, true)) !== undefined;

const nameOf = (pair: string): string => (pair.split('=', 1)[0] ?? '').trim();

function valueIn(header: string | undefined, name: string): string | undefined {
  const pair = header?.split(';').find((one) => nameOf(one) === name);
  return pair?.slice(pair.indexOf('=') + 1).trim();
}
