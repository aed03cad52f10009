/** Whether a problem has become clearly worse since a receiver was last notified of it. */
import type { Affected, Problem, Severity } from '@muster/contracts';
import { DOWN_TIMES, MEMBER_TIMES, UNFOLDING_MS, WORSE_SHARE } from '@muster/reports';
import { isPodFault } from '../text/of-members.js';
import { rankOf } from '../severity/severity.js';
import { type Extent, type NotificationLogEntry, withNamed } from '../state/problem-state.js';
import { isSymptomAmong } from '../state/symptom-ids.js';

export interface EscalationContext {
  readonly nowUnixMs: number;
  readonly waitMs: number;
  /** The receiver routes by service, so each affected one must reach it at once. */
  readonly isRouting: boolean;
}

/** `audience`: the affected services and groups that this receiver is notified of. */
export function isWorse(
  problem: Problem,
  audience: readonly Affected[],
  last: NotificationLogEntry,
  { nowUnixMs, waitMs, isRouting }: EscalationContext,
): boolean {
  const { kind, severity, downCount = 0, memberCount, failedShare = 0, cause, symptoms = [] } = problem;
  const { extent } = last;
  // A release up to 1.2 has sent it. Until its entry is adopted, only a larger extent is news.
  const isOfOlder = extent !== undefined && extent.symptoms === undefined;
  const exceeds = (now: Severity | undefined, sent: string | undefined): boolean =>
    rankOf(now) > rankOf(sent) && (sent === undefined || (!isOfOlder && rankOf(now) > rankOf(extent?.adoptedSeverity)));
  if (exceeds(severity, last.severity)) return true;
  if (last.wasAlive && (downCount > 0 || kind === 'damped' || (kind === 'back' && memberCount > 0))) return true;
  if (extent === undefined) return false;
  const agoMs = Math.abs(nowUnixMs - last.atUnixMs);
  const isNewlyExplained = agoMs >= waitMs && !isOfOlder && hasNewCause(problem, extent);
  // A container often runs again before the reason for its end is due.
  if (kind === 'back') return isNewlyExplained && isPodFault(problem.fault);
  if (isNewlyExplained) return true;
  if (isRouting && audience.some((one) => exceeds(one.severity, extent.affected[one.key]))) return true;
  if (agoMs >= waitMs && downCount > extent.memberCount && downCount >= DOWN_TIMES * extent.downCount) return true;
  if (agoMs < UNFOLDING_MS) return false;
  return (
    (memberCount >= MEMBER_TIMES * extent.memberCount && memberCount > extent.memberCount + 1) ||
    failedShare >= Math.max(WORSE_SHARE.times * extent.failedShare, extent.failedShare + WORSE_SHARE.more) ||
    audience.some((one) => one.severity !== undefined && extent.affected[one.key] === undefined) ||
    symptoms.some((symptom) => extent.symptoms !== undefined && !isSymptomAmong(symptom, extent.symptoms)) ||
    (cause !== undefined && cause.kind !== 'unknown' && !extent.hasCause && !isOfOlder)
  );
}

/** Each fault is sent once, so two that take turns cause no more messages. */
function hasNewCause({ kind, cause, fault, symptoms }: Problem, { hasCause, faults, symptoms: sent }: Extent): boolean {
  if (cause === undefined || cause.kind === 'unknown') return false;
  // Without a fault, a service is blamed only for want of another cause, and that changes as its figures do.
  if (!hasCause) return fault !== undefined || cause.kind !== 'service';
  // The id of a route's symptom stands for its error, which the message about a rise has already quoted.
  if (
    kind === 'failing' &&
    symptoms?.length &&
    symptoms.every((symptom) => symptom.routeIds && isSymptomAmong(symptom, sent ?? []))
  )
    return false;
  return fault !== undefined && fault !== 'unavailable' && fault !== 'down' && faults?.includes(fault) === false;
}

export function extentOf(problem: Problem, audience: readonly Affected[], before: Extent | undefined): Extent {
  const most = (field: 'memberCount' | 'downCount' | 'failedShare'): number =>
    Math.max(problem[field] ?? 0, before?.[field] ?? 0);
  const affected = { ...before?.affected };
  for (const { key, severity } of audience)
    if (rankOf(severity) >= rankOf(affected[key])) affected[key] = severity ?? 'none';
  const counts = { memberCount: most('memberCount'), downCount: most('downCount'), failedShare: most('failedShare') };
  const { adoptedSeverity: _, ...sent } = before ?? {};
  return withNamed({ ...sent, ...counts, affected }, problem);
}
