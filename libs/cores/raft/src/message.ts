/** The messages between members. The transport may lose, duplicate, delay and reorder them. */
import type { Configuration, Entry, PeerId } from './types.js';

interface Sent {
  readonly from: PeerId;
  readonly to: PeerId;
  /** The sender's term; for a pre-vote, the term that the candidate would begin. */
  readonly term: number;
}

/** The sequence number of a leader's heartbeat round. */
export type Round = number;

export type Message =
  | (Sent & {
      readonly kind: 'append';
      readonly prevIndex: number;
      readonly prevTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: number;
    })
  /**
   * If `accepted`, the sender's log matches and is durable up to `matchIndex`. Otherwise `rejectedIndex` is the
   * `prevIndex` that did not match, and `hintIndex` and `hintTerm` name the last possible match (paper, end of 5.3).
   */
  | (Sent & {
      readonly kind: 'append-reply';
      readonly accepted: boolean;
      readonly matchIndex: number;
      readonly rejectedIndex: number;
      readonly hintIndex: number;
      readonly hintTerm: number;
    })
  /** `commit` never exceeds what the receiver is known to have. */
  | (Sent & { readonly kind: 'heartbeat'; readonly commit: number; readonly round: Round })
  | (Sent & { readonly kind: 'heartbeat-reply'; readonly round: Round })
  /** `isTransfer`: the leader requested this election, so leader stickiness does not apply (thesis 4.2.3). */
  | (Sent & {
      readonly kind: 'vote';
      readonly isPre: boolean;
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly isTransfer: boolean;
    })
  | (Sent & { readonly kind: 'vote-reply'; readonly isPre: boolean; readonly granted: boolean })
  /**
   * One chunk of a snapshot, at byte `offset`. `checksum` covers the whole snapshot, because two members may produce
   * different bytes for the same index.
   */
  | (Sent & {
      readonly kind: 'snapshot';
      readonly index: number;
      readonly indexTerm: number;
      readonly config: Configuration;
      readonly offset: number;
      readonly totalBytes: number;
      readonly checksum: number;
      readonly chunk: Uint8Array;
    })
  /** The follower holds `nextOffset` bytes of the snapshot. `done`: it has durably reached the snapshot's index. */
  | (Sent & {
      readonly kind: 'snapshot-reply';
      readonly index: number;
      readonly nextOffset: number;
      readonly done: boolean;
    })
  /** Begin an election at once (thesis 3.10). */
  | (Sent & { readonly kind: 'timeout-now' })
  /** A follower asks up to which index it must have applied before it may answer a linearizable read (thesis 6.4). */
  | (Sent & { readonly kind: 'read-index'; readonly requestId: number })
  /** A null `index` means retry: the sender is not the leader, or cannot serve the read yet. */
  | (Sent & { readonly kind: 'read-index-reply'; readonly requestId: number; readonly index: number | null });

export type MessageOf<K extends Message['kind']> = Extract<Message, { readonly kind: K }>;
