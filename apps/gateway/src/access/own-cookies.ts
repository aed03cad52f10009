/** Keeps members from setting or deleting the cookies of a sign-in. Pure. */

/** Name prefix of the cookies that hold a pending sign-in at an OpenID Connect provider. */
export const PENDING_COOKIE_PREFIX = 'muster-journey';

/** `pair` is a cookie as `Cookie` or `Set-Cookie` has it. `session` is the name of the session cookie. */
export function isOwnCookie(pair: string, session: string): boolean {
  // A browser sends a cookie without a name, `=a=b`, back as `a=b`.
  const [written = ''] = pair.replace(/^[\s=]+/, '').split(/[=;]/, 1);
  const name = written.trim().replace(/^__(?:Host|Secure)-/i, '');
  return name === session || name.startsWith(PENDING_COOKIE_PREFIX);
}

/** A member's raw headers, without those that set one of our cookies. */
export function withoutOwnCookies(rawHeaders: readonly string[], session: string): readonly string[] {
  const isOwn = (at: number): boolean =>
    rawHeaders[at]?.toLowerCase() === 'set-cookie' && isOwnCookie(rawHeaders[at + 1] ?? '', session);
  return rawHeaders.filter((_, at) => !isOwn(at - (at % 2)));
}
