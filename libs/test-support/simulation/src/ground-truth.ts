/**
 * What really happened: which processes ran, what arrived when, and when the coordinator was blind. Invariants and
 * figures rely on this, never on the code under test.
 */
import { Attention } from './attention.js';

export type Ending = 'process' | 'host' | 'left';

/** One process from its start to its end. */
export interface Life {
  readonly nodeId: string;
  /** Sequence number, in order of start. */
  readonly number: number;
  readonly incarnation: number;
  readonly startedAtMs: number;
  endedAtMs: number | null;
  how: Ending | null;
  seq: number;
  /** Last sign of life that reached the coordinator's host; null before the first. */
  lastSeenMs: number | null;
  /** Send time of the latest sign of life that arrived. */
  aliveAtMs: number;
}

export class GroundTruth {
  /** The coordinator's blind periods, by bus partition. */
  readonly attentions: readonly Attention[];
  private readonly lives = new Map<string, Map<number, Life>>();
  private readonly current = new Map<string, Life>();
  private livesBegun = 0;

  constructor(options: { readonly proofMsMax: number; readonly partitions: number }) {
    this.attentions = Array.from({ length: options.partitions }, () => new Attention(options.proofMsMax));
  }

  started(nodeId: string, incarnation: number, atMs: number): Life {
    const life: Life = {
      nodeId,
      number: this.livesBegun++,
      incarnation,
      startedAtMs: atMs,
      endedAtMs: null,
      how: null,
      seq: 0,
      lastSeenMs: null,
      aliveAtMs: atMs,
    };
    let ofNode = this.lives.get(nodeId);
    if (ofNode === undefined) this.lives.set(nodeId, (ofNode = new Map()));
    ofNode.set(incarnation, life);
    this.current.set(nodeId, life);
    return life;
  }

  ended(nodeId: string, atMs: number, how: Ending): void {
    const life = this.current.get(nodeId);
    if (life === undefined) return;
    life.endedAtMs = atMs;
    life.how = how;
  }

  /** Records that a heartbeat reached the coordinator's host. */
  arrived(life: Life, { seq, madeAtMs }: { readonly seq: number; readonly madeAtMs: number }, atMs: number): void {
    if (seq <= life.seq) return;
    life.seq = seq;
    life.lastSeenMs = atMs;
    life.aliveAtMs = Math.max(life.aliveAtMs, madeAtMs);
  }

  /** Records that the node answered a probe sent at `atMs`. */
  answered(nodeId: string, atMs: number): void {
    const life = this.current.get(nodeId);
    if (life === undefined) return;
    life.lastSeenMs = Math.max(life.lastSeenMs ?? 0, atMs);
    life.aliveAtMs = Math.max(life.aliveAtMs, atMs);
  }

  life(nodeId: string, incarnation: number): Life | undefined {
    return this.lives.get(nodeId)?.get(incarnation);
  }

  attention(partition: number): Attention {
    const found = this.attentions[partition];
    if (found === undefined) throw new Error(`there is no partition ${partition}`);
    return found;
  }

  /** Records that a partition works. Null (a direct lane) counts for all partitions. */
  proven(partition: number | null, atMs: number): void {
    if (partition === null) this.attentions.forEach((attention) => attention.proven(atMs));
    else this.attention(partition).proven(atMs);
  }

  /** The coordinator did not run then. */
  absent(fromMs: number, toMs: number): void {
    for (const attention of this.attentions) attention.absent(fromMs, toMs);
  }

  back(atMs: number): void {
    for (const attention of this.attentions) attention.back(atMs);
  }
}
