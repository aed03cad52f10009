/** The opaque cursor that marks where the next page begins. Pure. */

export interface Cursor {
  /** Milliseconds since 1970. */
  readonly timeUnixMs: number;
  readonly id: string;
}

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
      Math.abs(timeUnixMs) <= 8.64e15 &&
      typeof id === 'string'
      ? { timeUnixMs, id }
      : null;
  } catch {
    return null;
  }
}
