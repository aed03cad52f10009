/**
 * Makes a caller that ignores `Retry-After` wait for its next refusal. Otherwise a thousand connections that ask again at
 * once fill every turn of the event loop with refusals, and new connections, of which Node accepts one per turn, starve.
 */
export const RETRY_AFTER_MS = 1000;

export class RefusalDelays {
  private readonly refusedAtMs = new WeakMap<object, number>();

  /** How long to hold a refusal back. One at most is held for each connection, however many requests it pipelines. */
  of(connection: object, nowMs: number): number {
    const lastMs = this.refusedAtMs.get(connection) ?? -Infinity;
    if (lastMs > nowMs) return 0;
    const atMs = Math.max(nowMs, lastMs + RETRY_AFTER_MS);
    this.refusedAtMs.set(connection, atMs);
    return atMs - nowMs;
  }
}
