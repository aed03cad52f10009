/**
 * Lets the errors of handlers reach the bus: `@UseFilters(BusErrors)` on the controller.
 *
 * Without it Nest replaces every error by "Internal server error" before the transport sees it. The bus then cannot
 * distinguish an unavailable database from a broken record, so it retries for ever to lose nothing.
 */

/** A filter without `@Catch()` catches everything, so this file need not load Nest. */
export class BusErrors {
  catch(error: unknown): never {
    throw error;
  }
}

/** True for the generic error that Nest substitutes when no filter matches. */
export function isMasked(error: unknown): boolean {
  return (
    typeof error === 'object' &&
    error !== null &&
    !(error instanceof Error) &&
    'status' in error &&
    error.status === 'error' &&
    'message' in error &&
    error.message === 'Internal server error'
  );
}
