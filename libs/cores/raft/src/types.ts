/**
 * Raft's data types: entries, configurations, snapshots and durable state.
 *
 * Figures and names follow Ongaro's paper and thesis.
 */

/** Stable name of a member. Only the transport knows its address. */
export type PeerId = string;

/** The group's members. While `outgoing` is not empty, both sets of voters need a majority (thesis 4.3). */
export interface Configuration {
  /** Sorted. */
  readonly voters: readonly PeerId[];
  /** The voters before the change, while it is under way; else empty. Sorted. */
  readonly outgoing: readonly PeerId[];
  /** They receive the log and have no vote. Sorted; disjoint from `voters`. */
  readonly learners: readonly PeerId[];
}

interface At {
  /** Position in the log. >= 1, grows by one. */
  readonly index: number;
  /** Term of the leader that made it. >= 1. */
  readonly term: number;
}

export type Entry =
  | (At & { readonly kind: 'command'; readonly data: Uint8Array })
  /** A configuration, in force from the moment it is in the log (paper, section 6). */
  | (At & { readonly kind: 'config'; readonly config: Configuration })
  /** The first entry of each term: it commits what earlier terms left behind (paper, section 8). */
  | (At & { readonly kind: 'noop' });

/** What must be durable before anything that depends on it is sent. */
export interface HardState {
  /** Latest term seen. >= 0. */
  readonly term: number;
  /** Whom this member voted for in that term; null for nobody. */
  readonly votedFor: PeerId | null;
  /** Highest index known to be committed. It is only a hint for restarts, and may lag. */
  readonly commit: number;
}

/** The applied state up to `index`, as bytes that only the state machine understands. */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  /** The configuration as it was committed at `index`. */
  readonly config: Configuration;
  readonly data: Uint8Array;
}

/** What was durable when the member stopped. */
export interface Restored {
  readonly hard: HardState;
  readonly snapshot: Snapshot | null;
  /** Gapless, beginning right after the snapshot, or at 1. */
  readonly entries: readonly Entry[];
}

export const NO_PEERS: Configuration = { voters: [], outgoing: [], learners: [] };

/**
 * The initial state of every founder: an empty snapshot at index 0. It is written once, so later settings cannot
 * contradict the log. Other members start empty and learn the configuration from the leader.
 */
export function founded(config: Configuration): Restored {
  return {
    hard: { term: 0, votedFor: null, commit: 0 },
    snapshot: { index: 0, term: 0, config, data: new Uint8Array(0) },
    entries: [],
  };
}

/** Approximate size of an entry on the wire and on disk. */
export function entryBytes(entry: Entry): number {
  const head = 24;
  switch (entry.kind) {
    case 'command':
      return head + entry.data.byteLength;
    case 'config':
      return head + 32 * (entry.config.voters.length + entry.config.outgoing.length + entry.config.learners.length);
    case 'noop':
      return head;
  }
}
