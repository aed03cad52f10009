/** The port that orders, replicates and persists commands. Every coordinator applies the committed ones. */

export interface LogEntry<C> {
  /** Increases, also over restarts. Has gaps where the group has entries of its own. */
  readonly index: number;
  readonly term: number;
  readonly command: C;
}

/** Applies committed entries. Must be deterministic; an exception is a bug. */
export interface StateMachine<C, O> {
  apply(entry: LogEntry<C>): O;
  /** The whole state as JSON data. Later entries must not mutate the returned objects. */
  snapshot(): object;
  /** Replaces the state with a snapshot. */
  restore(state: unknown): void;
  /** This version's commands and rules apply from now on. Called in log order. The first version is 1. */
  raised?(stateVersion: number): void;
}

/**
 * `not-leader`: ask the leader. `busy`: retry later. `refused`: a retry will not help. `lost`: the entry was
 * overwritten. `closed`: this process is stopping. Only after `unknown` may the command still take effect.
 */
export type UnavailableCode = 'not-leader' | 'busy' | 'refused' | 'lost' | 'unknown' | 'closed';

export type Proposed<O> =
  /** Durable, and applied here. */
  | { readonly kind: 'applied'; readonly index: number; readonly term: number; readonly outcome: O }
  /** `revise` withdrew the command; it was not appended. */
  | { readonly kind: 'withdrawn' }
  | { readonly kind: 'unavailable'; readonly code: UnavailableCode; readonly reason: string };

export interface ProposeOptions<C> {
  /**
   * Called once, just before the command is appended. Its result is appended instead; null withdraws the command. A
   * batch can thus drop the parts that no longer hold.
   */
  readonly revise?: (command: C) => C | null;
}

/** The right to decide in a term. A leader has it once it has applied all entries of earlier terms. */
export interface LeaderState {
  readonly isLeader: boolean;
  readonly term: number;
}

export type LogRole = 'follower' | 'candidate' | 'leader' | 'shutdown';

export interface LogStatus {
  readonly role: LogRole;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly leaderId: string | null;
  readonly hasQuorum: boolean;
  /** How stale the local state may be, in milliseconds; null if unknown. */
  readonly contactAgeMs: number | null;
  /** What is wrong, if anything; empty otherwise. */
  readonly fault: string;
}

export interface ReplicatedLog<C, O> {
  /** Never rejects. */
  propose(command: C, options?: ProposeOptions<C>): Promise<Proposed<O>>;
  leaderState(): LeaderState;
  /** Calls the listener whenever the leader state changes. */
  onLeaderState(listener: (leaderState: LeaderState) => void): void;
  status(): LogStatus;
  /** If this coordinator leads, transfers leadership within a time limit. Resolves with the new leader, or null. */
  handOver(): Promise<string | null>;
  /** Waits for pending proposals, then closes. */
  close(): Promise<void>;
}
