/**
 * Ids for log records. Records of one millisecond are read back in the order of their ids, so ids of one origin sort in
 * the order in which they were made: new ones by time and a counter, those of a file by the place in it.
 */
import { hash, randomFillSync } from 'node:crypto';

/** Bytes 6 to 9 without version and variant. */
const COUNTER_MAX = 2 ** 26 - 1;
const POSITION_MAX = 2 ** 48 - 1;
const VARIANTS = '89ab';
const RANDOM_BYTES = 10;

const pool = Buffer.alloc(RANDOM_BYTES * 400);
let poolAt = pool.length;
let latestMs = 0;
let counter = 0;

/**
 * UUID version 7 with a counter that begins at random (RFC 9562, section 6.2, method 1). Greater than every one before
 * it in this process, also when the clock goes back.
 */
export function timeOrderedId(nowUnixMs: number): string {
  if (poolAt === pool.length) {
    randomFillSync(pool);
    poolAt = 0;
  }
  const bytes = Buffer.allocUnsafe(16);
  pool.copy(bytes, 6, poolAt, (poolAt += RANDOM_BYTES));
  if (nowUnixMs > latestMs || counter === COUNTER_MAX) {
    latestMs = Math.max(nowUnixMs, latestMs + 1);
    // The upper half is left for counting.
    counter = bytes.readUInt32BE(6) >>> 7;
  } else counter++;
  bytes.writeUIntBE(latestMs, 0, 6);
  bytes.writeUInt16BE(counter >>> 14, 6);
  bytes.writeUInt16BE(counter & 0x3fff, 8);
  return formatted(bytes.toString('hex'), '7');
}

/**
 * UUID version 8. It begins with the position, so ids sort in file order. It is deterministic, so a line that is sent
 * again is stored once. `origin` must be self-delimiting, as JSON is.
 */
export function placedId(position: number, origin: string, text: string): string {
  const place = Math.min(position, POSITION_MAX).toString(16).padStart(12, '0');
  return formatted(place + hash('sha256', origin + text, 'hex').slice(12), '8');
}

/** The id that release 0.1.0 gave a line. Such ids may already be on the bus at the time of an upgrade. */
export const unplacedId = (parts: readonly (string | number)[]): string =>
  formatted(hash('sha256', JSON.stringify(parts), 'hex'), '8');

/** Puts version and variant into 32 or more hexadecimal digits (RFC 9562, section 4). */
function formatted(hex: string, version: string): string {
  const variant = VARIANTS[Number.parseInt(hex[16]!, 16) % 4]!;
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${version}${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
