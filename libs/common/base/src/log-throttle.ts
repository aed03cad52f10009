/** Keeps a recurring problem from flooding the log: allows one line of each kind per interval. Reads no clock. */

/** Kinds can come from outside, as addresses do. Beyond this count the kind that was logged longest ago is forgotten. */
const KINDS_MAX = 1000;

export class LogThrottle<Kind extends string = string> {
  /** In the order of their last lines. */
  private readonly kinds = new Map<Kind, { readonly loggedAtMs: number; suppressed: number }>();

  constructor(private readonly intervalMs = 60_000) {}

  /** Null if the line is to be suppressed; otherwise how many of its kind were suppressed since the last one. */
  admit(kind: Kind, nowMs: number): { readonly suppressed: number } | null {
    const last = this.kinds.get(kind);
    if (last !== undefined && nowMs - last.loggedAtMs < this.intervalMs) {
      last.suppressed += 1;
      return null;
    }
    this.kinds.delete(kind);
    this.kinds.set(kind, { loggedAtMs: nowMs, suppressed: 0 });
    const [oldest = kind] = this.kinds.keys();
    if (this.kinds.size > KINDS_MAX) this.kinds.delete(oldest);
    return { suppressed: last?.suppressed ?? 0 };
  }
}
