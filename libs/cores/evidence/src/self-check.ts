/**
 * Whether this coordinator may judge others: does it run, and does it receive heartbeats through each partition?
 *
 * Every new heartbeat proves that its partition works. Our own go through all partitions, and prove the quiet ones (the
 * canary). The silence of a node is evidence only if its partition brought something after its heartbeat was due. Reads
 * no clock.
 */

export interface SelfCheckOptions {
  /** Time between two steps beyond which this process did not run. Milliseconds. */
  readonly pauseMs: number;
  /**
   * Time without proof after which a partition is blind. Milliseconds, more than two intervals of our own heartbeats,
   * because one may be lost.
   */
  readonly blindAfterMs: number;
}

interface Partition {
  provenAtMs: number;
  /** When our own heartbeat came through; null before the first. */
  canaryAtMs: number | null;
  /** How far behind we are with reading it, by our own heartbeat. Milliseconds. */
  lagMs: number;
  /** Shortest delay of our own heartbeat, plus the offset of the clocks. Milliseconds. */
  leastDelayMs: number;
  /** Up to when everything was seen, whatever the lag. */
  seenUpToMs: number;
  /** Stalls of this coordinator since then that were already excused. Milliseconds. */
  excusedMs: number;
  /** It was blind at the last proof, or never proved. */
  wasBlind: boolean;
}

/** Time in which nothing came through a partition. */
export interface ReceptionGap {
  readonly partition: number;
  readonly unobservedMs: number;
}

export class SelfCheck {
  private readonly partitions = new Map<number, Partition>();
  private ranAtMs: number;

  constructor(
    private readonly options: SelfCheckOptions,
    private readonly startedAtMs: number,
  ) {
    this.ranAtMs = startedAtMs;
  }

  /** To be called at every step. Returns for how long this process did not run. Milliseconds; 0 if it did. */
  noteStep(nowMs: number): number {
    const awayMs = this.awayMs(nowMs);
    this.ranAtMs = nowMs;
    if (awayMs > 0) for (const partition of this.partitions.values()) partition.excusedMs += awayMs;
    return awayMs;
  }

  /** The same between two steps. */
  awayMs(nowMs: number): number {
    const gapMs = nowMs - this.ranAtMs;
    return gapMs > this.options.pauseMs ? gapMs : 0;
  }

  /** Our own heartbeat came through a partition. */
  canary(partition: number, sentMonoMs: number, nowMs: number): void {
    const at = this.at(partition);
    const delayMs = nowMs - sentMonoMs;
    at.leastDelayMs = Math.min(at.leastDelayMs, delayMs);
    at.lagMs = delayMs - at.leastDelayMs;
    at.canaryAtMs = nowMs;
  }

  /** Our own heartbeats now come from another clock, so old delays cannot be compared. */
  clockRestarted(): void {
    for (const partition of this.partitions.values()) partition.leastDelayMs = Infinity;
  }

  /** A new heartbeat came through. Returns for how long we ran and were blind there. Milliseconds; 0 if we were not. */
  proven(partition: number, nowMs: number, ageMs = 0): number {
    const at = this.at(partition);
    const wasBlind = this.isBlind(partition, nowMs);
    // `lagMs` is as old as the last canary. A batch that has waited longer (`ageMs`) proves only the time of its sending.
    at.provenAtMs = Math.max(at.provenAtMs, nowMs - Math.max(at.lagMs, ageMs));
    // A record that waited for long proves only that we are behind.
    at.wasBlind = nowMs - at.provenAtMs > this.options.blindAfterMs;
    if (at.wasBlind) return 0;
    const blindMs = wasBlind ? Math.max(0, nowMs - at.seenUpToMs - at.excusedMs) : 0;
    at.seenUpToMs = nowMs;
    at.excusedMs = 0;
    return blindMs;
  }

  /** Direct lanes replace the blind partitions. Returns the time that was not observed through each, once. */
  takeBlindTime(nowMs: number): ReceptionGap[] {
    const gaps: ReceptionGap[] = [];
    for (const [partition, at] of this.partitions) {
      if (!this.isBlind(partition, nowMs)) continue;
      const unobservedMs = Math.max(0, nowMs - at.seenUpToMs - at.excusedMs);
      at.seenUpToMs = nowMs;
      at.excusedMs = 0;
      if (unobservedMs > 0) gaps.push({ partition, unobservedMs });
    }
    return gaps;
  }

  isBlind(partition: number, nowMs: number): boolean {
    const at = this.partitions.get(partition);
    return at === undefined || at.wasBlind || nowMs - at.provenAtMs > this.options.blindAfterMs;
  }

  /** When the partition last proved that it works; -Infinity while it is blind. */
  provenAtMs(partition: number, nowMs: number): number {
    return this.isBlind(partition, nowMs) ? -Infinity : (this.partitions.get(partition)?.provenAtMs ?? -Infinity);
  }

  /** The same for a node whose partition is unknown, so that it may be any of them. */
  leastProofMs(nowMs: number): number {
    let leastMs = this.partitions.size === 0 ? -Infinity : Infinity;
    for (const partition of this.partitions.keys()) leastMs = Math.min(leastMs, this.provenAtMs(partition, nowMs));
    return leastMs;
  }

  /** How long heartbeats wait in the partition. Milliseconds. */
  lagMs(partition: number | null): number {
    return partition === null ? 0 : (this.partitions.get(partition)?.lagMs ?? 0);
  }

  /** How long ago our own heartbeat came through. Milliseconds; null if it never did. */
  canaryAgeMs(partition: number, nowMs: number): number | null {
    const at = this.partitions.get(partition)?.canaryAtMs ?? null;
    return at === null ? null : nowMs - at;
  }

  /** Why silence is no evidence now, for people; empty if it is. `partition`: for that one only. */
  reason(nowMs: number, partition?: number): string {
    if (this.partitions.size === 0)
      return 'no heartbeat has reached this coordinator through the bus yet: it marks no member down for that';
    // Fast path: this runs for every unhealthy node, and its partition is rarely blind.
    if (partition !== undefined && !(this.partitions.has(partition) && this.isBlind(partition, nowMs))) return '';
    const blind = [...this.partitions.keys()].filter(
      (it) => (partition === undefined || it === partition) && this.isBlind(it, nowMs),
    );
    if (blind.length === 0) return '';
    const sinceMs = Math.max(...blind.map((it) => nowMs - (this.partitions.get(it)?.provenAtMs ?? this.startedAtMs)));
    const which =
      partition === undefined && blind.length === this.partitions.size
        ? 'any heartbeat partition'
        : `heartbeat partition ${blind.toSorted((a, b) => a - b).join(', ')}`;
    return `no heartbeat has reached this coordinator through ${which} for ${(sinceMs / 1000).toFixed(1)} s, not even its own: it marks no member there down for that`;
  }

  private at(partition: number): Partition {
    const known = this.partitions.get(partition);
    if (known !== undefined) return known;
    const fresh: Partition = {
      provenAtMs: this.startedAtMs,
      canaryAtMs: null,
      lagMs: 0,
      leastDelayMs: Infinity,
      seenUpToMs: this.startedAtMs,
      excusedMs: 0,
      wasBlind: true,
    };
    this.partitions.set(partition, fresh);
    return fresh;
  }
}
