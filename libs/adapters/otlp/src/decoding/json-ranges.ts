/**
 * Finds the parts of a JSON document in its UTF-8 bytes without building them, so that a large body can be parsed one
 * record at a time. Pure.
 *
 * Only the punctuation between the parts is checked here. Whoever parses a part checks its content.
 */
const [QUOTE, COMMA, COLON, BACKSLASH] = [0x22, 0x2c, 0x3a, 0x5c];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/** From the first byte of a value to the one after its last. */
export type ByteRange = readonly [from: number, to: number];

export const isBlank = (byte: number | undefined): boolean =>
  byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
const isClosing = (byte: number | undefined): boolean => byte === CLOSE_LIST || byte === CLOSE_OBJECT;

export const isList = (bytes: Buffer, at: number): boolean => bytes[at] === OPEN_LIST;

export function skipBlanks(bytes: Buffer, from: number): number {
  let at = from;
  while (isBlank(bytes[at])) at++;
  return at;
}

/** The end of the value that begins at `from`; the end of the bytes if the value is not closed. */
export function endOfValue(bytes: Buffer, from: number): number {
  let depth = 0;
  for (let at = from; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      for (at++; at < bytes.length && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
      if (depth === 0) return Math.min(at + 1, bytes.length);
    } else if (byte === OPEN_LIST || byte === OPEN_OBJECT) depth++;
    else if (depth === 0) {
      if (byte === COMMA || isClosing(byte) || isBlank(byte)) return at;
    } else if (isClosing(byte) && --depth === 0) return at + 1;
  }
  return bytes.length;
}

/** The elements of the list that begins at `from`. Returns where it ends; throws a `SyntaxError` if it is broken. */
export function* elementsOf(bytes: Buffer, from: number): Generator<ByteRange, number> {
  let at = skipBlanks(bytes, from + 1);
  for (;;) {
    if (bytes[at] === CLOSE_LIST) return at + 1;
    const to = endOfValue(bytes, at);
    if (to === at) throw new SyntaxError('a value is missing in a list');
    yield [at, to];
    at = skipBlanks(bytes, to);
    if (bytes[at] === CLOSE_LIST) return at + 1;
    if (bytes[at] !== COMMA) throw new SyntaxError('"," or "]" is missing in a list');
    at = skipBlanks(bytes, at + 1);
  }
}

/** The value of a member of the object that `bytes` hold; null if there is none, or if the object is broken before. */
export function memberOf(bytes: Buffer, name: string): ByteRange | null {
  const key = Buffer.from(JSON.stringify(name));
  let at = skipBlanks(bytes, 0);
  if (bytes[at] !== OPEN_OBJECT) return null;
  do {
    const keyAt = skipBlanks(bytes, at + 1);
    const keyEnd = endOfValue(bytes, keyAt);
    const colonAt = skipBlanks(bytes, keyEnd);
    if (bytes[colonAt] !== COLON) return null;
    const from = skipBlanks(bytes, colonAt + 1);
    const to = endOfValue(bytes, from);
    if (keyEnd - keyAt === key.length && key.compare(bytes, keyAt, keyEnd) === 0) return [from, to];
    at = skipBlanks(bytes, to);
  } while (bytes[at] === COMMA);
  return null;
}
