/** Inspects errors of Node, SQLite and Redis by their fields, because an error may come from another realm. */

interface Facts {
  readonly code?: unknown;
}

const factsOf = (error: unknown): Facts => (typeof error === 'object' && error !== null ? error : {});

export const isMissing = (error: unknown): boolean => factsOf(error).code === 'ENOENT';
