/** The opaque cursor that marks where the next page begins. Pure. */

export interface Cursor {
  /** Milliseconds since 1970. */
  readonly timeUnixMs: number;
  readonly id: string;
}

/** PostgreSQL cannot compare with times much earlier than the year 0. */
const EARLIEST_UNIX_MS = Date.parse('0000-01-01T00:00:00Z') - 86_400_000;

export const encodeCursor = ({ timeUnixMs, id }: Cursor): string =>
  Buffer.from(JSON.stringify([timeUnixMs, id])).toString('base64url');

/** Null if the text is not a valid cursor. */
export function decodeCursor(text: string): Cursor | null {
  try {
    const value: unknown = JSON.parse(Buffer.from(text, 'base64url').toString('utf8'));
    if (!Array.isArray(value) || value.length !== 2) return null;
    const [timeUnixMs, id]: unknown[] = value;
    return typeof timeUnixMs === 'number' &&
      Number.isSafeInteger(timeUnixMs) &&
      timeUnixMs >= EARLIEST_UNIX_MS &&
      timeUnixMs <= 8.64e15 &&
      typeof id === 'string'
      ? { timeUnixMs, id }
      : null;
  } catch {
    return null;
  }
}
