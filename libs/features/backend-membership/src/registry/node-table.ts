/**
 * Decides which registered nodes are active. Pure: takes the registrations and the reader's monotonic time.
 *
 * The nodes' wall clocks are not used. A node's silence starts when its registration last changed. The backend's age
 * for it is trusted at the first read, and later only within the interval between two reads.
 */
export interface ReadNode<F> {
  readonly nodeId: string;
  /** Changes with every beat. */
  readonly version: string;
  /** Time since the beat by the clock of the backend. Milliseconds, >= 0. */
  readonly ageMs: number;
  readonly facts: F;
}

export interface SeenNode<F> {
  readonly nodeId: string;
  readonly facts: F;
  /** Time since its last beat. Milliseconds, >= 0. */
  readonly silentMs: number;
  readonly isActive: boolean;
}

interface Known<F> {
  readonly version: string;
  readonly beatMs: number;
  readonly facts: F;
}

export class NodeTable<F> {
  private known: ReadonlyMap<string, Known<F>> = new Map();
  private readMs = Number.NEGATIVE_INFINITY;

  /** `nodeTimeoutMs`: silence after which a node is inactive. Milliseconds, > 0. */
  constructor(private readonly nodeTimeoutMs: number) {}

  /** Takes all registrations as they were read at `nowMs`. */
  read(nodes: readonly ReadNode<F>[], nowMs: number): void {
    const sinceReadMs = nowMs - this.readMs;
    this.known = new Map(
      nodes.map(({ nodeId, version, ageMs, facts }) => {
        const before = this.known.get(nodeId);
        if (before?.version === version) return [nodeId, before];
        // The backend's clock may have jumped, but the change cannot be older than the last read.
        const beatMs = nowMs - (before === undefined ? ageMs : Math.min(ageMs, sinceReadMs));
        return [nodeId, { version, beatMs, facts }];
      }),
    );
    this.readMs = nowMs;
  }

  /** Sorted by name. Silence is measured up to the last read, so an outage of the backend counts against no node. */
  nodes(nowMs: number): SeenNode<F>[] {
    return [...this.known]
      .map(([nodeId, { beatMs, facts }]) => ({
        nodeId,
        facts,
        silentMs: Math.max(0, nowMs - beatMs),
        isActive: this.readMs - beatMs < this.nodeTimeoutMs,
      }))
      .toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1));
  }

  /** Infinite before the first read. */
  sinceReadMs(nowMs: number): number {
    return nowMs - this.readMs;
  }
}
