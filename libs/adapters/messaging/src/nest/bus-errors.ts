/**
 * Lets the errors of handlers reach the bus: `@UseFilters(BusErrors)` on the controller.
 *
 * Without it Nest replaces every error by "Internal server error" before the transport sees it. Then nobody can tell a
 * database that is away from a record that is broken, and the bus, to lose nothing, calls such a handler again for
 * ever.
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
