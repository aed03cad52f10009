/**
 * Remembers addresses that differ from the directory, until the directory has caught up. A member reveals its address
 * when it connects (the Raft address only) or in its introduction.
 *
 * A lagging member may not know the current leader, or may know its name with an old store. Only that leader can bring
 * it up to date, so the leader's introduction is trusted. This is safe because an elected leader holds all committed
 * entries. No other node with an unknown store is trusted.
 */
import type { RaftIntroduction } from '@muster/contracts';
import type { PeerAddress } from './peers.js';
import { type Addresses, type Directory, isAt, type Newcomer, peerNamed } from './directory.js';

interface Sighting {
  readonly storeId: string;
  readonly raftUrl: string;
  /** Null while only its Raft address is known. */
  readonly httpUrl: string | null;
  /** The directory's addresses at that time. If they change, the directory is newer than this sighting. */
  readonly before: Addresses;
}

interface Leading {
  readonly nodeId: string;
  readonly storeId: string;
  readonly raftUrl: string;
  /** The directory's store id for this name at that time, or null. */
  readonly before: string | null;
}

const RAFT = 'raft://';

export class PeerAddresses {
  private readonly sightings = new Map<string, Sighting>();
  /** A leader that our copy of the directory does not list yet. */
  private leading: Leading | null = null;

  /** Records the address that a connecting peer advertised. */
  connected(directory: Directory, nodeId: string, address: string): void {
    const peer = peerNamed(directory, nodeId);
    const raftUrl = `${RAFT}${address}`;
    if (peer === null || this.of(peer)?.raftUrl === raftUrl) return;
    if (peer.raftUrl === raftUrl) this.sightings.delete(nodeId);
    else this.sightings.set(nodeId, { storeId: peer.storeId, raftUrl, httpUrl: null, before: peer });
  }

  /** Records the addresses in these introductions. True if any was new. */
  introduced(directory: Directory, clusterId: string, introductions: readonly RaftIntroduction[]): boolean {
    let hasChanged = false;
    for (const introduction of introductions) {
      const { nodeId, storeId, raftUrl, httpUrl } = introduction;
      const peer = peerNamed(directory, nodeId);
      if (introduction.clusterId !== clusterId) continue;
      if (peer?.storeId !== storeId) {
        hasChanged = this.leads(directory, introduction) || hasChanged;
        continue;
      }
      const known = this.of(peer);
      const isKnown =
        known === null ? isAt(peer, { httpUrl, raftUrl }) : known.raftUrl === raftUrl && known.httpUrl === httpUrl;
      if (isKnown) continue;
      this.sightings.set(nodeId, { storeId, raftUrl, httpUrl, before: peer });
      hasChanged = true;
    }
    return hasChanged;
  }

  /** The addresses of all peers. Uses `initial` until there is a directory. */
  addresses(directory: Directory, initial: readonly Newcomer[]): PeerAddress[] {
    const known = directory.peers.length > 0 ? directory.peers : initial;
    const addresses = known.map((peer) => ({
      nodeId: peer.nodeId,
      storeId: peer.storeId,
      address: (this.of(peer)?.raftUrl ?? peer.raftUrl).slice(RAFT.length),
    }));
    const { leading } = this;
    if (leading === null) return addresses;
    const { nodeId, storeId, raftUrl, before } = leading;
    // A later change of the directory takes precedence.
    const isNewer = (known.find((peer) => peer.nodeId === nodeId)?.storeId ?? null) !== before;
    if (isNewer || directory.tombstones.includes(storeId)) return addresses;
    return [
      ...addresses.filter((peer) => peer.nodeId !== nodeId),
      { nodeId, storeId, address: raftUrl.slice(RAFT.length) },
    ];
  }

  /** The addresses that the directory lacks. Drops sightings that are no longer needed. */
  differing(directory: Directory): ReadonlyMap<string, Addresses> {
    const found = new Map<string, Addresses>();
    for (const [nodeId, { raftUrl, httpUrl }] of this.sightings) {
      const peer = peerNamed(directory, nodeId);
      const addresses = { raftUrl, httpUrl: httpUrl ?? peer?.httpUrl ?? '' };
      if (peer === null || this.of(peer) === null || isAt(peer, addresses)) this.sightings.delete(nodeId);
      else found.set(nodeId, addresses);
    }
    return found;
  }

  private leads(directory: Directory, { nodeId, storeId, raftUrl, leaderId }: RaftIntroduction): boolean {
    if (leaderId !== nodeId || directory.tombstones.includes(storeId)) return false;
    const before = peerNamed(directory, nodeId)?.storeId ?? null;
    const known = this.leading;
    if (known?.nodeId === nodeId && known.storeId === storeId && known.raftUrl === raftUrl && known.before === before)
      return false;
    this.leading = { nodeId, storeId, raftUrl, before };
    return true;
  }

  /** The sighting of this member and store, unless the directory is newer. */
  private of(peer: Newcomer): Sighting | null {
    const seen = this.sightings.get(peer.nodeId);
    return seen !== undefined && seen.storeId === peer.storeId && isAt(seen.before, peer) ? seen : null;
  }
}
