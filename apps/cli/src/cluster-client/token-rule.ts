/**
 * Decides which hosts may receive the user's token: only those that the user named. Pure.
 *
 * A gateway lists coordinators by the addresses that members announce. Without this rule, anyone who can write to the
 * bus could have an operator's token sent to a host of their own.
 */
import { passFor } from '@muster/config/values';
import { noWeakerThan, pinOf, withPin } from '@muster/net';
import type { Token } from './http-json.js';

/** A host that was named only with HTTPS gets no token by plain HTTP. */
export const tokenAt = (url: string, named: readonly string[], token: Token): Token =>
  named.some((given) => hostOf(given) === hostOf(url) && noWeakerThan(given, url) === url) ? token : null;

/**
 * For reads at a producer or consumer. A host that the user did not name gets a viewer's pass, not the token. So does
 * one that cannot prove itself to a pin, because only servers have a certificate of the pinned authority.
 */
export function readTokenAt(url: string, named: readonly string[], token: Token): Token {
  if (typeof token !== 'string') return null;
  const isGiven = named.some((given) => url.startsWith(`${given}/`) || url === given);
  return (pinOf(token) === null || isGiven ? tokenAt(url, named, token) : null) ?? passFor(token, 'viewer', url);
}

/** A viewer's pass for a coordinator or gateway, which has to prove itself to the token's pin first. */
export const pinnedPassAt = (url: string, token: Token): Token =>
  typeof token === 'string' ? withPin(passFor(token, 'viewer', url), pinOf(token)) : null;

const hostOf = (url: string): string => {
  const { hostname = '' } = URL.parse(url) ?? {};
  return hostname === 'localhost' || hostname === '[::1]' ? '127.0.0.1' : hostname;
};
