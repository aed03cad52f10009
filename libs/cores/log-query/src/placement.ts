/**
 * Divides log records into parts, and assigns each part to three databases by rendezvous hashing. Adding or removing a
 * database therefore changes at most one holder of any part.
 *
 * The part follows from the id, not from the partition on the bus. A record that is sent again from another source, or
 * after the topic got more partitions, thus reaches the databases that can recognise it as a duplicate.
 */

export const PART_COUNT = 64;
export const ALL_PARTS: readonly number[] = Array.from({ length: PART_COUNT }, (_, part) => part);
const COPIES = 3;

/** The last six bits of the UUID. */
export const partOf = (id: string): number => Number.parseInt(id.slice(-2), 16) % PART_COUNT;

/** The databases that should hold a part, sorted by name. */
export function holdersOf(part: number, databases: readonly string[]): string[] {
  return databases
    .toSorted((a, b) => weightOf(part, b) - weightOf(part, a) || (a < b ? -1 : 1))
    .slice(0, COPIES)
    .toSorted();
}

export const partsOf = (database: string, databases: readonly string[]): number[] =>
  ALL_PARTS.filter((part) => holdersOf(part, databases).includes(database));

/** Mixes after every character, because names often differ only in their last one. */
function weightOf(part: number, database: string): number {
  let hash = mixed(part + 1);
  for (let at = 0; at < database.length; at++) hash = mixed(hash + database.charCodeAt(at));
  return hash;
}

/** The 32-bit finalizer of MurmurHash3. */
function mixed(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}
