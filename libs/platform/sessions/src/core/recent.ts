/** A cache bounded by size and age. Pure: the caller supplies monotonic time. */

export interface RecentOptions {
  /** How long an entry counts. Milliseconds, >= 0. */
  readonly ageMsMax: number;
  /** Beyond this limit the oldest entries are evicted. Count, > 0. */
  readonly entriesMax: number;
}

export class Recent<T> {
  /** In the order in which they were noted. */
  private readonly entries = new Map<string, { readonly value: T; readonly atMs: number }>();

  constructor(private readonly options: RecentOptions) {}

  note(key: string, value: T, nowMs: number): void {
    const { ageMsMax, entriesMax } = this.options;
    if (ageMsMax === 0) return;
    this.entries.delete(key);
    this.entries.set(key, { value, atMs: nowMs });
    for (const [oldest, { atMs }] of this.entries) {
      if (this.entries.size <= entriesMax && nowMs - atMs <= ageMsMax) return;
      this.entries.delete(oldest);
    }
  }

  get(key: string, nowMs: number): T | undefined {
    const entry = this.entries.get(key);
    return entry === undefined || nowMs - entry.atMs > this.options.ageMsMax ? undefined : entry.value;
  }

  forget(key: string): void {
    this.entries.delete(key);
  }
}
