/** The contract between a Raft group and the application whose commands it agrees on. */

/**
 * The bytes of a state, piece after piece: the state as it was when they were asked for, whatever is applied while they
 * are taken.
 */
export type SnapshotPieces = Iterator<Uint8Array, void, void>;

/** What the entries are about. It is called in order, one at a time; what it throws ends the member. */
export interface StateMachine {
  apply(data: Uint8Array, index: number, term: number): unknown;
  /** As it is now; of a large state the pieces, which are taken in between. */
  snapshot(): Uint8Array | SnapshotPieces;
  restore(data: Uint8Array, index: number): void;
}

/** What the application keeps, and what it is told beside its commands. */
export interface Application extends StateMachine {
  /**
   * Rules and commands of this version of the state hold from here on: told in the order of the log, and before
   * `restore`. Until it is told, version 1 holds.
   */
  raised?(version: number): void;
}

export interface Applied {
  readonly index: number;
  readonly term: number;
  /** What the state machine answered. */
  readonly result: unknown;
}
