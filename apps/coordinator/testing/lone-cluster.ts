/** A cluster of one coordinator, with an in-memory log. */
import type { Logger } from '@muster/contracts';
import { type MembershipRules, type MembershipSnapshot, membershipRules, type Outcome } from '@muster/membership';
import { AgreedState } from '../src/agreement/agreed-state.js';
import { Cluster } from '../src/agreement/cluster.js';
import type { AgreedCommand } from '../src/agreement/commands.js';
import { LoneLog } from './lone-log.js';

export const quiet: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

export interface LoneOptions {
  readonly name?: string;
  readonly nodeId?: string;
  readonly rules?: MembershipRules;
  readonly logger?: Logger;
  /** The initial state, as if an earlier cluster had agreed on it. */
  readonly state?: MembershipSnapshot;
  readonly isBeginning?: () => boolean;
}

export function loneCluster({
  name = 'test',
  nodeId = 'self',
  rules = membershipRules({ stabilisationMs: 1 }),
  logger = quiet,
  state,
  isBeginning = () => false,
}: LoneOptions = {}) {
  const agreed = new AgreedState(rules, logger);
  const log = new LoneLog<AgreedCommand, Outcome>(nodeId, agreed);
  if (state !== undefined) {
    agreed.restore(state);
    log.index = state.index;
    log.lead({ isLeader: true, term: state.term + 1 });
  }
  agreed.caughtUp();
  return { cluster: new Cluster({ name, nodeId, rules, logger, isBeginning }, agreed, log), log, agreed };
}
