/**
 * Corrects entries of the notification log without sending a message. Later changes of a problem are measured against
 * its log entry, so an entry with outdated values would cause needless messages or hide real growth.
 */
import { RISING_MS, UNFOLDING_MS } from '@muster/reports';
import { computeReturnWindowMs, type Peak, type TrackedProblem } from './conditions.js';
import { combineSizes, hasSizeGrown, haveManyMoreGoneDown, measureSize } from './growth.js';
import { assumeSentVerdict } from './last-sent.js';
import { addDiagnosisToExtent, type NotificationLogEntry } from './problem-state.js';

export interface UpkeepContext {
  readonly nowUnixMs: number;
  /** The time at which the current leader began to evaluate problems. The default is the current time. */
  readonly sinceUnixMs?: number;
  /** How long a problem must have been over before it closes. */
  readonly closeAfterMs: number;
}

/** Returns the corrected log entry, or undefined if the entry needs no correction. */
export const correctEntry = (
  entry: NotificationLogEntry,
  problem: TrackedProblem,
  context: UpkeepContext,
): NotificationLogEntry | undefined =>
  completeEntry(entry, problem, context) ??
  raiseToFullFigures(entry, problem, context) ??
  lowerToRecentPeak(entry, problem, context);

/**
 * Adds the current verdict to a log entry that has none, so that only later changes cause a message. A new leader
 * waits a while before it does this, because its first measurements are incomplete.
 */
function completeEntry(
  entry: NotificationLogEntry,
  problem: TrackedProblem,
  { nowUnixMs, sinceUnixMs = nowUnixMs }: UpkeepContext,
): NotificationLogEntry | undefined {
  const { extent, verdict } = entry;
  if (verdict !== undefined || problem.conditions === undefined) return undefined;
  const waitMs = extent === undefined ? UNFOLDING_MS : RISING_MS.from;
  if (nowUnixMs - sinceUnixMs < waitMs) return undefined;
  const adopted = { ...entry, verdict: assumeSentVerdict(entry, problem) };
  if (extent !== undefined) return adopted;
  const affected = Object.fromEntries((problem.affected ?? []).map(({ key }) => [key, problem.severity]));
  return { ...adopted, extent: addDiagnosisToExtent({ ...measureSize(problem), affected }, problem) };
}

/**
 * Shortly after a message, raises the size in its log entry to the problem's current size. Measurements cover the last
 * 10 s, so they keep rising for a while after a fault begins, and that rise must not count as growth.
 */
function raiseToFullFigures(
  entry: NotificationLogEntry,
  { failedShare = 0, memberCount, downCount }: TrackedProblem,
  { nowUnixMs }: UpkeepContext,
): NotificationLogEntry | undefined {
  const { extent, atUnixMs } = entry;
  const sentAgoMs = nowUnixMs - atUnixMs;
  if (extent === undefined || sentAgoMs < RISING_MS.from || sentAgoMs > RISING_MS.until) return undefined;
  const full = {
    failedShare: Math.max(failedShare, extent.failedShare),
    memberCount: Math.max(downCount ? 0 : memberCount, extent.memberCount),
  };
  const hasRisen = full.failedShare > extent.failedShare || full.memberCount > extent.memberCount;
  return hasRisen ? { ...entry, extent: { ...extent, ...full } } : undefined;
}

/**
 * Lowers the size in a log entry once the problem has stayed clearly smaller for a whole measuring period. If the
 * problem later grows back to its old size, it is then sent again.
 */
function lowerToRecentPeak(
  entry: NotificationLogEntry,
  { peak }: TrackedProblem,
  { nowUnixMs, closeAfterMs }: UpkeepContext,
): NotificationLogEntry | undefined {
  const { extent, atUnixMs } = entry;
  if (extent === undefined || peak === undefined) return undefined;
  const wasSentDuringPeriod = atUnixMs > peak.sinceUnixMs;
  if (wasSentDuringPeriod || !isPeriodComplete(peak, nowUnixMs, closeAfterMs)) return undefined;
  const hasShrunk = hasSizeGrown(extent, peak.size) || haveManyMoreGoneDown(extent, peak.size);
  return hasShrunk ? { ...entry, extent: { ...extent, ...peak.size } } : undefined;
}

const isPeriodComplete = ({ sinceUnixMs }: Peak, atUnixMs: number, closeAfterMs: number): boolean =>
  Math.abs(atUnixMs - sinceUnixMs) >= computeReturnWindowMs(closeAfterMs);

/**
 * Returns the problem's largest size in the current measuring period, including this evaluation. A new period begins if
 * the last period had reached its full length at the previous evaluation.
 */
export function trackPeak(
  previous: TrackedProblem | undefined,
  problem: TrackedProblem,
  { nowUnixMs, closeAfterMs }: UpkeepContext,
): Peak {
  const peak = previous?.peak;
  const size = measureSize(problem);
  if (peak === undefined || isPeriodComplete(peak, peak.untilUnixMs, closeAfterMs))
    return { sinceUnixMs: nowUnixMs, untilUnixMs: nowUnixMs, size };
  return { ...peak, untilUnixMs: nowUnixMs, size: combineSizes(peak.size, size) };
}
