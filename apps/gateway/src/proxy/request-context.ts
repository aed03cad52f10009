/** One request on its way through the gateway, over all its attempts. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Caller } from '../access/caller.js';
import type { Route } from '../routes/route.js';
import type { Shortage } from './gate.js';
import type { BodyUse } from './request-body.js';
import type { AnswerKind } from './stop-deadline.js';

export interface RequestContext {
  readonly route: Route;
  /** The path as it is sent to the member. */
  readonly path: string;
  readonly request: IncomingMessage;
  /** Headers to forward, still including the hop-by-hop ones. */
  readonly rawHeaders: readonly string[];
  readonly response: ServerResponse;
  /** The name of the session cookie, which no member may set. */
  readonly sessionCookie: string;
  readonly bodyUse: BodyUse;
  /** Set only if the route requires sign-in. */
  readonly caller: Caller | undefined;
  /** Gives the `Authorization` header for a producer or consumer at this address. Null for other members. */
  readonly passAt: ((httpUrl: string) => string) | null;
  /** Checks the caller's credential again, for a connection that stays open. Null if the route needs none. */
  readonly isStillAllowed: (() => Promise<boolean>) | null;
  /** The protocol that the connection is to speak instead of HTTP, such as `websocket`. */
  readonly upgrade: string | null;
  /** Counts the request as a stream from now on. Returns null, or what the gateway lacks for another stream. */
  readonly becomeStream: () => Shortage | null;
  /** Called when the answer that the client gets begins. */
  readonly onAnswer: (kind: AnswerKind) => void;
  /** When the gateway began to work on it, by `performance.now()`. */
  readonly startedMs: number;
  /** Number of members tried so far. */
  triedCount: number;
}
