/** Keeps things that are under way in an array, in any order. That costs each of them much less than a `Set`. */

export interface Placed {
  /** The index in the array, or -1 if the item is not listed. */
  place: number;
}

export function addPlaced<T extends Placed>(list: T[], item: T): void {
  item.place = list.push(item) - 1;
}

/** Moves the last item to the place of the removed one. Does nothing if the item is not listed. */
export function removePlaced<T extends Placed>(list: T[], item: T): void {
  const last = item.place < 0 ? undefined : list.pop();
  if (last !== undefined && last !== item) list[(last.place = item.place)] = last;
  item.place = -1;
}
