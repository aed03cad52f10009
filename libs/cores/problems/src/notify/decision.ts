/**
 * Decides what a receiver is sent while a problem is open. The current verdict is compared with the verdict that the
 * receiver last got, and every lasting change is sent, whether for the worse or for the better (ADR 024). The rule is a
 * list of cases, of which the first that applies decides.
 */
import { RISING_MS, UNFOLDING_MS } from '@muster/reports';
import { isPage, rankSeverity } from '../severity/severity.js';
import { buildCulpritConditionId, buildRepairConditionId, PAGING, WORSE_RELEASE } from '../state/conditions.js';
import { hasSizeGrown, haveManyMoreGoneDown } from '../state/growth.js';
import type { LastSent } from '../state/last-sent.js';
import { findLeadingRepair, type Verdict } from '../state/verdict.js';
import { explainsCrash, isExplanation, toReleasedFault } from '../input/fault.js';
import {
  areAllErrorsKnown,
  compareWithLastSent,
  type Comparison,
  type DecisionContext,
  hasEnded,
  hasLeadingFaultEnded,
  hasNewSymptom,
  isFirstExplanation,
  isNews,
} from './comparison.js';

/**
 * The ways in which a problem can be worse than its receiver knows:
 * - `now-critical`: The problem has become critical, for the first time or again. The receiver is paged.
 * - `new-fault`: Something else needs a repair. If the problem is critical, the receiver is paged again.
 * - `update`: The same trouble has grown, or more is known about it. The receiver gets a message, but no new page.
 */
export type Worsening = 'now-critical' | 'new-fault' | 'update';

/**
 * What to do about an open problem that has been sent before. Besides a worsening, the decision can be:
 * - `improvement`: The problem is no longer critical, or is partly repaired. The receiver gets a message, but no page.
 * - `wait`: The problem may be improving, or may have another fault. Nothing is sent until that is
 *   clear, not even a reminder.
 * - `same`: The last message is still true.
 */
export type Decision = Worsening | 'improvement' | 'wait' | 'same';

/** True if this decision causes a new page, provided that the problem is critical. */
export const isPaging = (decision: Decision | undefined): boolean =>
  decision === 'now-critical' || decision === 'new-fault';

export function decideNotification(current: Verdict, lastSent: LastSent, context: DecisionContext): Decision {
  const isMilder = rankSeverity(current.severity) < rankSeverity(lastSent.severity);
  if (isMilder) return PAGING in current.standing ? 'wait' : 'improvement';
  const comparison = compareWithLastSent(current, lastSent, context);
  const worsening = findWorsening(comparison);
  if (worsening !== undefined) return worsening;
  if (mayHaveNewFault(comparison)) return 'wait';
  if (isPartlyRepaired(comparison)) return failsAsMuchAsBefore(comparison) ? 'update' : 'improvement';
  return 'same';
}

/** Returns the way in which a problem is worse than its receiver was told, or undefined if the problem is not worse. */
export function findWorsening(comparison: Comparison): Worsening | undefined {
  if (hasBecomeCritical(comparison)) return 'now-critical';
  if (hasNewFault(comparison)) return 'new-fault';
  const needsUpdate = haveRunningMembersFailed(comparison) || isBetterExplained(comparison) || hasGrown(comparison);
  if (!needsUpdate) return undefined;
  // If there are early signs of a new fault, the update is sent as a new fault. A plain update would record that fault
  // as sent, and the fault would then never cause a page.
  return mayHaveNewFault(comparison) ? 'new-fault' : 'update';
}

function hasBecomeCritical(comparison: Comparison): boolean {
  if (!isPage(comparison.current.severity)) return false;
  return isNews(PAGING, comparison) || hasReturnedSinceAcknowledgement(comparison);
}

/**
 * True if the problem has eased and become critical again since it was acknowledged. Such a return must page again,
 * because the earlier page is acknowledged and no longer alerts anybody.
 */
function hasReturnedSinceAcknowledgement({ current, lastSent }: Comparison): boolean {
  const { dampedReturnAtUnixMs = -Infinity } = current;
  const { acknowledgedAtUnixMs = Infinity } = lastSent;
  return dampedReturnAtUnixMs > acknowledgedAtUnixMs;
}

function hasNewFault(comparison: Comparison): boolean {
  if (hasNewCrash(comparison)) return true;
  // A new error is held back for some seconds after a message, because the routes that one fault breaks
  // are noticed one by one.
  if (comparison.hasNewError && comparison.msSinceSent >= RISING_MS.until) return true;
  return comparison.signsOfNewFault.some((conditionId) => hasLasted(conditionId, comparison));
}

/**
 * True if members have crashed since the last message. A crash counts as a new fault at once, because unlike an error
 * it does not come and go between evaluations.
 */
function hasNewCrash(comparison: Comparison): boolean {
  const { current } = comparison;
  const haveMembersCrashed = findLeadingRepair(current) === 'members' && haveRunningMembersFailed(comparison);
  const crashesAtStart = current.fault === 'start' && isNews(buildRepairConditionId('start'), comparison);
  return haveMembersCrashed || crashesAtStart;
}

/**
 * True if there is any sign of a fault that the receiver does not know, even a sign that is too recent to be trusted.
 */
const mayHaveNewFault = ({ hasNewError, signsOfNewFault }: Comparison): boolean =>
  hasNewError || signsOfNewFault.length > 0;

/**
 * True if the condition has held for long enough to be trusted. The wait is needed because a single fault shows
 * different errors while it begins and while it is being repaired.
 */
const hasLasted = (conditionId: string, { current, nowUnixMs }: Comparison): boolean =>
  Math.abs(nowUnixMs - (current.standing[conditionId] ?? nowUnixMs)) >= RISING_MS.from;

/** True if the members were still running at the last message, and have since gone down, stalled or restarted. */
function haveRunningMembersFailed({ current: { fault, size }, lastSent }: Comparison): boolean {
  if (!lastSent.wereMembersRunning) return false;
  const haveRestarted = (fault === 'recovering' || explainsCrash(fault)) && size.memberCount > 0;
  return size.downCount > 0 || fault === 'crash-loop' || fault === 'stalls' || haveRestarted;
}

/** True if more is known about the cause of the problem than the last message said. */
function isBetterExplained(comparison: Comparison): boolean {
  const { current, lastSent, msSinceSent, waitMs } = comparison;
  if (msSinceSent < waitMs || current.culprit === 'unknown' || current.fault === 'recovering') return false;
  if (hasUnsentExplanation(comparison) || hasUnsentRelease(comparison)) return true;
  if (!lastSent.hasCause) return !isBlamedByDefault(current) || msSinceSent >= UNFOLDING_MS;
  if (isFirstExplanation(comparison) && !areAllErrorsKnown(comparison)) return true;
  return hasCulpritChanged(comparison);
}

/**
 * True if the fault explains a more general fault, as an OOM kill explains a crash, and no message has named it yet.
 */
const hasUnsentExplanation = ({ current: { fault }, lastSent }: Comparison): boolean =>
  isExplanation(fault) && !lastSent.releasedFaults.some((sentFault) => sentFault === toReleasedFault(fault));

/** True if a release has proven to be worse since the last message, which therefore could not advise a rollback. */
const hasUnsentRelease = ({ current, lastSent }: Comparison): boolean =>
  current.isReleaseWorse && !(WORSE_RELEASE in lastSent.known);

/**
 * True if a service is blamed only because no other cause was found. Such blame often changes while the measurements
 * develop, so it is sent later than other causes.
 */
const isBlamedByDefault = (verdict: Verdict): boolean =>
  verdict.key.startsWith('service/') && verdict.culprit === 'source' && findLeadingRepair(verdict) === undefined;

const hasCulpritChanged = ({ current, lastSent }: Comparison): boolean =>
  lastSent.culprit !== 'unknown' && hasEnded(buildCulpritConditionId(lastSent.culprit), current);

function hasGrown(comparison: Comparison): boolean {
  const { current, lastSent, msSinceSent, waitMs, isRouting } = comparison;
  const sentSize = lastSent.size;
  if (sentSize === undefined || current.fault === 'recovering') return false;
  if (isRouting && isAnyAffectedWorseOff(comparison)) return true;
  if (msSinceSent >= waitMs && haveManyMoreGoneDown(current.size, sentSize)) return true;
  // Other growth is ignored for a while after a message, because the measurements of a new
  // fault keep rising by themselves.
  if (msSinceSent < UNFOLDING_MS) return false;
  const lastingSize = { ...current.size, failedShare: current.lastingShare };
  return hasSizeGrown(lastingSize, sentSize) || hasNewlyAffected(comparison) || hasTrustedNewSymptom(comparison);
}

const isAnyAffectedWorseOff = ({ current, lastSent }: Comparison): boolean =>
  current.affected.some(({ key, severity }) => rankSeverity(severity) > rankSeverity(lastSent.affected[key]));

const hasNewlyAffected = ({ current, lastSent }: Comparison): boolean =>
  current.affected.some(({ key, severity }) => severity !== undefined && lastSent.affected[key] === undefined);

/**
 * True if the problem shows a symptom that the receiver does not know. If the cause is unknown, the symptom must also
 * have lasted, because failures stay in a service's totals for some seconds after a repair and look like a new symptom.
 */
function hasTrustedNewSymptom(comparison: Comparison): boolean {
  const { symptoms, culprit } = comparison.current;
  const isTrusted = (conditionId: string): boolean => culprit !== 'unknown' || hasLasted(conditionId, comparison);
  return symptoms.some(({ conditionId }) => isNews(conditionId, comparison) && isTrusted(conditionId));
}

/**
 * True if the main trouble of the last message has ended, and the receiver already knows all the symptoms that remain.
 */
function isPartlyRepaired(comparison: Comparison): boolean {
  const { current, lastSent } = comparison;
  if (current.symptoms.length === 0 || hasNewSymptom(comparison) || current.fault === 'recovering') return false;
  if (current.symptoms.some(({ conditionId }) => hasEnded(conditionId, current))) return false;
  if (hasEnded(lastSent.leadingSymptom, current)) return true;
  const repair = findLeadingRepair(current);
  const leadsWithSentRepair = repair !== undefined && lastSent.repairs.includes(repair);
  return leadsWithSentRepair && hasLeadingFaultEnded(comparison);
}

/**
 * True if at least the same share of requests fails as the receiver was told. The end of one error is then no
 * improvement, because another error has only taken its place.
 */
function failsAsMuchAsBefore({ current, lastSent }: Comparison): boolean {
  const { failedShare } = current.size;
  return failedShare > 0 && failedShare >= (lastSent.size?.failedShare ?? Infinity);
}
