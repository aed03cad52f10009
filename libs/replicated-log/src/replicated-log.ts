/**
 * The port behind which commands are agreed on, ordered and made durable. What is agreed arrives in the machine, here
 * as everywhere.
 */

export interface LogEntry<C> {
  /** Increases, also over restarts. Has gaps where the group has entries of its own. */
  readonly index: number;
  readonly term: number;
  readonly command: C;
}

/** What committed entries are applied to. Deterministic; never fails but by a bug. */
export interface StateMachine<C, O> {
  apply(entry: LogEntry<C>): O;
  /** The whole state as JSON data. Later entries must not mutate the returned objects. */
  snapshot(): object;
  /** Takes such a state in place of its own. */
  restore(state: unknown): void;
  /** Commands and rules of this version hold from here on; told in order, like entries. Until then: 1. */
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

/** Who may propose, and in which term: the leader, once everything that was agreed before its term is applied here. */
export interface Mandate {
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
  /** How old what is known here may be. Milliseconds; null when that cannot be told. */
  readonly contactAgeMs: number | null;
  /** What is wrong, if anything; empty otherwise. */
  readonly fault: string;
}

export interface ReplicatedLog<C, O> {
  /** Never rejects. */
  propose(command: C, options?: ProposeOptions<C>): Promise<Proposed<O>>;
  mandate(): Mandate;
  /** Calls whenever the mandate changed. */
  onMandate(listener: (mandate: Mandate) => void): void;
  status(): LogStatus;
  /** Lets another one lead, if this one does; in bounded time. Resolves with whom, or null. */
  handOver(): Promise<string | null>;
  /** Waits for pending proposals, then closes. */
  close(): Promise<void>;
}
