/** The peers that a member's transport dials and accepts. */
import type { PeerId } from '@muster/raft';
import { unsupportedVersion } from './state-version.js';

export interface PeerAddress {
  readonly nodeId: PeerId;
  /** `host:port` where it was last known to listen. */
  readonly address: string;
  /** Its store, if known. A node of this name with another store has lost its data and is refused. */
  readonly storeId: string | null;
}

export interface Peers {
  readonly peers: readonly PeerAddress[];
  /** Stores of members that were removed: they never come back. */
  readonly removedStoreIds: readonly string[];
  /** Peers and releases that do not support this state version are refused. Default 1. */
  readonly stateVersion?: number;
}

interface Caller {
  readonly nodeId: PeerId;
  readonly storeId: string;
  readonly stateVersionMax?: number | undefined;
}

/** Why a connection with this member is refused; null if it is accepted. */
export function connectionRefusal(
  { peers, removedStoreIds, stateVersion = 1 }: Peers,
  { nodeId, storeId, stateVersionMax = 1 }: Caller,
): string | null {
  if (stateVersionMax < stateVersion) return unsupportedVersion(nodeId, stateVersionMax, stateVersion);
  if (removedStoreIds.includes(storeId))
    return `'${nodeId}' was removed from the group with the store ${storeId}: move its raft store away, and let it join as a new member`;
  const known = peers.find((peer) => peer.nodeId === nodeId)?.storeId ?? null;
  if (known !== null && known !== storeId)
    return `'${nodeId}' is known with the store ${known} and comes with ${storeId}: it lost its data, and must be removed and join as a new member`;
  return null;
}
