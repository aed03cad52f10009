/** Connects detection and gossip. The rules are in `libs/cores/evidence/src/gossip-evidence.ts`. */
import { failuresToSpread, toSurvey } from '@muster/evidence';
import type { MemberGossip } from '@muster/gossip-node';
import type { Cluster } from '../agreement/cluster.js';
import type { Detection } from './detection.js';

export class GossipLink {
  constructor(
    private readonly gossip: MemberGossip,
    detection: Detection,
    cluster: Cluster,
  ) {
    // Followers survey too, so that a new leader has the evidence already.
    detection.onNote = (note) => {
      const nodeId = toSurvey(note);
      const incarnation = nodeId === null ? null : detection.incarnation(nodeId);
      if (nodeId !== null && incarnation !== null) gossip.survey(nodeId, incarnation);
    };
    gossip.onSurveyed = (survey) => detection.surveyed(survey);
    cluster.listen((changes) => {
      // A follower may be catching up on decisions that no longer hold.
      if (!cluster.leaderState().isLeader) return;
      for (const { nodeId, incarnation } of failuresToSpread(changes, cluster.membership))
        gossip.declareDead(nodeId, incarnation);
    });
  }

  start(): void {
    this.gossip.start();
  }

  leave(): Promise<void> {
    return this.gossip.leave();
  }
}
