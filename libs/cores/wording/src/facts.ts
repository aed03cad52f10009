/** Small questions to the facts. */
import type { CheckResult, Exit, Failing, FaultDetail, Reason } from '@muster/contracts';

/** The facts of a mark's detail. Its sentence stands in for facts that are missing. */
export const faultDetailOf = ({ detail, detailFacts }: Pick<Failing, 'detail' | 'detailFacts'>): FaultDetail =>
  detailFacts ?? { kind: 'text', text: detail };

/** How the process ended; undefined if that is not known. */
export const exitOf = (reason: Reason | undefined): Exit | undefined =>
  reason !== undefined && 'exit' in reason ? reason.exit : undefined;

/** Adds how the process ended to a reason that can hold that. */
export function withExit(reason: Reason, exit: Exit | undefined): Reason {
  const { kind } = reason;
  const isEnd =
    kind === 'crashed' ||
    kind === 'stalled' ||
    kind === 'silent' ||
    kind === 'blocked' ||
    kind === 'restarted-unannounced';
  return isEnd && exit !== undefined ? { ...reason, exit } : reason;
}

/** The figures of a mark are never renewed, so a sentence that has them must say when they were measured. */
export const hasOldFigures = ({ kind }: FaultDetail): boolean => kind === 'errors' || kind === 'slow';

/** True for the check of a watched Kafka consumer, which is named `consumes:GROUP`. */
export const isConsumerCheck = (name: string): boolean => name.startsWith('consumes:');

/** The mark of a member whose consumer fails this check. */
export const stuckFaultOf = ({ detail = '', verdict }: Pick<CheckResult, 'detail' | 'verdict'>): FaultDetail =>
  verdict === undefined ? { kind: 'stuck', detail } : { kind: 'stuck', detail: '', verdict };
