/** Gives each request its session, in plain Node, Express and Nest. Asks the store only when the session is wanted. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Sessions } from '../sessions.js';
import { RequestSession } from './request-session.js';

export const COOKIE_NAME = 'session';

const known = new WeakMap<object, RequestSession>();

export type SessionMiddleware = (request: IncomingMessage, response: ServerResponse, next: () => void) => void;

export function sessionMiddleware(sessions: Sessions, cookie: string = COOKIE_NAME): SessionMiddleware {
  return (request, response, next) => {
    known.set(request, new RequestSession(sessions, cookie, request, response));
    next();
  };
}

/** The session of a Node, Express or Fastify request. */
export function sessionOf(request: object): RequestSession {
  const raw = 'raw' in request && typeof request.raw === 'object' && request.raw !== null ? request.raw : request;
  const session = known.get(raw);
  if (session === undefined) throw new Error('this request did not pass through sessionMiddleware');
  return session;
}
