/**
 * Decides which hosts may receive the user's token: only those that the user named. Pure.
 *
 * A gateway lists coordinators by the addresses that members announce. Without this rule, anyone who can write to the
 * bus could have an operator's token sent to a host of their own.
 */
import { passFor } from '@muster/config';
import type { Token } from './http-json.js';

export const tokenAt = (url: string, named: readonly string[], token: Token): Token =>
  named.some((one) => hostOf(one) === hostOf(url)) ? token : null;

/** For reads at a producer or consumer. A host that the user did not name gets a viewer's pass, not the token. */
export const readTokenAt = (url: string, named: readonly string[], token: Token): Token =>
  typeof token === 'string' ? (tokenAt(url, named, token) ?? passFor(token, 'viewer', url)) : null;

const hostOf = (url: string): string => {
  const { hostname = '' } = URL.parse(url) ?? {};
  return hostname === 'localhost' || hostname === '[::1]' ? '127.0.0.1' : hostname;
};
