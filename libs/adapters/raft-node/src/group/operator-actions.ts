/**
 * Membership requests at the leader: join, remove, replace, transfer. If the leader changes, its successor completes
 * what was committed.
 */
import type { Logger, RaftJoin, RaftJoinAnswer } from '@muster/contracts';
import { membersOf } from '@muster/raft';
import {
  admissionOf,
  type DirectoryCommand,
  successorOf,
  type ContactTimeouts,
  peerNamed,
  RaftUnavailable,
  unsupportedVersion,
  removalRefusal,
  stateVersionOf,
} from '@muster/raft-group';
import { directoryEntry } from './envelope.js';
import type { DirectoryAnswer } from './group-machine.js';
import type { Member } from './member.js';
import { ProblemLog } from './problem-log.js';
import type { PeerClient } from './platform.js';

const DONE_MS_MAX = 15_000;
const POLL_MS = 50;
const LEADER_MS_MAX = 5000;

export class OperatorActions {
  private readonly refusals: ProblemLog;

  constructor(
    private readonly self: RaftJoin,
    private readonly member: Member,
    private readonly timeouts: ContactTimeouts,
    private readonly introductions: PeerClient,
    logger: Logger,
  ) {
    this.refusals = new ProblemLog(logger, 'A coordinator was not admitted to the Raft group');
  }

  async join(request: RaftJoin): Promise<RaftJoinAnswer> {
    await this.admit(request, null);
    const { directory, clusterId, node } = this.member;
    const { voters } = node.pulse().config;
    return {
      clusterId,
      peers: directory.peers.map(({ nodeId, storeId, httpUrl, raftUrl }) => ({
        nodeId,
        storeId,
        httpUrl,
        raftUrl,
        voter: voters.includes(nodeId),
      })),
    };
  }

  async remove(nodeId: string): Promise<void> {
    const { directory, node } = this.member;
    const peer = peerNamed(directory, nodeId);
    const names = directory.peers.map((other) => other.nodeId).join(', ');
    if (peer === null)
      throw new RaftUnavailable('refused', `'${nodeId}' is no member and cannot be removed: the members are ${names}`);
    // Wait first: a member that has just died still looks responsive.
    const { responseMs } = this.timeouts;
    await this.member.platform.timers.sleep(responseMs);
    const refusal = removalRefusal(await node.status(), nodeId, responseMs / this.member.platform.tickMs);
    if (refusal !== null) throw new RaftUnavailable('refused', refusal);
    await this.command({ kind: 'leave', nodeId, storeId: peer.storeId });
    await this.until(`'${nodeId}' is removed`, () => this.isGone(nodeId, peer.storeId));
  }

  async replace(oldNodeId: string, by: RaftJoin): Promise<void> {
    const old = peerNamed(this.member.directory, oldNodeId);
    if (old === null)
      throw new RaftUnavailable(
        'refused',
        `'${oldNodeId}' is no member and cannot be replaced: add '${by.nodeId}' instead`,
      );
    if (by.nodeId === oldNodeId) {
      // Remove the old store first, so that one name never has two voting stores.
      if (by.storeId !== old.storeId) await this.remove(oldNodeId);
      await this.admit(by, null);
    } else if (this.isVoter(by)) {
      // The replacement has already joined by itself and is a voter.
      await this.admit(by, null);
      return this.remove(oldNodeId);
    } else {
      await this.admit(by, oldNodeId);
    }
    await this.until(
      `'${by.nodeId}' has the vote of '${oldNodeId}'`,
      () => this.isVoter(by) && (by.nodeId === oldNodeId || this.isGone(oldNodeId, old.storeId)),
    );
  }

  async transfer(to?: string): Promise<string> {
    const { node } = this.member;
    const successor = to ?? successorOf(await node.status(), this.timeouts.touchMs / this.member.platform.tickMs);
    if (successor === null) throw new RaftUnavailable('refused', 'no other voter keeps up: nobody can take over');
    await node.transfer(successor);
    await this.until('somebody leads', () => node.role.leaderId !== null, LEADER_MS_MAX);
    return node.role.leaderId ?? successor;
  }

  private async admit(request: RaftJoin, replaces: string | null): Promise<void> {
    const { directory } = this.member;
    const { nodeId, storeId, httpUrl, raftUrl } = request;
    const { peers } = await this.member.node.status();
    const isInTouch =
      nodeId === this.self.nodeId ||
      peers.some(
        (peer) => peer.id === nodeId && peer.silentTicks < this.timeouts.touchMs / this.member.platform.tickMs,
      );
    const admission = admissionOf(directory, this.self.cluster, request, isInTouch);
    if (admission.kind === 'enter' || admission.kind === 'bury') await this.refuseOlder(request);
    switch (admission.kind) {
      case 'known':
      case 'enter':
        // A known member still needs an entry if it is to replace another.
        if (admission.kind === 'known' && replaces === null) return;
        return this.command({ kind: 'enter', peer: { nodeId, storeId, httpUrl, raftUrl }, replaces });
      case 'bury':
        await this.command({ kind: 'leave', nodeId, storeId: admission.storeId });
        throw new RaftUnavailable(
          'busy',
          `'${nodeId}' comes with a new store: the member that it was, with the store ${admission.storeId}, is being removed first`,
        );
      case 'later':
        throw new RaftUnavailable('busy', admission.reason);
      case 'refuse':
        throw new RaftUnavailable('refused', admission.reason);
    }
  }

  /** Refuses a node that does not support the state version. One that does not answer is checked when it connects. */
  private async refuseOlder({ nodeId, httpUrl }: RaftJoin): Promise<void> {
    const version = stateVersionOf(this.member.directory);
    if (version === 1) return;
    const introduction = await this.introductions.of(httpUrl).catch(() => null);
    const versionMax = introduction === null ? version : (introduction.stateVersionMax ?? 1);
    if (versionMax >= version) return;
    const reason = unsupportedVersion(nodeId, versionMax, version);
    this.refusals.note(reason, this.member.platform.timers.nowMs());
    throw new RaftUnavailable('refused', reason);
  }

  private async command(command: DirectoryCommand): Promise<void> {
    const { result } = await this.member.node.propose(directoryEntry(command));
    const { refused } = result as DirectoryAnswer;
    if (refused !== null) throw new RaftUnavailable('refused', refused);
  }

  /** Whether the removal is complete. A leader that removes itself sees only the loss of its vote. */
  private isGone(nodeId: string, storeId: string): boolean {
    const { directory, node } = this.member;
    if (nodeId === this.self.nodeId)
      return node.role.role !== 'leader' && !membersOf(node.pulse().config).includes(nodeId);
    return directory.tombstones.includes(storeId);
  }

  private isVoter({ nodeId }: RaftJoin): boolean {
    return this.member.node.pulse().config.voters.includes(nodeId);
  }

  private async until(what: string, isDone: () => boolean, limitMs = DONE_MS_MAX): Promise<void> {
    const { timers } = this.member.platform;
    const endMs = timers.nowMs() + limitMs;
    while (!isDone()) {
      if (timers.nowMs() > endMs)
        throw new RaftUnavailable(
          'unknown',
          `could not confirm within ${limitMs} ms that ${what}; the change continues in the background`,
          this.member.node.role.leaderId,
        );
      await timers.sleep(POLL_MS);
    }
  }
}
