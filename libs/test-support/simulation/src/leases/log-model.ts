/**
 * What Raft promises, without its messages: one order of committed entries, one leader in a term, and no commit without
 * a majority. Coordinators learn of entries and terms late, so a deposed leader goes on believing that it leads.
 */
import type { LeasesCommand, MembershipChange, SavedLeases } from '@muster/leases';
import type { Environment } from './environment.js';
import { oneOf } from './lease-settings.js';

export type Entry =
  | LeasesCommand
  | { readonly kind: 'membership'; readonly changes: readonly MembershipChange[] }
  | { readonly kind: 'restore'; readonly saved: SavedLeases };

/** What a coordinator learns from the log. */
export interface LogUpdate<R> {
  readonly term: number;
  readonly leader: R | null;
  readonly commitIndex: number;
}

/** What the log needs of a coordinator. */
interface Replica<R> {
  readonly isWell: boolean;
  notify(update: LogUpdate<R>): void;
}

const POLL_MS = 100;
/** Chance at each poll that a missing leader is replaced. */
const ELECTION_CHANCE = 0.25;

export class LogModel<R extends Replica<R>> {
  /** The entry with index n is at n - 1. */
  readonly entries: Entry[] = [];
  group = 'group-1';
  term = 0;
  leader: R | null = null;
  /** Entries that the leader has appended, and that are not committed yet. */
  private tail: Entry[] = [];
  private readonly terms = new WeakMap<Entry, number>();

  constructor(private readonly world: Environment & { readonly coordinators: readonly R[] }) {}

  get hasMajority(): boolean {
    const { coordinators } = this.world;
    return coordinators.filter(({ isWell }) => isWell).length > coordinators.length / 2;
  }

  /** Starts the loop that elects leaders, commits entries and resends lost updates. */
  poll(): void {
    const { clock, random } = this.world;
    clock.after(POLL_MS, () => this.poll());
    if (this.leader?.isWell !== true && random.chance(ELECTION_CHANCE)) this.elect();
    this.commit(this.tail.length);
    this.teach();
  }

  /** The term in which the entry was appended. */
  termOf(entry: Entry): number {
    return this.terms.get(entry) ?? this.term;
  }

  /** An entry of a deposed leader is never committed. If it leads again, its entry gets the new term. */
  append(proposer: R | null, entry: Entry): void {
    const { clock, random, settings } = this.world;
    if (proposer !== this.leader || this.leader === null) return;
    this.terms.set(entry, this.term);
    this.tail.push(entry);
    clock.after(random.exponential(settings.commitMsMean), () => this.commit(this.tail.indexOf(entry) + 1));
  }

  /** The new leader has some of the entries that its predecessor could not commit, and commits them. */
  elect(): void {
    const { coordinators, random, counts } = this.world;
    if (!this.hasMajority) return;
    const well = coordinators.filter(({ isWell }) => isWell);
    this.entries.push(...this.tail.splice(0).slice(0, random.nextInt(4)));
    this.term += 1;
    this.leader = oneOf(random, well);
    counts.add('elections');
    this.teach();
  }

  /** A new group that keeps the first entries. No coordinator may run. */
  found(keptCount: number): void {
    this.entries.length = keptCount;
    [this.tail, this.leader] = [[], null];
    this.term += 1;
    this.group = `group-${this.term + 1}`;
  }

  private commit(count: number): void {
    if (count === 0 || this.leader?.isWell !== true || !this.hasMajority) return;
    this.entries.push(...this.tail.splice(0, count));
    this.teach();
  }

  private teach(): void {
    if (!this.hasMajority) return;
    const update = { term: this.term, leader: this.leader, commitIndex: this.entries.length };
    for (const coordinator of this.world.coordinators) coordinator.notify(update);
  }
}
