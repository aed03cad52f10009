/**
 * The possible states ("ways") of one register, without those that another state dominates.
 *
 * A state dominates if it has satisfied more reads and used fewer lost writes: it allows every continuation of the
 * other. Lost writes of one value are interchangeable. Both rules keep the set small, however long or lossy the
 * history.
 */

export interface Way {
  readonly value: string | null;
  /** Writes that are not answered yet and have taken effect: positions, sorted. */
  readonly writes: readonly number[];
  /** Like `writes`, for reads. */
  readonly reads: readonly number[];
  /** Writes whose answer was lost and that have taken effect: how many, by value. */
  readonly used: ReadonlyMap<string | null, number>;
}

export class Ways {
  private readonly alike = new Map<string, Way[]>();
  private count = 0;

  static of(ways: Iterable<Way>): Ways {
    const all = new Ways();
    for (const way of ways) all.add(way);
    return all;
  }

  get size(): number {
    return this.count;
  }

  /** False if an existing way dominates this one. */
  add(way: Way): boolean {
    const key = `${way.value === null ? '' : `=${way.value}`} ${way.writes.join(',')}`;
    const known = this.alike.get(key);
    if (known === undefined) this.alike.set(key, [way]);
    else if (known.some((other) => canAll(other, way))) return false;
    else {
      const kept = known.filter((other) => !canAll(way, other));
      this.count -= known.length - kept.length;
      this.alike.set(key, [...kept, way]);
    }
    this.count += 1;
    return true;
  }

  *[Symbol.iterator](): Iterator<Way> {
    for (const ways of this.alike.values()) yield* ways;
  }
}

/** Whether `one` dominates `other`, given equal value and writes. */
function canAll(one: Way, other: Way): boolean {
  if (!other.reads.every((read) => one.reads.includes(read))) return false;
  for (const [value, count] of one.used) if (count > (other.used.get(value) ?? 0)) return false;
  return true;
}
