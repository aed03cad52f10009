/**
 * One consumer group at the broker: partition ownership and hand-over. It does not manage offsets.
 *
 * A partition never has two holders. It is first revoked, and is reassigned once its holder releases it, leaves or
 * times out (`lost`).
 */
import type { StoredPartition, StoredTopic } from './record-store.js';
import { type GroupMember, shareOut } from './share-out.js';

/** A group member and its notification callbacks. */
export interface ConnectedMember extends GroupMember {
  readonly label?: string | undefined;
  granted(partitions: readonly StoredPartition[]): void;
  revoke(partition: StoredPartition): void;
  lost(partition: StoredPartition): void;
}

interface Holding {
  readonly seat: ConnectedMember;
  readonly partition: StoredPartition;
  /** Monotonic time of the revocation; null if not revoked. */
  revokedAtMs: number | null;
}

const keyOf = (at: StoredPartition): string => `${at.topic}/${at.partition}`;

export class ConsumerGroup {
  readonly #seats = new Map<number, ConnectedMember>();
  readonly #holdings = new Map<string, Holding>();
  #targets = new Map<string, ConnectedMember>();

  constructor(
    readonly name: string,
    private readonly topics: ReadonlyMap<string, StoredTopic>,
  ) {}

  isEmpty(): boolean {
    return this.#seats.size === 0;
  }

  labels(): string[] {
    return [...this.#seats.values()].flatMap(({ label }) => label ?? []);
  }

  /** Adds the member; returns how many partitions it will hold after the rebalance. */
  join(seat: ConnectedMember, nowMs: number): number {
    this.#seats.set(seat.id, seat);
    this.#rebalance(nowMs);
    return [...this.#targets.values()].filter((target) => target.id === seat.id).length;
  }

  leave(seat: ConnectedMember, nowMs: number): void {
    if (!this.#seats.delete(seat.id)) return;
    for (const [key, holding] of this.#holdings) if (holding.seat.id === seat.id) this.#holdings.delete(key);
    this.#rebalance(nowMs);
  }

  release(seat: ConnectedMember, at: StoredPartition): void {
    if (!this.holds(seat, at)) return;
    this.#holdings.delete(keyOf(at));
    this.#grantFree();
  }

  holds(seat: ConnectedMember, at: StoredPartition): boolean {
    return this.#holdings.get(keyOf(at))?.seat.id === seat.id;
  }

  isRevoked(seat: ConnectedMember, at: StoredPartition): boolean {
    const holding = this.#holdings.get(keyOf(at));
    return holding === undefined || holding.seat.id !== seat.id || holding.revokedAtMs !== null;
  }

  /** Every partition that is held, with its holder. */
  *holders(): Generator<readonly [ConnectedMember, StoredPartition]> {
    for (const { seat, partition } of this.#holdings.values()) yield [seat, partition];
  }

  /** Takes back revoked partitions that were not released in time. */
  expire(nowMs: number, releaseTimeoutMs: number): void {
    for (const [key, holding] of this.#holdings) {
      if (holding.revokedAtMs === null || nowMs - holding.revokedAtMs < releaseTimeoutMs) continue;
      this.#holdings.delete(key);
      holding.seat.lost(holding.partition);
    }
    this.#grantFree();
  }

  #rebalance(nowMs: number): void {
    this.#targets = this.#shares();
    for (const [key, holding] of this.#holdings) {
      if (this.#targets.get(key)?.id === holding.seat.id || holding.revokedAtMs !== null) continue;
      holding.revokedAtMs = nowMs;
      holding.seat.revoke(holding.partition);
    }
    this.#grantFree();
  }

  #shares(): Map<string, ConnectedMember> {
    const seats = [...this.#seats.values()].toSorted((a, b) => a.id - b.id);
    const current = new Map([...this.#holdings].map(([key, holding]) => [key, holding.seat.id]));
    const loads = new Map<number, number>();
    const targets = new Map<string, ConnectedMember>();
    for (const topic of new Set(seats.flatMap((seat) => [...seat.topics]))) {
      const keys = (this.topics.get(topic)?.partitions ?? []).map(keyOf);
      for (const [key, id] of shareOut(topic, keys, seats, current, loads)) {
        const seat = this.#seats.get(id);
        if (seat !== undefined) targets.set(key, seat);
      }
    }
    return targets;
  }

  #grantFree(): void {
    const grants = new Map<ConnectedMember, StoredPartition[]>();
    for (const [key, seat] of this.#targets) {
      if (this.#holdings.has(key)) continue;
      const slash = key.lastIndexOf('/');
      const partition = this.topics.get(key.slice(0, slash))?.partitions[Number(key.slice(slash + 1))];
      if (partition === undefined) continue;
      this.#holdings.set(key, { seat, partition, revokedAtMs: null });
      grants.set(seat, [...(grants.get(seat) ?? []), partition]);
    }
    for (const [seat, partitions] of grants) seat.granted(partitions);
  }
}
