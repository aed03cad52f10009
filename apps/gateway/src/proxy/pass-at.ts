/** The gateway vouches for its callers at producers and consumers, which know neither sessions nor API keys. */
import { passFor } from '@muster/config';
import type { Caller } from '../access/caller.js';
import { whyNotAllowed } from '../access/may-call.js';
import type { Route } from '../routes/route.js';
import type { RequestContext } from './request-context.js';

/** Null unless the caller has the role itself: the gateway never lends more than that. */
export function passAt(
  { service }: Route,
  caller: Caller | undefined,
  ownToken?: () => string | undefined,
): RequestContext['passAt'] {
  const role = service === 'consumer' ? 'viewer' : service === 'producer' ? 'writer' : null;
  if (role === null || whyNotAllowed(role, caller) !== null) return null;
  const token = ownToken?.();
  return token === undefined ? null : (httpUrl) => `Bearer ${passFor(token, role, httpUrl)}`;
}
