/**
 * Keeps the transport informed of the peers and their addresses.
 *
 * The sources, in order of preference: the applied directory, the committed directory in the store, and the members
 * named in the answer to our join request.
 */
import type { Peers } from './peers.js';
import { type Directory, type Newcomer, stateVersionOf } from './directory.js';
import { PeerAddresses } from './peer-addresses.js';

export class KnownPeers {
  readonly peerAddresses = new PeerAddresses();
  private listener: ((peers: Peers) => void) | null = null;

  constructor(
    private directory: Directory,
    private initial: readonly Newcomer[],
  ) {}

  peers(): Peers {
    return {
      peers: this.peerAddresses.addresses(this.directory, this.initial),
      removedStoreIds: this.directory.tombstones,
      stateVersion: stateVersionOf(this.directory),
    };
  }

  /** Calls the listener now and after each change. */
  follow(listener: (peers: Peers) => void): void {
    this.listener = listener;
    this.changed();
  }

  /** Records a new directory from the log. */
  agreed(directory: Directory): void {
    this.directory = directory;
    this.changed();
  }

  /** Records the address that a connecting peer advertised. */
  connected(nodeId: string, address: string): void {
    this.peerAddresses.connected(this.directory, nodeId, address);
  }

  /** To be called when an address has changed. */
  changed(): void {
    this.listener?.(this.peers());
  }

  /** True after a crash between joining and receiving the log. Such a member cannot even answer its leader. */
  get isNobodyKnown(): boolean {
    return this.directory.peers.length === 0 && this.initial.length === 0;
  }

  /** Takes the members from a leader's answer, if no peer is known yet. */
  taught(peers: readonly Newcomer[]): void {
    if (!this.isNobodyKnown) return;
    this.initial = peers;
    this.changed();
  }
}
