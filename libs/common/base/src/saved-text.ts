/**
 * Decodes a file that a person saved: UTF-8, or the UTF-16 that PowerShell and Notepad write, with or without a byte
 * order mark. Every line of the result ends in LF, whether it ended in LF, CRLF or CR.
 */

export function savedText(bytes: Uint8Array): string {
  return withLineFeeds(new TextDecoder(encodingOf(bytes)).decode(bytes));
}

export const withLineFeeds = (text: string): string => text.replaceAll(/\r\n?/g, '\n');

/** Without a byte order mark, the first character is taken to be ASCII, as in YAML 1.2, section 5.2. */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? 'utf-16be' : 'utf-8';
}
