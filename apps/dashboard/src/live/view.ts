/** The cluster state built from the stream. Members are immutable, so they can be compared by identity. */
import type { Brake } from '@muster/contracts';
import type { BriefMessage, BriefStatus, Member, QuorumStatus } from './brief-message.js';

/** What a message changed. */
export interface Touched {
  /** Null: anything may have changed. */
  readonly nodeIds: readonly string[] | null;
  /** True if more than scores changed, such as members or their states. */
  readonly isStateChange: boolean;
}

const NOTHING_YET: QuorumStatus = { hasQuorum: false, leaderId: null, index: 0, term: 0, ageMs: 0 };

export class View {
  readonly members = new Map<string, Member>();
  quorum = NOTHING_YET;
  brakes: readonly Brake[] = [];
  cluster = '';
  isExposed = false;
  source: BriefStatus['source'];
  gossipNodes: BriefStatus['gossipNodes'];
  /** False until there was a snapshot. */
  isKnown = false;

  take(message: BriefMessage): Touched {
    switch (message.kind) {
      case 'snapshot':
        return this.begin(message.status);
      case 'member': {
        const { member, index, term } = message;
        this.members.set(member.nodeId, member);
        this.quorum = { ...this.quorum, index, term };
        return { nodeIds: [member.nodeId], isStateChange: true };
      }
      case 'brakes':
        this.brakes = message.brakes;
        return { nodeIds: [], isStateChange: true };
      case 'removed':
        this.members.delete(message.nodeId);
        return { nodeIds: [message.nodeId], isStateChange: true };
      case 'pulse':
        return this.pulse(message);
    }
  }

  status(): BriefStatus {
    const { members, quorum, brakes, cluster, isExposed } = this;
    return {
      cluster,
      totalNodes: members.size,
      healthyNodes: 0,
      ...quorum,
      brakes: [...brakes],
      isExposed,
      source: this.source,
      gossipNodes: this.gossipNodes,
      membership: Object.fromEntries(members),
    };
  }

  private begin({ membership, brakes, cluster, isExposed = false, ...status }: BriefStatus): Touched {
    this.members.clear();
    for (const member of Object.values(membership)) this.members.set(member.nodeId, member);
    const { hasQuorum, leaderId, index, term, ageMs } = status;
    this.quorum = { hasQuorum, leaderId, index, term, ageMs };
    this.brakes = brakes;
    this.cluster = cluster;
    this.isExposed = isExposed;
    this.source = status.source;
    this.gossipNodes = status.gossipNodes;
    this.isKnown = true;
    return { nodeIds: null, isStateChange: true };
  }

  private pulse({
    scores,
    facts = [],
    hasQuorum,
    leaderId,
    index,
    term,
    ageMs,
  }: BriefMessage & { kind: 'pulse' }): Touched {
    const before = this.quorum;
    this.quorum = { hasQuorum, leaderId, index, term, ageMs };
    const touched: string[] = [];
    for (const [nodeId, healthScore] of scores) {
      const member = this.members.get(nodeId);
      if (member === undefined || member.healthScore === healthScore) continue;
      this.members.set(nodeId, { ...member, healthScore });
      touched.push(nodeId);
    }
    let hasStateChanged = before.hasQuorum !== hasQuorum || before.leaderId !== leaderId;
    for (const { nodeId, ...changing } of facts) {
      const member = this.members.get(nodeId);
      if (member === undefined) continue;
      this.members.set(nodeId, { ...member, ...changing });
      touched.push(nodeId);
      hasStateChanged = true;
    }
    return { nodeIds: touched, isStateChange: hasStateChanged };
  }
}
