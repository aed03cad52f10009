/** Inspects errors of Node, SQLite and Redis by their fields, because an error may come from another realm. */

interface Facts {
  readonly message?: unknown;
  readonly code?: unknown;
  readonly errcode?: unknown;
}

const factsOf = (error: unknown): Facts => (typeof error === 'object' && error !== null ? error : {});

export function messageOf(error: unknown): string {
  const { message, code } = factsOf(error);
  if (typeof message === 'string' && message !== '') return message;
  return typeof code === 'string' ? code : String(error);
}

export const isMissing = (error: unknown): boolean => factsOf(error).code === 'ENOENT';

/** SQLITE_BUSY and SQLITE_LOCKED; the higher bits hold more detail. */
const BUSY = new Set([5, 6]);

/** Whether somebody else held a lock of SQLite: the same work may succeed in a moment. */
export function isBusy(error: unknown): boolean {
  const { errcode } = factsOf(error);
  return typeof errcode === 'number' && BUSY.has(errcode & 0xff);
}
