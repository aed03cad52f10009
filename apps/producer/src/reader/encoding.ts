/**
 * Decodes bytes in the given encoding, or else in a detected one. Pure.
 *
 * The code page of non-UTF-8 bytes cannot be detected. Windows-1252, the most common, is assumed, and the result is
 * marked as a guess.
 */
import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';

export interface Decoded {
  readonly text: string;
  /** True if the encoding was neither given nor detected. */
  readonly isGuess: boolean;
}

const BYTE_ORDER_MARK = '\uFEFF';
/** Bytes of a character after the first. */
const CONTINUATIONS_MAX = 3;
/** Size of the sample in which NULs are counted to detect UTF-16. Bytes. */
const SAMPLE_BYTES = 512;
const westEuropean = new TextDecoder('windows-1252');

/** A null `decoder` detects the encoding. `isCut` means that the end is missing, perhaps within a character. */
export function decodeText(bytes: Uint8Array, decoder: TextDecoder | null, isCut = false): Decoded {
  const wide = decoder === null ? wideEncodingOf(bytes) : null;
  const known = decoder ?? (wide === null ? null : new TextDecoder(wide));
  if (known !== null) return { text: known.decode(bytes), isGuess: false };
  const text = utf8(bytes);
  return isUtf8(bytes) || isBrokenUtf8(bytes, text, isCut)
    ? { text: withoutMark(text), isGuess: false }
    : { text: westEuropean.decode(bytes), isGuess: true };
}

const utf8 = (bytes: Uint8Array): string =>
  (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)).toString('utf8');

const withoutMark = (text: string): string => (text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text);

/** True when the end of the last character is missing, or when more characters are whole than broken. */
function isBrokenUtf8(bytes: Uint8Array, text: string, isCut: boolean): boolean {
  let continuations = 0;
  while (continuations < CONTINUATIONS_MAX && isContinuation(bytes.at(-1 - continuations))) continuations++;
  // One byte alone at the end may as well be the é of café.
  if ((isCut || continuations > 0) && isUtf8(bytes.subarray(0, -1 - continuations))) return true;
  let [broken, whole] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0xfffd) broken++;
    // The second half of a surrogate pair is no character of its own.
    else if (code > 0x7f && (code < 0xdc00 || code > 0xdfff)) whole++;
  }
  return whole > broken;
}

const isContinuation = (byte = 0): boolean => byte >= 0x80 && byte < 0xc0;

/** By a label of the WHATWG standard, such as `windows-1251`; null for what this Node cannot read. */
export function decoderOf(label: string): TextDecoder | null {
  try {
    return new TextDecoder(label);
  } catch {
    return null;
  }
}

export type WideEncoding = 'utf-16le' | 'utf-16be';

/** Detects UTF-16 by its byte order mark or by the NUL in each Latin letter; null for anything else. */
export function wideEncodingOf(bytes: Uint8Array): WideEncoding | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  if (!bytes.includes(0)) return null;
  const pairs = Math.min(SAMPLE_BYTES, bytes.byteLength) >> 1;
  let [even, odd] = [0, 0];
  for (let pair = 0; pair < pairs; pair++) {
    if (bytes[2 * pair] === 0) even++;
    if (bytes[2 * pair + 1] === 0) odd++;
  }
  const [most, few] = [0.7 * pairs, 0.1 * pairs];
  if (pairs < 2) return null;
  if (odd >= most && even <= few) return 'utf-16le';
  return even >= most && odd <= few ? 'utf-16be' : null;
}

/** Describes a known unreadable file format, recognised by its first bytes; otherwise null. */
export function binaryFormOf(bytes: Uint8Array): string | null {
  const head = Buffer.from(bytes.subarray(0, 8)).toString('latin1');
  return BINARY_FORMS.find(([begin]) => head.startsWith(begin))?.[1] ?? null;
}

const BINARY_FORMS: ReadonlyArray<readonly [string, string]> = [
  ['\x1F\x8B', 'compressed with gzip'],
  ['\x28\xB5\x2F\xFD', 'compressed with zstd'],
  ['\xFD7zXZ\0', 'compressed with xz'],
  ['BZh', 'compressed with bzip2'],
  ['PK\x03\x04', 'a ZIP archive'],
  ['LPKSHHRH', 'a journal of systemd (try `journalctl -o json -f > FILE`)'],
  ['ElfFile\0', 'an event log of Windows'],
  ['\xFF\xFE\0\0', 'in UTF-32'],
  ['\0\0\xFE\xFF', 'in UTF-32'],
];
