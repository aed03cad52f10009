/** Carries what this coordinator knows of tokens into the agreed state, and guards that against the bus. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import { EXCLUSIONS_FROM, Reviews, type TokenEvidence, unsignedBeat } from '@muster/membership';
import { Access } from '@muster/service-host';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { AuthenticatedMembers } from '../beats/authenticated-members.js';
import { BeatIntake } from '../beats/beat-intake.js';
import { Detection } from '../detection/detection.js';
import { RAFT_CONTROL, type RaftControl } from '../leader/raft-control.js';

const REVIEW_MS = 1000;
/** Reviews in one entry of the log. */
const REVIEWS_MAX = 500;

@Injectable()
export class TokenWatch implements OnModuleInit, OnModuleDestroy {
  private readonly reviews: Reviews;
  private timer: Timer | undefined;
  private isProposing = false;

  constructor(
    private readonly cluster: Cluster,
    @Inject(TIMERS) private readonly timers: Timers,
    @Inject(RAFT_CONTROL) raft: RaftControl,
    access: Access,
    authenticated: AuthenticatedMembers,
    detection: Detection,
    intake: BeatIntake,
  ) {
    const evidence: TokenEvidence = {
      areTokensRequired: () => !access.isOpen,
      isRevoked: (nodeId) => authenticated.isRevoked(nodeId),
      // A coordinator has proved itself by joining the group, and opens no lane to itself.
      hasShown: (nodeId, identity) =>
        authenticated.hasShown(nodeId, identity) ||
        (identity.service === 'coordinator' &&
          raft.status().peers.some((peer) => peer.nodeId === nodeId && peer.httpUrl === identity.httpUrl)),
    };
    this.reviews = new Reviews(evidence);
    detection.stamp = (command) => this.reviews.stamped(command);
    intake.screen = (beat) => unsignedBeat(beat, cluster.membership.member(beat.nodeId), evidence);
  }

  onModuleInit(): void {
    this.timer = this.timers.every(REVIEW_MS, () => void this.review());
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
  }

  /** A review that is not agreed on is still due in the next round. */
  private async review(): Promise<void> {
    const { cluster, timers } = this;
    const { isLeader, term } = cluster.leaderState();
    if (!isLeader || cluster.stateVersion < EXCLUSIONS_FROM) return this.reviews.reset();
    if (this.isProposing) return;
    const head = { term, atUnixMs: Math.round(timers.nowUnixMs()) };
    const commands = this.reviews.due(cluster.membership, head, timers.nowMs()).slice(0, REVIEWS_MAX);
    if (commands.length === 0) return;
    this.isProposing = true;
    await cluster.propose({ kind: 'many', ...head, commands }).finally(() => (this.isProposing = false));
  }
}
