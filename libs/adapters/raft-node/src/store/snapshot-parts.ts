/**
 * Splits a snapshot into rows, so that it can be written over many transactions. The first part is stored with the
 * snapshot's metadata, the others in their own table.
 */

/** Size of a row. Smaller rows take longer in total; larger ones block the thread for longer. */
export const PART_BYTES = 256 * 1024;

/** Number of parts after the first. */
export function partsOf(data: Uint8Array): number {
  return Math.max(0, Math.ceil(data.byteLength / PART_BYTES) - 1);
}

/** Part 0 is the first row. */
export function partAt(data: Uint8Array, part: number): Uint8Array {
  return data.subarray(part * PART_BYTES, (part + 1) * PART_BYTES);
}

/** The number of the part that this chunk matches exactly; null for the first part or no match. */
export function partOf({
  offset,
  bytes,
  totalBytes,
}: {
  readonly offset: number;
  readonly bytes: number;
  readonly totalBytes: number;
}): number | null {
  const isWhole = offset % PART_BYTES === 0 && bytes === Math.min(PART_BYTES, totalBytes - offset);
  return isWhole && bytes > 0 && offset > 0 ? offset / PART_BYTES : null;
}
