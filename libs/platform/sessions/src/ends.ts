/**
 * Delivers sign-outs to the store, also across outages.
 *
 * Each is delivered twice, a few seconds apart: a killed Redis may lose its last writes, which would restore the
 * session. Pending sign-outs are kept in memory, and in the journal for the next start.
 */
import type { SharedStore } from '@muster/shared-store';

/** Delay before the second delivery. Longer than the two seconds of writes that Redis may lose. */
const AGAIN_MS = 4000;
const RETRY_MS = 1000;
/** Limit on pending sign-outs. Further ones fail while the store is unavailable. */
const WAITING_MAX = 100_000;

interface End {
  /** Monotonic. */
  dueMs: number;
  isDelivered: boolean;
}

export class Ends {
  private readonly waiting = new Map<string, End>();
  private timer: NodeJS.Timeout | null = null;
  private isClosed = false;

  constructor(
    private readonly store: SharedStore,
    private readonly journal: SharedStore | null,
    /** After this time the session is over by itself. Milliseconds. */
    private readonly keepMs: number,
  ) {}

  /** Resumes the sign-outs that an earlier process left in the journal. */
  async start(): Promise<void> {
    for (let after: string | undefined; this.journal !== null;) {
      const page = await this.journal.list('', after === undefined ? {} : { after });
      for (const { key } of page.entries) this.waiting.set(key, { dueMs: 0, isDelivered: false });
      if ((after = page.next) === undefined) break;
    }
    this.arm();
  }

  /** Whether a sign-out is pending here, even if the store does not have it yet. */
  has(key: string): boolean {
    return this.waiting.has(key);
  }

  /** Resolves once the sign-out is delivered, or queued until the store is back. */
  async end(key: string): Promise<void> {
    if (this.waiting.size >= WAITING_MAX) return void (await this.store.delete(key));
    const end: End = { dueMs: 0, isDelivered: false };
    this.waiting.set(key, end);
    // If the journal is missing or fails, the sign-out is kept in memory only.
    await this.journal?.put(key, '', { ttlMs: this.keepMs }).catch(() => undefined);
    await this.deliver(key, end);
    this.arm();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    if (this.timer !== null) clearTimeout(this.timer);
  }

  private arm(): void {
    if (this.isClosed || this.timer !== null || this.waiting.size === 0) return;
    this.timer = setTimeout(() => void this.deliverDue(), RETRY_MS).unref();
  }

  private async deliverDue(): Promise<void> {
    for (const [key, end] of this.waiting) {
      if (end.dueMs > performance.now()) continue;
      // Try an unavailable store once per round, not once per sign-out.
      if (!(await this.deliver(key, end))) break;
    }
    this.timer = null;
    this.arm();
  }

  private async deliver(key: string, end: End): Promise<boolean> {
    try {
      await this.store.delete(key);
      if (end.isDelivered) {
        this.waiting.delete(key);
        await this.journal?.delete(key);
      }
      end.isDelivered = true;
      end.dueMs = performance.now() + AGAIN_MS;
      return true;
    } catch {
      // The sign-out stays due and is retried.
      return false;
    }
  }
}
