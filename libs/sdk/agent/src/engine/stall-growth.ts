/**
 * Notices that the process fills its memory while its event loop is blocked. It may then reach the heap limit before the
 * main thread can warn. Another thread cannot read that heap, so the resident size stands for it.
 */
import type { Beat } from '@muster/contracts';
import { safely } from '../hooks/guards.js';

/** As shares of the heap limit: what the process must hold, and must have gained in this stall. */
const SHARE = { resident: 0.7, gained: 0.2 };

export class StallGrowth {
  /** The field of a heartbeat. */
  finding: Pick<Beat, 'stallGrowth'> | null = null;
  private firstBytes: number | undefined;

  constructor(
    private readonly heapLimit: number,
    private readonly residentBytes = (): number => safely(() => process.memoryUsage.rss()) ?? NaN,
  ) {}

  /** True when the finding is new: the process may not live to its next heartbeat. */
  tick(isBlocked: boolean): boolean {
    if (!isBlocked) {
      this.finding = null;
      this.firstBytes = undefined;
      return false;
    }
    const { heapLimit, finding } = this;
    const resident = this.residentBytes();
    const bytes = resident - (this.firstBytes ??= resident);
    if (resident >= SHARE.resident * heapLimit && bytes >= SHARE.gained * heapLimit)
      this.finding = { stallGrowth: { bytes, heapLimit } };
    return finding === null && this.finding !== null;
  }
}
