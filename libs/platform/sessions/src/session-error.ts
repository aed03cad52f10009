/** Errors of a session itself. Failures of the store are `StoreError`s. */

/**
 * `SESSION_ENDED`: there is no such session, or no longer. `SESSION_TOO_LARGE`: the change would exceed its size.
 * `SESSION_BUSY`: too many write it at once; the same call may succeed later.
 */
export type SessionErrorCode = 'SESSION_ENDED' | 'SESSION_TOO_LARGE' | 'SESSION_BUSY';

const STATUS: Readonly<Record<SessionErrorCode, number>> = {
  SESSION_ENDED: 401,
  SESSION_TOO_LARGE: 413,
  SESSION_BUSY: 503,
};

export class SessionError extends Error {
  override readonly name = 'SessionError';
  /** In the form of `http-errors`: Nest, Express and Fastify answer it as such when nobody catches it. */
  readonly statusCode: number;
  readonly status: number;
  readonly expose = true;

  constructor(
    readonly code: SessionErrorCode,
    message: string,
  ) {
    super(message);
    this.statusCode = STATUS[code];
    this.status = this.statusCode;
  }
}

export const ended = (): SessionError => new SessionError('SESSION_ENDED', 'the session has ended: sign in again');
