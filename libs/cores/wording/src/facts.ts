/** Takes the facts from a record. Where a reader has dropped facts that it does not know, the sentence stands in. */
import type { CheckResult, Exit, Failing, FaultDetail, MemberRecord, Reason } from '@muster/contracts';

export const reasonOf = ({ reason, reasonFacts }: Pick<MemberRecord, 'reason' | 'reasonFacts'>): Reason =>
  reasonFacts ?? { kind: 'text', text: reason };

export const faultDetailOf = ({ detail, detailFacts }: Pick<Failing, 'detail' | 'detailFacts'>): FaultDetail =>
  detailFacts ?? { kind: 'text', text: detail };

/** How the process ended; undefined if that is not known. */
export const exitOf = (reason: Reason | undefined): Exit | undefined =>
  reason !== undefined && 'exit' in reason ? reason.exit : undefined;

/** True for the check of a watched Kafka consumer, which is named `consumes:GROUP`. */
export const isConsumerCheck = (name: string): boolean => name.startsWith('consumes:');

/** The mark of a member whose consumer fails this check. */
export const stuckFaultOf = ({ detail = '', verdict }: Pick<CheckResult, 'detail' | 'verdict'>): FaultDetail =>
  verdict === undefined ? { kind: 'stuck', detail } : { kind: 'stuck', detail: '', verdict };
