/** Which events were seen already. Remembers a window of Lamport times; what is older counts as seen. */

/** Width of the window, in Lamport time. */
const WINDOW = 512;
/** Limit on remembered events. */
const COUNT_MAX = 2048;

export class Recent<T extends { readonly time: number }> {
  private readonly byKey = new Map<string, T>();
  private fromTime = 0;

  /** Everything before that time counts as seen. */
  begin(time: number): void {
    this.fromTime = Math.max(this.fromTime, time);
  }

  /** Also records the event. `key` distinguishes events of one time; `clock` is the current Lamport time. */
  isNew(event: T, key: string, clock: number): boolean {
    const whole = `${event.time} ${key}`;
    if (event.time < this.fromTime || event.time + WINDOW <= clock || this.byKey.has(whole)) return false;
    this.byKey.set(whole, event);
    // Evict roughly oldest first, and advance the start so that evicted events never count as new.
    for (const [old, { time }] of this.byKey) {
      if (time + WINDOW > clock && this.byKey.size <= COUNT_MAX) break;
      this.byKey.delete(old);
      this.begin(time + 1);
    }
    return true;
  }

  /** The remembered events. */
  all(): T[] {
    return [...this.byKey.values()];
  }
}
