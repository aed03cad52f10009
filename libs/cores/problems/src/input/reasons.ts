/** Answers what the rules ask about the reason of a member's state, its last words and its mark. */
import type { Exit } from '@muster/contracts';
import { causeOf, exitOf, reasonOf } from '@muster/explain';
import type { Watched } from './facts.js';

/** Returns the way in which a member was lost, such as `ended`, `frozen`, `silent`, or `ordered` by an operator. */
export const readLossKind = (member: Watched): ReturnType<typeof causeOf>['kind'] => causeOf(reasonOf(member)).kind;

/** True if the member runs again after a failure, and has not been admitted to the cluster yet. */
export function isBack({ status, reasonFacts: facts }: Watched): boolean {
  if (status !== 'JOINING') return false;
  return facts?.kind === 'returned'
    ? facts.after === 'DOWN'
    : facts?.kind === 'restarted-unannounced' || facts?.kind === 'refuted';
}

/** True if a member that is back has a new process. False if the old process was wrongly declared dead. */
export const wasRestarted = ({ reasonFacts: facts }: Watched): boolean =>
  facts?.kind !== 'refuted' && !(facts?.kind === 'responsive' && facts.to === 'heartbeats');

/** Returns the member's last words, which say how its process ended. */
export const readLastWords = ({ reasonFacts }: Watched): Exit | undefined => exitOf(reasonFacts);

/** Returns the name of the health check that the member fails. Returns undefined for a member that is down. */
export const readFailedCheck = ({ failing, status }: Watched): string | undefined =>
  failing?.detailFacts?.kind === 'check' && status !== 'DOWN' ? failing.detailFacts.name : undefined;

/** True if failed requests are the reason for the member's low health score. */
export function isScoredForFailures({ reasonFacts: facts }: Watched): boolean {
  if (facts?.kind === 'failing') return facts.fault.kind === 'errors';
  return facts?.kind === 'score' && (facts.fault ?? facts.symptom)?.kind === 'errors';
}
