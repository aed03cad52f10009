/**
 * Which registered nodes are active. Pure: what was read and the reader's own monotonic time go in.
 *
 * Nobody's wall clock counts. A node is as old as the time since its registration was last seen to change; within one
 * interval between two reads, and at the first sight, the backend says how old it is.
 */
export interface ReadNode<F> {
  readonly nodeId: string;
  /** Another one after every beat. */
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
        // A backend whose clock was set says much; the change itself is younger than the last read.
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

  /** Infinite before the first one. */
  sinceReadMs(nowMs: number): number {
    return nowMs - this.readMs;
  }
}
