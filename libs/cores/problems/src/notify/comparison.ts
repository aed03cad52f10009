/**
 * Compares the current verdict on a problem with what one receiver was last told, and finds what is new to that
 * receiver. `decision.ts` decides from the result whether a message is sent.
 */
import { toReleasedFault } from '../input/fault.js';
import { buildRepairConditionId } from '../state/conditions.js';
import type { LastSent } from '../state/last-sent.js';
import { findLeadingRepair, type Verdict, type VerdictSymptom } from '../state/verdict.js';

export interface DecisionContext {
  readonly nowUnixMs: number;
  /**
   * The minimum time between a message and an update of its details, so that details which
   * arrive together share a message.
   */
  readonly waitMs: number;
  /**
   * True if the receiver routes alerts by service. Such a receiver must hear of each newly affected service at once.
   */
  readonly isRouting: boolean;
}

/** The current verdict on a problem beside what one receiver was last told about that problem. */
export interface VerdictPair {
  readonly current: Verdict;
  readonly lastSent: LastSent;
}

/** A current verdict, what the receiver was last told, and the differences between the two that several rules need. */
export interface Comparison extends VerdictPair, DecisionContext {
  /** The time since the last message. It is never negative, even if the clock has been set back. */
  readonly msSinceSent: number;
  /** True if a route, handler or job shows an error of which the receiver has not been told. */
  readonly hasNewError: boolean;
  /**
   * The ids of the conditions which suggest that the problem has another fault than the one that was sent. These are
   * new repairs, and new symptoms for which no repair is known.
   */
  readonly signsOfNewFault: readonly string[];
}

export function compareWithLastSent(current: Verdict, lastSent: LastSent, context: DecisionContext): Comparison {
  const pair = { current, lastSent };
  // The first cause that is found for a page without one is its explanation, and no further fault.
  const isUnexplained = !lastSent.hasCause;
  return {
    ...pair,
    ...context,
    msSinceSent: Math.abs(context.nowUnixMs - lastSent.atUnixMs),
    hasNewError: !isUnexplained && hasNewError(pair),
    signsOfNewFault: isUnexplained ? [] : [...listNewRepairs(pair), ...listUnexplained(pair)],
  };
}

/**
 * True if the condition holds now and is news to the receiver. Either the receiver was never told of the condition, or
 * the condition has ended and begun again since the receiver was told.
 */
export function isNews(conditionId: string, { current, lastSent }: VerdictPair): boolean {
  const sinceUnixMs = current.standing[conditionId];
  return sinceUnixMs !== undefined && sinceUnixMs > (lastSent.known[conditionId] ?? -Infinity);
}

export const hasEnded = (conditionId: string | undefined, { standing }: Verdict): boolean =>
  conditionId !== undefined && !(conditionId in standing);

export const hasNewSymptom = (pair: VerdictPair): boolean =>
  pair.current.symptoms.some(({ conditionId }) => isNews(conditionId, pair));

function hasNewError(pair: VerdictPair): boolean {
  const { current, lastSent } = pair;
  // An error that is listed now is not new if the last message listed no symptom, but named the same repair. That
  // message has already covered the error.
  const isCoveredByLastMessage =
    lastSent.leadingSymptom === undefined && findLeadingRepair(current) === findLeadingRepair(lastSent);
  if (isCoveredByLastMessage) return false;
  return current.symptoms.some(({ conditionId, isOfRoutes }) => isOfRoutes && isNews(conditionId, pair));
}

/** Lists the condition ids of the repairs that are needed now, and that a reader of the last message would not make. */
function listNewRepairs(pair: VerdictPair): string[] {
  if (areAllErrorsKnown(pair) || isFirstExplanation(pair)) return [];
  const { current, lastSent } = pair;
  const isSentFaultRepaired = hasLeadingFaultEnded(pair);
  const flipped = isStatusFlipped(pair) ? findLeadingRepair(current) : undefined;
  const newRepairs = current.repairs.filter((repair) => {
    if (repair === flipped) return false;
    const conditionId = buildRepairConditionId(repair);
    const isBack = isSentFaultRepaired && !lastSent.repairs.includes(repair) && !hasEnded(conditionId, current);
    return isBack || isNews(conditionId, pair);
  });
  return newRepairs.map(buildRepairConditionId);
}

/**
 * True if the receiver knows that this work is rejected, and at most the commonest status has changed. That is no news,
 * because two statuses of similar number take turns at being the commonest.
 */
const isStatusFlipped = (pair: VerdictPair): boolean =>
  toReleasedFault(pair.current.fault) === 'rejected' &&
  pair.lastSent.releasedFaults.includes('rejected') &&
  !hasNewSymptom(pair);

/**
 * Lists the condition ids of new symptoms whose cause has no known repair. Such symptoms suggest a second fault,
 * because the repair that was sent to the receiver does not cover them.
 */
function listUnexplained(pair: VerdictPair): string[] {
  const { current, lastSent } = pair;
  if (lastSent.repairs.length === 0) return [];
  const isLeadUnexplained = findLeadingRepair(current) === undefined && current.fault !== 'recovering';
  const isUnexplained = ({ isOfRoutes }: VerdictSymptom, index: number): boolean =>
    index === 0 ? isLeadUnexplained : current.hasUnexplainedOther && !isOfRoutes;
  return current.symptoms
    .filter(isUnexplained)
    .map(({ conditionId }) => conditionId)
    .filter((conditionId) => isNews(conditionId, pair));
}

/** True if the last message named no repair, and a repair has now been found for the same symptoms. */
export function isFirstExplanation(pair: VerdictPair): boolean {
  const { current, lastSent } = pair;
  const repair = findLeadingRepair(current);
  if (lastSent.repairs.length > 0 || repair === undefined) return false;
  const hasOtherSymptoms = lastSent.leadingSymptom !== undefined && hasNewSymptom(pair);
  return !hasOtherSymptoms && isNews(buildRepairConditionId(repair), pair);
}

/**
 * True if every symptom is an error on specific routes, and the receiver has been told of all these errors. A change of
 * the problem's fault is then no news, because the fault only follows whichever route fails worst at the moment.
 */
export const areAllErrorsKnown = (pair: VerdictPair): boolean =>
  pair.current.symptoms.length > 0 &&
  pair.current.symptoms.every(({ conditionId, isOfRoutes }) => isOfRoutes && !isNews(conditionId, pair));

/** True if the repair for the leading fault of the last message is no longer needed. */
export function hasLeadingFaultEnded({ current, lastSent }: VerdictPair): boolean {
  const repair = findLeadingRepair(lastSent);
  return repair !== undefined && hasEnded(buildRepairConditionId(repair), current);
}
