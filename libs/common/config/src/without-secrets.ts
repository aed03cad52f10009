/**
 * Masks what may be a secret in an address or connection string, for a message. The text is usually one that was
 * refused, so nothing about its form is relied on, and too much is masked rather than too little.
 */

/** A name that announces a secret, as in `password=…` of libpq and `Pwd=…` of ODBC. Quotes can hide where it ends. */
const NAMED_SECRET = /((?:pass|pwd|secret|token|key|auth|credential)[\w.-]*\s*=).*/is;
const SCHEME = /^(?:[a-z][\w+.-]*:)+\/\//i;

export const withoutNamedSecrets = (text: string): string => text.replace(NAMED_SECRET, '$1***');

export function withoutSecrets(text: string): string {
  const scheme = SCHEME.exec(text)?.[0] ?? '';
  const rest = text.slice(scheme.length);
  // A password may hold any character, also `@`, `/` and `?`.
  const at = rest.lastIndexOf('@');
  const [login, place] = [rest.slice(0, Math.max(at, 0)), rest.slice(at + 1)];
  if (at === -1 || (scheme === '' && !/[:/=]/.test(login))) return scheme + masked(rest, scheme !== '');
  const user = /^[\w.%-]*:/.exec(login)?.[0] ?? '';
  // The `@` may belong to a password in the query, and then so does all that follows it.
  return `${scheme}${user}***${/[?=]/.test(login) ? '' : `@${masked(place, true)}`}`;
}

/** For a sentence that may quote addresses, such as the error of a driver. */
export const withoutSecretsInProse = (text: string): string =>
  withoutNamedSecrets(text.replace(/[a-z][\w+.-]{0,30}:\/\/\S+/gi, (address) => withoutSecrets(address)));

function masked(place: string, isUrl: boolean): string {
  if (!isUrl) return withoutNamedSecrets(place);
  // Text in the place of the port that is not a number is a password whose host was left out.
  return withoutNamedSecrets(
    place.replace(/([?#;]).+/s, '$1***').replace(/^([^/:,[]*:)(?!\d*(?:[/,?#;]|$)).*/s, '$1***'),
  );
}
