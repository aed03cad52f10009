/** What `muster-agent/sessions` exports. */
export { openStore, type SharedStore, StoreError } from '@muster/shared-store';
export { type Change, type Changes, type Data, type Json, type SessionRecord } from './core/record.js';
export { readCookie, setCookie } from './core/cookies.js';
export { COOKIE_NAME, type SessionMiddleware, sessionMiddleware, sessionOf } from './http/middleware.js';
export { cameOverHttps, type CookieRequest, type CookieResponse, RequestSession } from './http/request-session.js';
export { SessionError, type SessionErrorCode } from './session-error.js';
export {
  type Found,
  type ListedSession,
  type ReadOptions,
  type Session,
  Sessions,
  type SessionsOptions,
  type SignIn,
} from './sessions.js';
