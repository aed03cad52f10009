/**
 * Decides when to switch to another coordinator. One without a quorum may be cut off while the others go on deciding,
 * so this searches for one that has a quorum. If it is also behind what was already shown, it is dropped at once.
 */
import type { WatchMessage } from '@muster/contracts';
import { readStatus } from './cluster-client.js';
import type { Token } from './http-json.js';

/** Time without a quorum before the search begins; longer than most elections. Milliseconds. */
const ALONE_MS_MAX = 1_000;

export class WhomToBelieve {
  private leaving = new AbortController();
  private followed = '';
  private isAsking = false;
  private aloneSinceMs: number | null = null;
  private shownIndex = 0;
  private better: string | null = null;

  constructor(
    private readonly urls: readonly string[],
    private readonly token: Token,
  ) {}

  /** Returns a signal that aborts when the stream from `url` should be closed. */
  follow(url: string): AbortSignal {
    this.leaving = new AbortController();
    this.followed = url;
    this.aloneSinceMs = null;
    this.better = null;
    return this.leaving.signal;
  }

  /** The address to follow next; null if no better one is known. */
  get successor(): string | null {
    return this.better;
  }

  /** Returns false if the message must not be shown. */
  hear(message: WatchMessage): boolean {
    if (this.leaving.signal.aborted) return false;
    if (message.kind === 'snapshot' || message.kind === 'pulse') {
      const { hasQuorum, leaderId, index } = message.kind === 'snapshot' ? message.status : message;
      const isSound = hasQuorum && leaderId !== null;
      if (!isSound && index < this.shownIndex) {
        this.leaving.abort();
        return false;
      }
      this.lookFurther(isSound);
      this.shownIndex = index;
    }
    return true;
  }

  /** Called with every pulse, which is once a second. */
  private lookFurther(isSound: boolean): void {
    const nowMs = performance.now();
    this.aloneSinceMs = isSound ? null : (this.aloneSinceMs ?? nowMs);
    if (this.aloneSinceMs !== null && nowMs - this.aloneSinceMs >= ALONE_MS_MAX && !this.isAsking) void this.ask();
  }

  private async ask(): Promise<void> {
    const { followed, leaving } = this;
    this.isAsking = true;
    try {
      const others = this.urls.filter((url) => url !== followed);
      const { url, status } = await readStatus(others, this.token);
      const isBetter = status.hasQuorum && status.leaderId !== null && status.index >= this.shownIndex;
      if (!isBetter || this.aloneSinceMs === null || leaving !== this.leaving) return;
      this.better = url;
      leaving.abort();
    } catch {
      // No other address answers, so keep the current one.
    } finally {
      this.isAsking = false;
    }
  }
}
