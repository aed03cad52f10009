/** The contract between a Raft group and the application whose commands it agrees on. */

/** A snapshot in pieces. It shows the state at the moment of the request, even if entries are applied meanwhile. */
export type SnapshotPieces = Iterator<Uint8Array, void, void>;

/** The replicated state. Calls come one at a time, in log order; an exception stops the member. */
export interface StateMachine {
  apply(data: Uint8Array, index: number, term: number): unknown;
  /** The current state. A large one is returned in pieces, which are read over several turns of the event loop. */
  snapshot(): Uint8Array | SnapshotPieces;
  restore(data: Uint8Array, index: number): void;
}

/** A state machine that is also told about new state versions. */
export interface Application extends StateMachine {
  /** This state version is in force from now on. Called in log order, and before `restore`. The first version is 1. */
  raised?(version: number): void;
}

export interface Applied {
  readonly index: number;
  readonly term: number;
  /** The result of `StateMachine.apply`. */
  readonly result: unknown;
}
