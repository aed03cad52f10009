/**
 * The one rule for what is sent while a problem is open. It compares the current verdict with the one that the
 * receiver last got, and sends each lasting difference, in either direction (ADR 024).
 */
import { FAULT_LASTS_MS, RISING_MS, UNFOLDING_MS } from '@muster/reports';
import { isPage, rankOf } from '../severity/severity.js';
import { culpritConditionId, PAGING, repairConditionId } from '../state/conditions.js';
import { hasSizeGrown, haveManyMoreGoneDown } from '../state/growth.js';
import { leadingRepairOf, type Verdict } from '../state/verdict.js';
import { explainsCrash, isExplanation, releasedFaultOf, type Repair } from '../verdict/fault.js';
import type { LastSent } from '../state/last-sent.js';

/**
 * - `now-critical`: the problem has become critical, for the first time or again. It pages.
 * - `new-fault`: something else needs a repair. If the problem is critical, it pages again.
 * - `update`: the same trouble has grown, or more is known about it. It goes to the page that is open.
 */
export type Worsening = 'now-critical' | 'new-fault' | 'update';

/**
 * - `improvement`: the problem is no longer critical, or what the last message was about has ended. It never pages.
 * - `wait`: the problem may be improving, or have another fault. Nothing is sent until that is known, not even a reminder.
 * - `same`: the last message is still true.
 */
export type Decision = Worsening | 'improvement' | 'wait' | 'same';

/** Whether the decision calls somebody, given that the problem is critical. */
export const isPaging = (decision: Decision | undefined): boolean =>
  decision === 'now-critical' || decision === 'new-fault';

export interface DecisionContext {
  readonly nowUnixMs: number;
  /** The least time between two messages about details, so that those which arrive together share one. */
  readonly waitMs: number;
  /** The receiver routes by service, so each affected service must reach it at once. */
  readonly isRouting: boolean;
}

export function decideNotification(current: Verdict, lastSent: LastSent, context: DecisionContext): Decision {
  const isMilder = rankOf(current.severity) < rankOf(lastSent.severity);
  if (isMilder) return PAGING in current.standing ? 'wait' : 'improvement';
  const worsening = findWorsening(current, lastSent, context);
  if (worsening !== undefined) return worsening;
  if (mayHaveNewFault(current, lastSent)) return 'wait';
  if (!isPartlyRepaired(current, lastSent)) return 'same';
  // One error may only have taken the place of another, and that is no good news.
  const { failedShare } = current.size;
  const failsAsMuch = failedShare > 0 && failedShare >= (lastSent.size?.failedShare ?? Infinity);
  return failsAsMuch ? 'update' : 'improvement';
}

/** Silences use this half of the rule to find out whether their problem has outgrown them. */
export function findWorsening(current: Verdict, lastSent: LastSent, context: DecisionContext): Worsening | undefined {
  const hasBecomeCritical = isNews(PAGING, current, lastSent) || hasReturnedSinceAcknowledgement(current, lastSent);
  if (isPage(current.severity) && hasBecomeCritical) return 'now-critical';
  if (hasNewFault(current, lastSent, context)) return 'new-fault';
  const isUpdate =
    haveRunningMembersFailed(current, lastSent) ||
    isBetterExplained(current, lastSent, context) ||
    hasGrown(current, lastSent, context);
  if (!isUpdate) return undefined;
  // An update would name the new fault, which would then count as sent without having paged.
  return mayHaveNewFault(current, lastSent) ? 'new-fault' : 'update';
}

/** A condition is news if the receiver has not heard of it, or if it has ended since then and begun anew. */
function isNews(conditionId: string, { standing }: Verdict, { known }: LastSent): boolean {
  const sinceUnixMs = standing[conditionId];
  return sinceUnixMs !== undefined && sinceUnixMs > (known[conditionId] ?? -Infinity);
}

/** A damped return relies on the page that is still open, and an acknowledged page no longer calls anybody. */
const hasReturnedSinceAcknowledgement = (
  { dampedReturnAtUnixMs = -Infinity }: Verdict,
  { acknowledgedAtUnixMs = Infinity }: LastSent,
): boolean => dampedReturnAtUnixMs > acknowledgedAtUnixMs;

/** The errors of one fault change while it begins and while it is repaired, so another fault must last to count. */
function hasLasted(conditionId: string, { standing }: Verdict, { nowUnixMs }: DecisionContext): boolean {
  return Math.abs(nowUnixMs - (standing[conditionId] ?? nowUnixMs)) >= FAULT_LASTS_MS;
}

const hasEnded = (conditionId: string | undefined, { standing }: Verdict): boolean =>
  conditionId !== undefined && !(conditionId in standing);

/** The clock may have been set back since the last message. */
const msSince = ({ atUnixMs }: LastSent, { nowUnixMs }: DecisionContext): number => Math.abs(nowUnixMs - atUnixMs);

function hasNewFault(current: Verdict, lastSent: LastSent, context: DecisionContext): boolean {
  // Crashes are certain and cannot flicker, so they do not have to last.
  const hasCrashed = leadingRepairOf(current) === 'members' && haveRunningMembersFailed(current, lastSent);
  const crashesAtStart = current.fault === 'start' && isNews(repairConditionId('start'), current, lastSent);
  if (hasCrashed || crashesAtStart) return true;
  // The routes that one fault breaks are noticed one by one, so those of the first seconds share a message.
  if (hasNewError(current, lastSent) && msSince(lastSent, context) >= RISING_MS.until) return true;
  const signs = [...listNewRepairs(current, lastSent).map(repairConditionId), ...listUnexplained(current, lastSent)];
  return signs.some((conditionId) => hasLasted(conditionId, current, context));
}

/** Lists the new symptoms of causes that have no known repair. The repair that was sent does not cover those. */
function listUnexplained(current: Verdict, lastSent: LastSent): string[] {
  if (lastSent.repairs.length === 0) return [];
  const isLeadUnexplained = leadingRepairOf(current) === undefined && current.fault !== 'recovering';
  return current.symptoms
    .filter(({ isOfRoutes }, place) => (place === 0 ? isLeadUnexplained : current.hasUnexplainedOther && !isOfRoutes))
    .map(({ conditionId }) => conditionId)
    .filter((conditionId) => isNews(conditionId, current, lastSent));
}

/** Whether there is a sign of another fault, however recent. */
const mayHaveNewFault = (current: Verdict, lastSent: LastSent): boolean =>
  hasNewError(current, lastSent) ||
  listNewRepairs(current, lastSent).length > 0 ||
  listUnexplained(current, lastSent).length > 0;

function hasNewError(current: Verdict, lastSent: LastSent): boolean {
  // The first message may come before its error is listed as a symptom.
  const isOfFirstMessage =
    lastSent.leadingSymptom === undefined && leadingRepairOf(current) === leadingRepairOf(lastSent);
  if (isOfFirstMessage) return false;
  return current.symptoms.some(({ conditionId, isOfRoutes }) => isOfRoutes && isNews(conditionId, current, lastSent));
}

/** Lists the repairs that the last message gives its reader no reason to make. */
function listNewRepairs(current: Verdict, lastSent: LastSent): Repair[] {
  if (areAllErrorsKnown(current, lastSent) || isFirstExplanation(current, lastSent)) return [];
  const isSentFaultRepaired = hasLeadingFaultEnded(current, lastSent);
  return current.repairs.filter((repair) => {
    const conditionId = repairConditionId(repair);
    const isBack = isSentFaultRepaired && !lastSent.repairs.includes(repair) && !hasEnded(conditionId, current);
    return isBack || isNews(conditionId, current, lastSent);
  });
}

/** Whether the last message named no fault, and there is now one for the symptoms that it did name. */
function isFirstExplanation(current: Verdict, lastSent: LastSent): boolean {
  const repair = leadingRepairOf(current);
  if (lastSent.repairs.length > 0 || repair === undefined) return false;
  const hasNewSymptom =
    lastSent.leadingSymptom !== undefined &&
    current.symptoms.some(({ conditionId }) => isNews(conditionId, current, lastSent));
  return !hasNewSymptom && isNews(repairConditionId(repair), current, lastSent);
}

/** The fault of failing routes is that of the worst one. It changes as they take turns, and that is no news. */
const areAllErrorsKnown = (current: Verdict, lastSent: LastSent): boolean =>
  current.symptoms.length > 0 &&
  current.symptoms.every(({ conditionId, isOfRoutes }) => isOfRoutes && !isNews(conditionId, current, lastSent));

function hasLeadingFaultEnded(current: Verdict, lastSent: LastSent): boolean {
  const repair = leadingRepairOf(lastSent);
  return repair !== undefined && hasEnded(repairConditionId(repair), current);
}

function haveRunningMembersFailed({ fault, size }: Verdict, { wereMembersRunning }: LastSent): boolean {
  const haveRestarted = (fault === 'recovering' || explainsCrash(fault)) && size.memberCount > 0;
  return wereMembersRunning && (size.downCount > 0 || fault === 'crash-loop' || fault === 'stalls' || haveRestarted);
}

function isBetterExplained(current: Verdict, lastSent: LastSent, context: DecisionContext): boolean {
  const { key, fault, culprit } = current;
  if (msSince(lastSent, context) < context.waitMs || culprit === 'unknown' || fault === 'recovering') return false;
  if (isExplanation(fault) && !lastSent.releasedFaults.some((sent) => sent === releasedFaultOf(fault))) return true;
  const repair = leadingRepairOf(current);
  if (!lastSent.hasCause) {
    // Without a fault, a service is blamed only for want of another cause, and that changes as its figures do.
    const isBlamedByDefault = key.startsWith('service/') && culprit === 'source' && repair === undefined;
    return !isBlamedByDefault || msSince(lastSent, context) >= UNFOLDING_MS;
  }
  if (isFirstExplanation(current, lastSent) && !areAllErrorsKnown(current, lastSent)) return true;
  return lastSent.culprit !== 'unknown' && hasEnded(culpritConditionId(lastSent.culprit), current);
}

function hasGrown(current: Verdict, lastSent: LastSent, context: DecisionContext): boolean {
  const { size: sentSize, affected: sentAffected } = lastSent;
  if (sentSize === undefined || current.fault === 'recovering') return false;
  const isWorseOff = ({ key, severity }: Verdict['affected'][number]): boolean =>
    rankOf(severity) > rankOf(sentAffected[key]);
  if (context.isRouting && current.affected.some(isWorseOff)) return true;
  if (msSince(lastSent, context) >= context.waitMs && haveManyMoreGoneDown(current.size, sentSize)) return true;
  // The figures of new trouble grow for a while, although nothing gets worse.
  if (msSince(lastSent, context) < UNFOLDING_MS) return false;
  // After a repair, the totals still hold failures for some seconds, and no route explains them any more.
  const isNewSymptom = (conditionId: string): boolean =>
    isNews(conditionId, current, lastSent) &&
    (current.culprit !== 'unknown' || hasLasted(conditionId, current, context));
  return (
    hasSizeGrown({ ...current.size, failedShare: current.lastingShare }, sentSize) ||
    current.affected.some(({ key, severity }) => severity !== undefined && sentAffected[key] === undefined) ||
    current.symptoms.some(({ conditionId }) => isNewSymptom(conditionId))
  );
}

/** Whether what the last message was about has ended, and trouble is left of which the receiver has heard before. */
function isPartlyRepaired(current: Verdict, lastSent: LastSent): boolean {
  const isAllKnown =
    current.symptoms.length > 0 && current.symptoms.every(({ conditionId }) => !isNews(conditionId, current, lastSent));
  if (!isAllKnown || current.fault === 'recovering') return false;
  const repair = leadingRepairOf(current);
  const leadsWithOtherRepair = repair !== undefined && lastSent.repairs.includes(repair);
  const hasSymptomEnded = hasEnded(lastSent.leadingSymptom, current);
  const isCurrent = current.symptoms.every(({ conditionId }) => !hasEnded(conditionId, current));
  return isCurrent && (hasSymptomEnded || (leadsWithOtherRepair && hasLeadingFaultEnded(current, lastSent)));
}
