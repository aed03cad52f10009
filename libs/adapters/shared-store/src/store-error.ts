/** The one error of a shared store. */
import { messageOf } from '@muster/base';

/**
 * `STORE_UNAVAILABLE`: the backend did not do it in time; the same call may succeed later. `STORE_REFUSED`: it never
 * will, as with a key that is too long or a file system that does not lock.
 */
export type StoreErrorCode = 'STORE_UNAVAILABLE' | 'STORE_REFUSED';

export class StoreError extends Error {
  override readonly name = 'StoreError';

  constructor(
    readonly code: StoreErrorCode,
    message: string,
    cause?: unknown,
  ) {
    super(message, { cause });
  }

  get retriable(): boolean {
    return this.code === 'STORE_UNAVAILABLE';
  }
}

export const refused = (message: string, cause?: unknown): StoreError =>
  new StoreError('STORE_REFUSED', message, cause);

/** Wraps a failure at `place` in a `StoreError`, unless it already is one. */
export function unavailable(place: string, cause: unknown): StoreError {
  if (cause instanceof StoreError) return cause;
  return new StoreError('STORE_UNAVAILABLE', `the shared store at ${place} is away: ${messageOf(cause)}`, cause);
}
