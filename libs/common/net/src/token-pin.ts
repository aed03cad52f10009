/**
 * A token may end in a pin, as in `SECRET~PIN`. The pin names the certificate authority of the server that made the
 * token, so that its holder can tell that server from any other before it sends the secret. Pure.
 */

/** A pin has this many hexadecimal digits. */
export const PIN_DIGITS = 32;
const PIN_AT_END = new RegExp(`~([0-9a-f]{${PIN_DIGITS}})$`);

/** Null for a token without a pin. */
export const pinOf = (token: string | null | undefined): string | null => PIN_AT_END.exec(token ?? '')?.[1] ?? null;

/** The part of a token that a server compares. */
export const withoutPin = (token: string): string => token.replace(PIN_AT_END, '');

/** Replaces the token's pin. With null, the token stays as it is. */
export const withPin = (token: string, pin: string | null): string =>
  pin === null ? token : `${withoutPin(token)}~${pin}`;
