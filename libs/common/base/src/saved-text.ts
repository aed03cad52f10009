/** Turns the files that people save into text. */
import { isUtf8 } from 'node:buffer';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/**
 * Reads UTF-8, or the UTF-16 with a byte order mark that PowerShell and Notepad write, and throws for anything else.
 * Every line of the result ends in LF, whether it ended in LF, CRLF or CR.
 */
export function savedText(bytes: Uint8Array): string {
  const text = withLineFeeds(legacyHookDecode(bytes));
  const at = undecodedAt(text, bytes);
  if (at === -1) return text;
  throw new Error(`line ${text.slice(0, at).split('\n').length} is not in UTF-8: save the file as UTF-8`);
}

export const withLineFeeds = (text: string): string => text.replaceAll(/\r\n?/g, '\n');

/**
 * The index at which `text` shows that `bytes` are in another encoding, or -1. A decoder puts U+FFFD for what it cannot
 * read, and UTF-16 that is read as UTF-8 is full of NULs. Valid UTF-8 may contain a U+FFFD of its own.
 */
export function undecodedAt(text: string, bytes: Uint8Array): number {
  const replacedAt = text.indexOf('\uFFFD');
  return replacedAt === -1 || isUtf8(bytes) ? text.indexOf('\0') : replacedAt;
}
