/** The message of a thrown value. Joins the inner messages of an AggregateError, whose own is empty. */
export function messageOf(error: unknown): string {
  if (error instanceof Object && 'errors' in error && Array.isArray(error.errors))
    return error.errors.map(messageOf).join('; ');
  if (error instanceof Object && 'message' in error) return String(error.message);
  return String(error);
}
