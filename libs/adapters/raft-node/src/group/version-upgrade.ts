/**
 * Raises the version of the agreed state, after every member has confirmed that it supports the next one. Learners are
 * asked too, because they may become voters before the entry commits.
 */
import { backOffMs } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { type DirectoryPeer, RaftUnavailable, upgradeRefusal, type Reader, stateVersionOf } from '@muster/raft-group';
import { directoryEntry } from './envelope.js';
import type { DirectoryAnswer } from './group-machine.js';
import { textOf } from './introductions.js';
import type { Member } from './member.js';
import type { PeerClient } from './platform.js';

const BACK_OFF = { pauseMsMin: 200, pauseMsMax: 5000 };

export class VersionUpgrade {
  private firstVersion = 1;

  constructor(
    private readonly member: Member,
    private readonly introductions: PeerClient,
    /** Highest supported state version. */
    private readonly versionMax: number,
    private readonly logger: Logger,
  ) {}

  /** Raises one version at a time, until the state has at least version `to`. */
  async raise(to: number, signal: AbortSignal): Promise<void> {
    const { node } = this.member;
    await node.read();
    while (this.version < to) await this.step(this.version + 1, signal);
  }

  /** Raises a new group to the version that all its founders support, without an operator action. */
  async begin(version: number, signal: AbortSignal): Promise<void> {
    this.firstVersion = version;
    let attempts = 0;
    while (this.version < version && !signal.aborted) {
      if (this.member.node.role.role === 'leader') {
        await this.raise(version, signal).catch((error: unknown) => {
          this.logger.debug({ err: error, version }, 'the state does not begin with its newest version yet');
        });
        attempts += 1;
      }
      await this.member.platform.timers.sleep(backOffMs(BACK_OFF, attempts), signal);
    }
  }

  /** A new group has not reached its first version yet. */
  get isBeginning(): boolean {
    return this.version < this.firstVersion;
  }

  private get version(): number {
    return stateVersionOf(this.member.directory);
  }

  private async step(to: number, signal: AbortSignal): Promise<void> {
    const { node, directory } = this.member;
    const readers = await Promise.all(directory.peers.map((peer) => this.ask(peer, signal)));
    const refusal = upgradeRefusal(to, readers);
    if (refusal !== null) throw new RaftUnavailable('refused', refusal);
    const readBy = directory.peers.map(({ storeId }) => storeId);
    const { result } = await node.propose(directoryEntry({ kind: 'raise', to, readBy }));
    const { refused } = result as DirectoryAnswer;
    if (refused !== null) throw new RaftUnavailable('busy', refused);
  }

  private async ask(peer: DirectoryPeer, signal: AbortSignal): Promise<Reader> {
    const { nodeId, storeId } = peer;
    if (storeId === this.member.node.storeId) return { nodeId, versionMax: this.versionMax, problem: '' };
    const url = this.member.httpUrlOf(peer);
    const silent = (problem: string): Reader => ({ nodeId, versionMax: null, problem: `${url}: ${problem}` });
    try {
      const introduction = await this.introductions.of(url, signal);
      if (introduction.storeId !== storeId)
        return silent(`'${introduction.nodeId}' answers with the store ${introduction.storeId}`);
      return { nodeId, versionMax: introduction.stateVersionMax ?? 1, problem: '' };
    } catch (error) {
      return silent(textOf(error));
    }
  }
}
