/** Keeps each sign-in that is under way at a provider in a cookie of its own, so that several tabs can sign in at once. */
import type { IncomingMessage } from 'node:http';
import { cameOverHttps, readCookie, setCookie } from '@muster/sessions';
import { PENDING_COOKIE_PREFIX } from '../access/own-cookies.js';
import type { PendingSignIn } from './provider.js';

const NAME = `${PENDING_COOKIE_PREFIX}-`;
/** Time to sign in at a provider. Seconds. */
const PENDING_S = 900;
/** Abandoned sign-ins must not make the headers of a browser too large for a proxy, which often takes 8 KB. */
const KEPT_CHARACTERS_MAX = 4000;
const KEPT = new RegExp(`(?:^|;\\s*)(?:__Host-)?${NAME}([\\w-]+)=([^;]*)`, 'g');

const idOf = (state: string): string => state.replaceAll(/[^\w-]/g, '').slice(0, 12);
const cookie = (request: IncomingMessage, id: string, value: string, ageS: number): string =>
  `${setCookie(NAME + id, value, cameOverHttps(request))}; Max-Age=${ageS}`;

/** `Set-Cookie` values that store the pending sign-in, and drop the oldest ones if there are too many. */
export function keepPending(request: IncomingMessage, pending: PendingSignIn): string[] {
  const value = Buffer.from(JSON.stringify(pending)).toString('base64url');
  const cookies = [cookie(request, idOf(pending.state), value, PENDING_S)];
  let characters = value.length;
  // Browsers send the oldest cookie first.
  for (const [pair, id = ''] of [...(request.headers.cookie ?? '').matchAll(KEPT)].toReversed())
    if ((characters += pair.length) > KEPT_CHARACTERS_MAX) cookies.push(cookie(request, id, '', 0));
  return cookies;
}

export const dropPending = (request: IncomingMessage, state: string): string => cookie(request, idOf(state), '', 0);

/** Null if this browser did not begin a sign-in with that state. */
export function pendingIn(request: IncomingMessage, state: string): PendingSignIn | null {
  const value = readCookie(request.headers.cookie, NAME + idOf(state), cameOverHttps(request));
  if (value === undefined) return null;
  try {
    const found = JSON.parse(Buffer.from(value, 'base64url').toString()) as Readonly<Record<string, unknown>>;
    const { verifier, nonce, next } = found;
    if (found['state'] !== state || typeof verifier !== 'string' || typeof nonce !== 'string') return null;
    return { verifier, state, nonce, next: typeof next === 'string' ? next : '/' };
  } catch {
    return null;
  }
}
