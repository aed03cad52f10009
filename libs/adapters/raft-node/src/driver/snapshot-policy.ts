/** Decides when the next snapshot is due. Pure: the caller supplies the time. */

/** Largest share of the main thread's time that automatic snapshots may take. */
const SHARE_MAX = 1 / 20;

export interface SnapshotThresholds {
  /** Number of applied entries after which a snapshot is due. */
  readonly entries: number;
  /** The same limit in bytes of entries. If the state is larger, its size is the limit. */
  readonly bytes: number;
}

export class SnapshotPolicy {
  private atIndex = 0;
  private stateBytes = 0;
  private appliedBytes = 0;
  private notBeforeMs = -Infinity;

  constructor(private readonly limits: SnapshotThresholds) {}

  applied(bytes: number): void {
    this.appliedBytes += bytes;
  }

  /** A large state under many writes gets fewer snapshots; a longer log is cheaper. */
  isDue(appliedIndex: number, nowMs: number): boolean {
    const { entries, bytes } = this.limits;
    return (
      (appliedIndex - this.atIndex >= entries || this.appliedBytes >= Math.max(bytes, this.stateBytes)) &&
      nowMs >= this.notBeforeMs
    );
  }

  /** A local snapshot has begun. It does not include later entries. */
  begun(): void {
    this.appliedBytes = 0;
  }

  /** Records the size and the cost of a local snapshot. */
  made(index: number, stateBytes: number, tookMs: number, nowMs: number): void {
    this.atIndex = index;
    this.stateBytes = stateBytes;
    this.notBeforeMs = nowMs + tookMs * (1 / SHARE_MAX - 1);
  }

  /** Records a snapshot from the leader or the store. */
  received(index: number, stateBytes: number): void {
    this.atIndex = index;
    this.stateBytes = stateBytes;
    this.appliedBytes = 0;
  }
}
