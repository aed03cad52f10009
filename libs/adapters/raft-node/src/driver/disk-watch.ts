/**
 * Decides whether a leader should hand over because its disk is slow or nearly full.
 *
 * A disk that hangs needs no check: the loop hangs too, and the others elect a new leader. If all disks are slow,
 * leadership moves at most once in `PAUSE_MS`.
 */

const PAUSE_MS = 60_000;
/** How long a slow write is remembered. */
const MEMORY_MS = 10_000;
const SLOW_WRITES = 3;
const POLL = { everyMsMin: 1000, everyMsMax: 10_000 };
/** How fast other programs are assumed to fill the disk at most: 2 GB a second. */
const FILLED_BYTES_PER_MS = 2_000_000;

export interface DiskLimits {
  /** A write that takes longer is slow. Milliseconds. */
  readonly slowMs: number;
  readonly lowWaterBytes: number;
}

export class DiskWatch {
  private readonly slowAtMs: number[] = [];
  private handoverAtMs = -Infinity;
  freeBytes: number | null = null;

  constructor(private readonly limits: DiskLimits) {}

  /** How often to measure the free space: before the low-water mark can be reached. */
  get pollEveryMs(): number {
    const untilLowMs = ((this.freeBytes ?? 0) - this.limits.lowWaterBytes) / FILLED_BYTES_PER_MS;
    return Math.min(POLL.everyMsMax, Math.max(POLL.everyMsMin, untilLowMs));
  }

  wrote(tookMs: number, nowMs: number): void {
    if (tookMs <= this.limits.slowMs) return;
    this.slowAtMs.push(nowMs);
    if (this.slowAtMs.length > SLOW_WRITES) this.slowAtMs.shift();
  }

  /** Why the leader should hand over now; null if it should not. */
  problem(nowMs: number): string | null {
    if (nowMs - this.handoverAtMs < PAUSE_MS) return null;
    const { slowMs, lowWaterBytes } = this.limits;
    if (this.freeBytes !== null && this.freeBytes < lowWaterBytes)
      return `only ${this.freeBytes} bytes are free on its disk, less than ${lowWaterBytes}`;
    const recent = this.slowAtMs.filter((atMs) => nowMs - atMs < MEMORY_MS).length;
    return recent >= SLOW_WRITES
      ? `${recent} writes took longer than ${slowMs} ms each within ${MEMORY_MS / 1000} s`
      : null;
  }

  /** A handover has begun. */
  handoverBegan(nowMs: number): void {
    this.handoverAtMs = nowMs;
    this.slowAtMs.length = 0;
  }
}
