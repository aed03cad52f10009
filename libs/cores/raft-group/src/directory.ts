/**
 * The replicated list of members and their addresses.
 *
 * Raft's configuration says which names vote. The directory says which store each name stands for, so that a node with
 * a wiped disk cannot pass for its old self. Removed stores are remembered and never admitted again.
 */
export interface Addresses {
  readonly httpUrl: string;
  readonly raftUrl: string;
}

export interface Newcomer extends Addresses {
  readonly nodeId: string;
  readonly storeId: string;
}

export interface DirectoryPeer extends Newcomer {
  /** The member is being removed: first from the voters, then from the directory. */
  readonly leaving: boolean;
  /** The member whose vote it takes over once it keeps up. */
  readonly replaces: string | null;
}

export interface Directory {
  /** Sorted by node id. */
  readonly peers: readonly DirectoryPeer[];
  /** Stores of removed members, the latest last. */
  readonly tombstones: readonly string[];
  /**
   * Version of the whole agreed state, including the application's; see `docs/operating/upgrades.md`. Omitted for version 1,
   * which keeps the bytes identical to those of the first release.
   */
  readonly version?: number;
}

export type DirectoryCommand =
  /** Adds a member, or updates its addresses. */
  | { readonly kind: 'enter'; readonly peer: Newcomer; readonly replaces: string | null }
  | { readonly kind: 'leave'; readonly nodeId: string; readonly storeId: string }
  /** Deletes a member that no longer votes, and leaves a tombstone. */
  | { readonly kind: 'bury'; readonly nodeId: string; readonly storeId: string }
  /** Removes all other members, after the majority was lost. */
  | { readonly kind: 'sole'; readonly nodeId: string }
  /** Raises the state version by one. `readBy`: the stores of the members that confirmed their support. */
  | { readonly kind: 'raise'; readonly to: number; readonly readBy: readonly string[] };

export interface DirectoryChange {
  readonly directory: Directory;
  /** The reason for a refusal, or null. */
  readonly refused: string | null;
}

export const EMPTY_DIRECTORY: Directory = { peers: [], tombstones: [] };
export const TOMBSTONES_MAX = 1000;
export const PEERS_MAX = 32;

export function directoryOf(members: readonly Newcomer[]): Directory {
  return { peers: sorted(members.map((member) => entryOf(member, null))), tombstones: [] };
}

export function applyDirectory(directory: Directory, command: DirectoryCommand): DirectoryChange {
  switch (command.kind) {
    case 'enter':
      return enter(directory, command.peer, command.replaces);
    case 'leave':
      return done({
        ...directory,
        peers: directory.peers.map((peer) => (isSame(peer, command) ? { ...peer, leaving: true } : peer)),
      });
    case 'bury':
      return done(buried(directory, (peer) => isSame(peer, command)));
    case 'sole':
      return done(buried(directory, (peer) => peer.nodeId !== command.nodeId));
    case 'raise':
      return raise(directory, command);
  }
}

export function stateVersionOf({ version = 1 }: Directory): number {
  return version;
}

/** Why a node cannot be added, for its operator; null if it can. */
export function entryRefusal(
  { peers, tombstones }: Directory,
  { nodeId, storeId }: Pick<Newcomer, 'nodeId' | 'storeId'>,
): string | null {
  if (tombstones.includes(storeId))
    return `'${nodeId}' was removed from the group with the store ${storeId}: move its raft store away, and start it again to join as a new member`;
  const named = peers.find((peer) => peer.nodeId === nodeId);
  if (named !== undefined && named.storeId !== storeId)
    return `'${nodeId}' is known with the store ${named.storeId} and comes with ${storeId}: the old one has to be removed first`;
  if (named?.leaving === true)
    return `'${nodeId}' is being removed from the group: wait, or give it an empty data folder and start it again`;
  const stored = peers.find((peer) => peer.storeId === storeId);
  if (stored !== undefined && stored.nodeId !== nodeId)
    return `the store ${storeId} belongs to '${stored.nodeId}' and '${nodeId}' comes with it: give each member its own node.dataDir`;
  if (named === undefined && peers.length >= PEERS_MAX)
    return `the group has ${peers.length} members, and ${PEERS_MAX} are the most: remove one first`;
  return null;
}

export function peerNamed({ peers }: Directory, nodeId: string): DirectoryPeer | null {
  return peers.find((peer) => peer.nodeId === nodeId) ?? null;
}

export function isAt(a: Addresses, b: Addresses): boolean {
  return a.httpUrl === b.httpUrl && a.raftUrl === b.raftUrl;
}

function enter(
  directory: Directory,
  { nodeId, storeId, httpUrl, raftUrl }: Newcomer,
  replaces: string | null,
): DirectoryChange {
  const refused = entryRefusal(directory, { nodeId, storeId });
  if (refused !== null) return { directory, refused };
  const before = peerNamed(directory, nodeId);
  // If the replaced member is already gone, forget it: a later node of that name is a different member.
  const wanted = replaces ?? before?.replaces ?? null;
  const replaced = wanted === null || wanted === nodeId ? null : peerNamed(directory, wanted);
  const peer = entryOf({ nodeId, storeId, httpUrl, raftUrl }, replaced?.nodeId ?? null);
  return done({ ...directory, peers: sorted([...directory.peers.filter((other) => other.nodeId !== nodeId), peer]) });
}

/** Idempotent. */
function raise(
  directory: Directory,
  { to, readBy }: Extract<DirectoryCommand, { readonly kind: 'raise' }>,
): DirectoryChange {
  const version = stateVersionOf(directory);
  if (to <= version) return done(directory);
  const refuse = (refused: string): DirectoryChange => ({ directory, refused });
  if (to !== version + 1) return refuse(`the state has version ${version}, and the next one is not ${to}`);
  const unconfirmed = directory.peers
    .filter(({ storeId }) => !readBy.includes(storeId))
    .map(({ nodeId }) => `'${nodeId}'`);
  if (unconfirmed.length > 0)
    return refuse(`${unconfirmed.join(', ')} joined while the supported versions were being checked: ask again`);
  return done({ ...directory, version: to });
}

function buried(directory: Directory, isGone: (peer: DirectoryPeer) => boolean): Directory {
  const { peers, tombstones } = directory;
  const gone = peers.filter(isGone);
  const names = new Set(gone.map(({ nodeId }) => nodeId));
  const kept = peers
    .filter((peer) => !isGone(peer))
    .map((peer) => (peer.replaces !== null && names.has(peer.replaces) ? { ...peer, replaces: null } : peer));
  return {
    ...directory,
    peers: kept,
    tombstones: [...tombstones, ...gone.map(({ storeId }) => storeId)].slice(-TOMBSTONES_MAX),
  };
}

function entryOf({ nodeId, storeId, httpUrl, raftUrl }: Newcomer, replaces: string | null): DirectoryPeer {
  return { nodeId, storeId, httpUrl, raftUrl, leaving: false, replaces };
}

function isSame(
  peer: DirectoryPeer,
  { nodeId, storeId }: { readonly nodeId: string; readonly storeId: string },
): boolean {
  return peer.nodeId === nodeId && peer.storeId === storeId;
}

function sorted(peers: readonly DirectoryPeer[]): DirectoryPeer[] {
  return peers.toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
}

function done(directory: Directory): DirectoryChange {
  return { directory, refused: null };
}
