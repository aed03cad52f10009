/** One coordinator's copy of the agreed leases: applies entries, and notifies listeners. */
import type { LeaseResult } from '@muster/contracts';
import {
  type LeaseChange,
  type LeasesCommand,
  type LeasesSnapshot,
  LeaseTable,
  type LogPosition,
  type MembershipChange,
  type SavedLeases,
  type StaleTerm,
} from '@muster/leases';

/** Gets null when a snapshot has replaced the table. */
export type LeaseListener = (changes: readonly LeaseChange[] | null) => void;

export type LeasesOutcome =
  | { readonly kind: 'noted'; readonly leases: readonly LeaseResult[] }
  | { readonly kind: 'rejected'; readonly rejection: StaleTerm; readonly leases?: never };

export class LeaseState {
  private current = new LeaseTable();
  private readonly listeners = new Set<LeaseListener>();

  /** `onError`: a failing listener must not affect the agreed state. */
  constructor(private readonly onError: (error: unknown) => void) {}

  /** Do not keep the result: a snapshot replaces the object. */
  get table(): LeaseTable {
    return this.current;
  }

  apply(command: LeasesCommand, position: LogPosition): LeasesOutcome {
    const applied = this.current.apply(command, position);
    if (applied.kind === 'stale-term') return { kind: 'rejected', rejection: applied };
    this.emit(applied.changes);
    return { kind: 'noted', leases: applied.results };
  }

  /** Call while applying an entry of the membership, with all its changes. */
  followMembership(ofMembers: readonly MembershipChange[]): void {
    const changes = this.current.followMembership(ofMembers);
    if (changes.length > 0) this.emit(changes);
  }

  /** Call while applying an operator's restore. */
  restored(saved: SavedLeases, index: number): void {
    this.current.restored(saved, index);
    this.emit([]);
  }

  /** Undefined while no lease was ever requested, and no restore has begun a pause. */
  snapshot(): LeasesSnapshot | undefined {
    const { current } = this;
    return current.saved() === null && current.pause === null ? undefined : current.snapshot();
  }

  replace(snapshot: LeasesSnapshot | undefined): void {
    this.current = new LeaseTable(snapshot);
    this.emit(null);
  }

  /** Returns a function that unsubscribes. */
  listen(listener: LeaseListener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  private emit(changes: readonly LeaseChange[] | null): void {
    for (const listener of this.listeners) {
      try {
        listener(changes);
      } catch (error) {
        this.onError(error);
      }
    }
  }
}
