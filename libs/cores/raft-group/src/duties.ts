/**
 * Decides the leader's next step to bring Raft's configuration in line with the directory.
 *
 * A new member becomes a learner, and a voter once it keeps up. A leaving member loses its vote before its name is
 * freed, so that one name never stands for two voting stores. A new leader can resume after any step.
 */
import { type ConfigChange, type Configuration, membersOf } from '@muster/raft';
import {
  type Addresses,
  type Directory,
  type DirectoryCommand,
  type DirectoryPeer,
  isAt,
  peerNamed,
} from './directory.js';

export type Duty =
  | { readonly kind: 'change'; readonly change: ConfigChange }
  | { readonly kind: 'directory'; readonly command: DirectoryCommand };

export interface DutyFacts {
  readonly directory: Directory;
  readonly config: Configuration;
  /** Learners that have kept up for long enough. */
  readonly ready: ReadonlySet<string>;
  /** Members that keep up and respond, including the leader. */
  readonly steady: ReadonlySet<string>;
  /** Observed addresses that differ from the directory. */
  readonly found: ReadonlyMap<string, Addresses>;
}

/** Null if there is nothing to do. */
export function nextDuty({ directory, config, ready, steady, found }: DutyFacts): Duty | null {
  // The core ends a joint configuration by itself.
  if (config.outgoing.length > 0) return null;
  return (
    nextRemoval({ directory, config, ready, steady }) ??
    welcome(directory, config, ready) ??
    correction(directory, found)
  );
}

function nextRemoval({ directory: { peers }, config, ready, steady }: Omit<DutyFacts, 'found'>): Duty | null {
  const members = membersOf(config);
  for (const { nodeId, storeId, leaving } of peers) {
    if (!leaving) continue;
    if (!members.includes(nodeId)) return { kind: 'directory', command: { kind: 'bury', nodeId, storeId } };
    const successor = peers.find(
      (peer) => peer.replaces === nodeId && !peer.leaving && config.learners.includes(peer.nodeId),
    );
    // Swap the two in one change, so that a crash cannot leave it half done.
    if (successor !== undefined) {
      if (ready.has(successor.nodeId))
        return { kind: 'change', change: { addVoters: [successor.nodeId], remove: [nodeId] } };
      continue;
    }
    // A voter stays until the others have a majority without it.
    if (canGo(nodeId, config, steady)) return { kind: 'change', change: { remove: [nodeId] } };
  }
  return null;
}

/**
 * Whether the others have a majority without this member. Checked again here, because another voter may have failed
 * since the removal was requested.
 */
function canGo(nodeId: string, { voters }: Configuration, steady: ReadonlySet<string>): boolean {
  if (!voters.includes(nodeId)) return true;
  const rest = voters.filter((voter) => voter !== nodeId);
  return 2 * rest.filter((voter) => steady.has(voter)).length > rest.length;
}

function welcome(directory: Directory, config: Configuration, ready: ReadonlySet<string>): Duty | null {
  const members = membersOf(config);
  const stays = directory.peers.filter(({ leaving }) => !leaving);
  const newcomer = stays.find(({ nodeId }) => !members.includes(nodeId));
  if (newcomer !== undefined) return { kind: 'change', change: { addLearners: [newcomer.nodeId] } };
  // A replacement may have become a voter before the replacement was requested.
  const canVote = ({ nodeId }: DirectoryPeer): boolean =>
    config.voters.includes(nodeId) || (config.learners.includes(nodeId) && ready.has(nodeId));
  for (const { replaces } of stays.filter(canVote)) {
    const replaced = replaces === null ? null : peerNamed(directory, replaces);
    if (replaced?.leaving === false)
      return { kind: 'directory', command: { kind: 'leave', nodeId: replaced.nodeId, storeId: replaced.storeId } };
  }
  const learner = stays.find((peer) => config.learners.includes(peer.nodeId) && canVote(peer));
  return learner === undefined ? null : { kind: 'change', change: { addVoters: [learner.nodeId] } };
}

function correction(directory: Directory, found: ReadonlyMap<string, Addresses>): Duty | null {
  for (const [nodeId, { httpUrl, raftUrl }] of found) {
    const peer = peerNamed(directory, nodeId);
    if (peer === null || peer.leaving || isAt(peer, { httpUrl, raftUrl })) continue;
    return {
      kind: 'directory',
      command: { kind: 'enter', peer: { nodeId, storeId: peer.storeId, httpUrl, raftUrl }, replaces: null },
    };
  }
  return null;
}
