/** The read-only view of the facts, for code that judges, proposes and explains. Only `Facts` writes. */
import type { DuplicateIds } from './duplicate-ids.js';
import type { Facts } from './facts.js';
import type { KnownInvestigation } from './investigation.js';
import type { NodeFacts } from './node-facts.js';
import type { NodeTable } from './node-table.js';
import type { ProbePlan } from './probe-plan.js';
import type { Reception } from './reception.js';
import type { SelfCheck } from './self-check.js';

export interface KnownFacts extends Pick<Facts, 'confirmMs' | 'isTrusted' | 'isLossShared' | 'laneOf' | 'majority'> {
  readonly nodes: Pick<
    NodeTable,
    'observation' | 'hasLossyPath' | 'isOnProbation' | 'isProbationOver' | 'isUnknown'
  > & {
    get(nodeId: string): NodeFacts | undefined;
    readonly detectors: Pick<NodeTable['detectors'], 'rhythm' | 'stage' | 'phiAt'>;
  };
  readonly investigations: {
    get(nodeId: string): KnownInvestigation | undefined;
    all(): ReadonlyMap<string, KnownInvestigation>;
  };
  readonly reception: Pick<Reception, 'wouldReceive' | 'doubtAbout' | 'isLagging'> & {
    readonly selfCheck: Pick<SelfCheck, 'reason' | 'canaryAgeMs'>;
    readonly entryPoints: Pick<Reception['entryPoints'], 'doubtAbout'>;
  };
  readonly plan: Pick<ProbePlan, 'awaitedUntilMs' | 'isUnderway'>;
  readonly duplicateIds: Pick<DuplicateIds, 'get'>;
}
