/**
 * Whom a member calls, and where; tells the transport whenever that changes.
 *
 * The directory of the log says who belongs. Before the log has brought one, the directory that the store knows to be
 * committed counts; where that is empty too, the members that we were told of when we joined.
 */
import type { Peers } from './peers.js';
import { type Directory, type Newcomer, stateVersionOf } from './directory.js';
import { Whereabouts } from './whereabouts.js';

export class KnownPeers {
  readonly whereabouts = new Whereabouts();
  private tell: ((peers: Peers) => void) | null = null;

  constructor(
    private directory: Directory,
    private initial: readonly Newcomer[],
  ) {}

  /** As it is now. */
  peers(): Peers {
    return {
      peers: this.whereabouts.addresses(this.directory, this.initial),
      removedStoreIds: this.directory.tombstones,
      stateVersion: stateVersionOf(this.directory),
    };
  }

  /** The transport runs: it is told at once, and from now on. */
  follow(tell: (peers: Peers) => void): void {
    this.tell = tell;
    this.changed();
  }

  /** The log brought another directory. */
  agreed(directory: Directory): void {
    this.directory = directory;
    this.changed();
  }

  /** It connected to us, and said where it listens. */
  connected(nodeId: string, address: string): void {
    this.whereabouts.connected(this.directory, nodeId, address);
  }

  /** Something new is known of where they are. */
  changed(): void {
    this.tell?.(this.peers());
  }

  /** We were taken in and ended before we had any of the log: we cannot even answer a leader that calls us. */
  get isNobodyKnown(): boolean {
    return this.directory.peers.length === 0 && this.initial.length === 0;
  }

  /** A leader said who belongs; believed only by a member that knows nobody. */
  taught(peers: readonly Newcomer[]): void {
    if (!this.isNobodyKnown) return;
    this.initial = peers;
    this.changed();
  }
}
