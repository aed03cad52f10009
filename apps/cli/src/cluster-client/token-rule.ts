/**
 * Decides which hosts may receive the user's token: only those that the user named. Pure.
 *
 * A gateway lists coordinators by the addresses that members announce. Without this rule, anyone who can write to the
 * bus could have an operator's token sent to a host of their own.
 */
import type { Token } from './http-json.js';

export const tokenAt = (url: string, named: readonly string[], token: Token): Token =>
  named.some((one) => hostOf(one) === hostOf(url)) ? token : null;

const hostOf = (url: string): string => {
  const { hostname = '' } = URL.parse(url) ?? {};
  return hostname === 'localhost' || hostname === '[::1]' ? '127.0.0.1' : hostname;
};
