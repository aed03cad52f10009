/** Turns the bytes of logs into text. Pure. */
import { legacyHookDecode, normalizeEncoding } from '@exodus/bytes/encoding.js';
import { undecodedAt } from '@muster/base';

export interface Decoded {
  /** Has U+FFFD in place of what could not be decoded. */
  readonly text: string;
  readonly isDamaged: boolean;
}

/** A byte order mark overrules `encoding`. `isCut` means that the end is missing, perhaps within a character. */
export function decodeText(bytes: Uint8Array, encoding: string, isCut = false): Decoded {
  const text = legacyHookDecode(bytes, encoding);
  return { text, isDamaged: undecodedAt(isCut ? text.slice(0, -1) : text, bytes) !== -1 };
}

/** The standard name for a WHATWG label, such as `windows-1252` for `latin1`; null if it cannot be decoded. */
export function encodingOf(label: string): string | null {
  const encoding = normalizeEncoding(label);
  return encoding === 'replacement' ? null : encoding;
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
