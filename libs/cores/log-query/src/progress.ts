/** Compares how far databases have read the topic of log records. */

/** The next offset to read, by partition. A partition from which nothing was read has no entry. */
export type Offsets = Readonly<Record<string, number>>;

export interface Progress {
  readonly offsets: Offsets;
  /** The consumer is connected to the bus and has nothing left to read. */
  readonly isIdle: boolean;
}

/** The highest offset of each partition. */
export function furthest(all: readonly Offsets[]): Offsets {
  const result: Record<string, number> = {};
  for (const offsets of all)
    for (const [partition, offset] of Object.entries(offsets))
      result[partition] = Math.max(offset, result[partition] ?? 0);
  return result;
}

/**
 * A new database gets no offset for a partition whose records have all expired from the bus. Such a partition counts as
 * read once the consumer is idle.
 */
export const hasReached = ({ offsets, isIdle }: Progress, target: Offsets): boolean =>
  Object.entries(target).every(([partition, wanted]) => {
    const offset = offsets[partition];
    return offset === undefined ? isIdle : offset >= wanted;
  });
