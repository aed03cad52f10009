/**
 * Ids for log records. Records of one millisecond are read back in the order of their ids, so ids of one origin sort in
 * the order in which they were made: new ones by time and a counter, those of a file by the place in it.
 */
import { hash, randomFillSync } from 'node:crypto';
import { v7 } from 'uuid';

const POSITION_MAX = 2 ** 48 - 1;
const VARIANTS = '89ab';

const ID_BYTES = 16;
/** One call for random bytes costs more than the rest of a record's intake, so they are drawn for many ids at once. */
const pool = Buffer.alloc(256 * ID_BYTES);
let usedBytes = pool.length;
const last = { msecs: 0, seq: 0 };

/** Greater than every one before it in this process. `v7` keeps no order by itself if it is given its random bytes. */
export function timeOrderedId(): string {
  if (usedBytes === pool.length) {
    randomFillSync(pool);
    usedBytes = 0;
  }
  const random = pool.subarray(usedBytes, (usedBytes += ID_BYTES));
  const nowUnixMs = Date.now();
  // The counter begins in the lower half of its 32 bits, from bytes that `v7` does not use.
  if (nowUnixMs > last.msecs) [last.msecs, last.seq] = [nowUnixMs, random.readUInt32BE(0) >>> 1];
  return v7({ msecs: last.msecs, seq: ++last.seq, random });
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
