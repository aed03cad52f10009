/** Array parameters in PostgreSQL's binary form, which needs neither escaping nor parsing. Pure. */
import { storableText } from '../database/postgres-text.js';

const OID = { int8: 20, int4: 23, text: 25, timestamptz: 1184, uuid: 2950 };
const HEAD_BYTES = 20;
const EPOCH_UNIX_MS = Date.UTC(2000, 0);
const HYPHEN = 0x2d;

export function textArray(texts: readonly string[]): Buffer {
  const joined = texts.join('');
  // If every character is one byte, one call encodes all texts at the end of the buffer. Each is then copied into
  // place.
  const isPlain = Buffer.byteLength(joined) === joined.length && !joined.includes('\0');
  const { bytes, view } = arrayOf(OID.text, texts.length, joined.length * (isPlain ? 1 : 3));
  let [at, from] = [HEAD_BYTES, bytes.length - joined.length];
  if (isPlain) bytes.write(joined, from, 'latin1');
  for (const text of texts) {
    if (isPlain) bytes.copyWithin(at + 4, from, (from += text.length));
    const length = isPlain ? text.length : bytes.write(storableText(text), at + 4);
    view.setInt32(at, length);
    at += 4 + length;
  }
  return bytes.subarray(0, at);
}

/** The values of all lists, one list after the other. */
export function intArray(lists: readonly Int32Array[]): Buffer {
  const count = lists.reduce((sum, { length }) => sum + length, 0);
  const { bytes, view } = arrayOf(OID.int4, count, 4 * count);
  let at = HEAD_BYTES;
  for (const list of lists)
    for (let index = 0; index < list.length; index++, at += 8) {
      view.setInt32(at, 4);
      view.setInt32(at + 4, list[index]!);
    }
  return bytes;
}

export const bigintArray = (values: readonly bigint[]): Buffer =>
  fixedArray(OID.int8, 8, values, (view, at, value) => view.setBigInt64(at, value));

export const timeArray = (timesUnixMs: readonly number[]): Buffer =>
  fixedArray(OID.timestamptz, 8, timesUnixMs, (view, at, ms) =>
    view.setBigInt64(at, BigInt(ms - EPOCH_UNIX_MS) * 1000n),
  );

/** The ids must be valid, in either case. */
export const uuidArray = (ids: readonly string[]): Buffer =>
  fixedArray(OID.uuid, 16, ids, (view, at, id) => {
    for (let byte = 0, from = 0; byte < 16; byte++, from += 2) {
      if (id.charCodeAt(from) === HYPHEN) from++;
      view.setUint8(at + byte, 16 * hexValue(id.charCodeAt(from)) + hexValue(id.charCodeAt(from + 1)));
    }
  });

const hexValue = (code: number): number => (code & 15) + 9 * (code >> 6);

function fixedArray<T>(
  oid: number,
  size: number,
  values: readonly T[],
  write: (view: DataView, at: number, value: T) => void,
): Buffer {
  const { bytes, view } = arrayOf(oid, values.length, size * values.length);
  let at = HEAD_BYTES;
  for (const value of values) {
    view.setInt32(at, size);
    write(view, at + 4, value);
    at += 4 + size;
  }
  return bytes;
}

/** The head holds: dimensions, whether there are nulls, the type, the count, the first index. Each value has a length. */
function arrayOf(oid: number, count: number, valueBytes: number): { bytes: Buffer; view: DataView } {
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + 4 * count + valueBytes);
  for (const [index, value] of [1, 0, oid, count, 1].entries()) bytes.writeInt32BE(value, 4 * index);
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
}
