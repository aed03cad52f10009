/** Merges pages of several databases, newest first. The resulting cursor is valid in every database. */

/** A position in the order of records. */
export interface Place {
  readonly timeUnixMs: number;
  readonly id: string;
}

export interface SortedPage<T> {
  readonly items: readonly T[];
  /** The page covers everything down to this place, inclusive; null if nothing older exists. */
  readonly next: Place | null;
}

/** The result ends where the shortest page ends, because that database may have more records beyond it. */
export function mergePages<T>(
  pages: readonly SortedPage<T>[],
  limit: number,
  placeOf: (item: T) => Place,
): SortedPage<T> {
  const [end = null] = pages.flatMap(({ next }) => next ?? []).toSorted(newestFirst);
  const placed = pages
    .flatMap(({ items }) => items.map((item) => ({ item, place: placeOf(item) })))
    .filter(({ place }) => end === null || newestFirst(place, end) <= 0);
  const unique = [...new Map(placed.map((one) => [one.place.id, one])).values()].toSorted((a, b) =>
    newestFirst(a.place, b.place),
  );
  return {
    items: unique.slice(0, limit).map(({ item }) => item),
    next: unique.length > limit ? (unique[limit - 1]?.place ?? end) : end,
  };
}

const newestFirst = (a: Place, b: Place): number =>
  b.timeUnixMs - a.timeUnixMs || Number(a.id < b.id) - Number(a.id > b.id);
